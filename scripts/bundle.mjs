// bundle FOLDER: writes what the image needs of the program to FOLDER. `bin/rehome` starts it. `dist` has the code with that of its
// packages, and source maps. `node_modules` has only the manifest and the licence of each package, so that scanners of images find them.
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const [folder] = process.argv.slice(2);
if (folder === undefined) {
  console.error('usage: node scripts/bundle.mjs FOLDER');
  process.exit(1);
}

/** The options of Node are those of the repository's bin/rehome, which is a shell script. */
const START = `#!/usr/bin/env -S node --min-semi-space-size=4 --max-semi-space-size=32 --no-parallel-scavenge --no-allocation-site-pretenuring --heap-growing-percent=200 --enable-source-maps --no-warnings
import '../dist/main.js';
`;

/** Sources find files of the repository relative to themselves, and still do in the bundle. */
const keepPlaces = {
  name: 'keep-places',
  setup({ onLoad }) {
    onLoad({ filter: /\/(src|workbench)\/.*\.ts$/ }, ({ path }) => {
      const place = `new URL('../${relative(ROOT, path)}', import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', place), loader: 'ts' };
    });
  },
};

const { metafile } = await build({
  absWorkingDir: ROOT,
  entryPoints: ['src/main.ts'],
  outdir: join(folder, 'dist'),
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  // Packages that are CommonJS call `require` for modules of Node.
  banner: {
    js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
  },
  sourcemap: true,
  sourcesContent: false,
  metafile: true,
  plugins: [keepPlaces],
});

const packages = new Set(
  Object.keys(metafile.inputs).flatMap((file) => file.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []),
);
for (const path of packages)
  for (const file of readdirSync(join(ROOT, path)))
    if (file === 'package.json' || /^(licen[cs]e|notice)/i.test(file))
      cpSync(join(ROOT, path, file), join(folder, path, file));
cpSync(join(ROOT, 'package.json'), join(folder, 'package.json'));
mkdirSync(join(folder, 'bin'), { recursive: true });
writeFileSync(join(folder, 'bin/rehome'), START, { mode: 0o755 });
