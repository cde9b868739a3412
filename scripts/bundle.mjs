// bundle FOLDER: writes what the image needs of the program to FOLDER. `bin/rehome` starts it. `dist` has the code with that of its
// packages, and source maps. `node_modules` has only the manifest and the licence of each package, so that scanners of images find them.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleProgram, licenceFiles, withoutImitations } from './bundle-program.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const [folder] = process.argv.slice(2);
if (folder === undefined) {
  console.error('usage: node scripts/bundle.mjs FOLDER');
  process.exit(1);
}

/** The image has no shell, so it cannot run the repository's bin/rehome. It gives Node the same options and variables. */
function startScript() {
  const script = readFileSync(join(ROOT, 'bin/rehome'), 'utf8');
  const [, options, variables] = /^options='(.*)'\nexport (.*)$/m.exec(script);
  return `#!/usr/bin/env -S ${variables} node ${options}\nimport '../dist/main.js';\n`;
}

/** A package.json whose dependencies are those that the bundle contains. */
function manifest(packages) {
  const { name, version, description, license, type, devDependencies } = JSON.parse(
    readFileSync(join(ROOT, 'package.json'), 'utf8'),
  );
  const dependencies = Object.fromEntries(
    Object.entries(devDependencies).filter(([each]) => packages.includes(`node_modules/${each}`)),
  );
  return `${JSON.stringify({ name, version, description, license, type, dependencies }, null, 2)}\n`;
}

const packages = await bundleProgram(resolve(folder, 'dist'), { plugins: [withoutImitations] });
for (const path of packages)
  for (const file of [join(path, 'package.json'), ...licenceFiles(path)])
    cpSync(join(ROOT, file), join(folder, file));
writeFileSync(join(folder, 'package.json'), manifest(packages));
mkdirSync(join(folder, 'bin'), { recursive: true });
writeFileSync(join(folder, 'bin/rehome'), startScript(), { mode: 0o755 });
