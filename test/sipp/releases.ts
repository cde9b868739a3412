import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const LAST_RELEASE = '34f32e6e';
/** The releases whose pods must be able to share a cluster with today's. */
const MESH_RELEASES = ['35dc2ae6', 'e3e6ba27', 'af154165', '8dca6d6f', 'c927c5e2', LAST_RELEASE];
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The releases from which tests upgrade: all at night, and otherwise the oldest and the last three. */
export function releasesToUpgrade(isNightly: boolean): string[] {
  return isNightly ? MESH_RELEASES : [...MESH_RELEASES.slice(0, 1), ...MESH_RELEASES.slice(-3)];
}

export type Version = 'released' | 'current';

/** A release, unpacked from the history of the clone, beside the current code. Both run on the packages of the clone. */
export class Releases {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rehome-release-'));
  readonly #released = join(this.#folder, 'released');

  constructor(release: string) {
    const archive = join(this.#folder, 'release.tar');
    const paths = ['bin', 'src', 'workbench', 'package.json', 'tsconfig.json'];
    execFileSync('git', ['archive', '--output', archive, release, ...paths], { cwd: ROOT });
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

  /** The version that a process runs. */
  versionOf(pid: number | undefined): Version {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(this.#released) ? 'released' : 'current';
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
