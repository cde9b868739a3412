// Writes the folder `build`, which is what the npm package has instead of the sources: the program as a bundle, the licences of
// the packages in it, and `rehome/sip` with its types.
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleProgram, licenceFiles } from './bundle-program.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const BUILD = join(ROOT, 'build');
const read = (file) => readFileSync(join(ROOT, file), 'utf8');

function licenceOf(path) {
  const { name, version, license } = JSON.parse(read(join(path, 'package.json')));
  return [`=== ${name} ${version} (${license}) ===`, ...licenceFiles(path).map(read)].join('\n\n');
}

rmSync(BUILD, { recursive: true, force: true });
// The Kubernetes library asks for undici 8, which does not load on Node 20.
const packages = await bundleProgram(BUILD, { alias: { undici: 'undici-7' } });
writeFileSync(join(BUILD, 'LICENSES.txt'), packages.map(licenceOf).join('\n\n'));
cpSync(join(ROOT, 'scripts/start-package.mjs'), join(BUILD, 'start.mjs'));
execFileSync(
  process.execPath,
  ['node_modules/@typescript/native/bin/tsc', '-p', 'scripts/tsconfig.sip.json'],
  {
    cwd: ROOT,
    stdio: 'inherit',
  },
);
cpSync(join(ROOT, 'src/sip/README.md'), join(BUILD, 'lib/sip/README.md'));
