import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LAST_RELEASE } from '../releases/recordings.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

export type Version = 'released' | 'current';

/** The last release, unpacked from the history of the clone, beside the current code. Both run on the packages of the clone. */
export class Releases {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rehome-release-'));
  readonly #released = join(this.#folder, 'released');

  constructor() {
    const archive = join(this.#folder, 'release.tar');
    const paths = ['bin', 'src', 'workbench', 'package.json', 'tsconfig.json'];
    execFileSync('git', ['archive', '--output', archive, LAST_RELEASE, ...paths], { cwd: ROOT });
    mkdirSync(this.#released);
    execFileSync('tar', ['-xf', archive, '-C', this.#released]);
    symlinkSync(join(ROOT, 'node_modules'), join(this.#released, 'node_modules'));
    execFileSync(process.execPath, [join(ROOT, 'test/bundle-in-place.mjs'), this.#released]);
  }

  program(version: Version): string {
    return join(version === 'released' ? this.#released : ROOT, 'bin/rehome');
  }

  /** Installs a version, as a package manager would: running processes stay as they are. Returns the path, which is always the same. */
  install(version: Version): string {
    const link = join(this.#folder, 'rehome');
    rmSync(link, { force: true });
    symlinkSync(this.program(version), link);
    return link;
  }

  /** Replaces the files of the released program by those of the current one, as `npm install --global` does. */
  overwriteReleased(): void {
    rmSync(join(this.#released, 'dist'), { recursive: true });
    rmSync(join(this.#released, 'src'), { recursive: true });
    for (const path of ['src', 'workbench', 'package.json'])
      cpSync(join(ROOT, path), join(this.#released, path), { recursive: true });
    execFileSync(process.execPath, [join(ROOT, 'test/bundle-in-place.mjs'), this.#released]);
  }

  /** The version that a process runs. */
  versionOf(pid: number | undefined): Version {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(this.#released) ? 'released' : 'current';
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
