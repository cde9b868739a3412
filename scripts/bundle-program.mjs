// Makes one bundle of the program and its packages, for the image and for the npm package.
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** The programs of worker threads, which the bundle has as files beside main.js. */
function workersIn(root) {
  return readdirSync(join(root, 'src'), { recursive: true })
    .filter((file) => file.endsWith('.worker.ts'))
    .map((file) => `src/${file}`);
}

/** Sources find workers and files of the repository relative to themselves, and still do in the bundle. */
const keepPlaces = {
  name: 'keep-places',
  setup({ initialOptions: { absWorkingDir: root }, onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const place = `new URL('../${relative(root, path)}', import.meta.url).href`;
      const contents = readFileSync(path, 'utf8')
        // What a source requires at its first use goes into the bundle, too.
        .replaceAll('createRequire(import.meta.url)(', 'require(')
        .replaceAll(/(?:'[^']*\/([\w-]+\.worker)\.ts', )?import\.meta\.url/g, (_use, worker) =>
          worker === undefined ? place : `'./${worker}.js', import.meta.url`,
        );
      return { contents, loader: 'ts' };
    });
  },
};

/** A clone compiles the page of `rehome ui` when the command starts. The bundle has the results instead of the compiler. */
const compiledPage = {
  name: 'compiled-page',
  setup({ onLoad }) {
    onLoad({ filter: /src\/cli\/ui\/compiled\.ts$/ }, async ({ path }) => {
      const texts = {};
      for (const entry of ['main.ts', 'page.css', 'ladder.css']) {
        const entryPoints = [join(path, '../page', entry)];
        const { outputFiles } = await build({ entryPoints, bundle: true, minify: true, write: false });
        texts[entry] = outputFiles[0].text;
      }
      return { contents: `export const compiled = async (entry) => (${JSON.stringify(texts)})[entry];` };
    });
  },
};

/** The image has no imitated Kubernetes and no demos. Their commands are replaced by ones that say so. */
export const withoutImitations = {
  name: 'without-imitations',
  setup({ initialOptions: { absWorkingDir: root }, onResolve }) {
    onResolve({ filter: /^\.\.\/workbench\/(kubernetes|demo)\// }, () => ({
      path: join(root, 'workbench/not-in-image.ts'),
    }));
  },
};

/** An `import` of node:http reads all its exports, and so loads Node's own undici. A `require` does not. */
const requiredHttp = {
  name: 'required-http',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:http$/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'required' } : undefined,
    );
    onLoad({ filter: /^/, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = require('${path}');`,
    }));
  },
};

/**
 * Writes main.js, its parts and their source maps to `folder`, whose parent must have package.json and bin/rehome.
 * Returns the packages that went into it, as paths such as node_modules/yaml. `plugins` and `alias` are those of esbuild.
 */
export async function bundleProgram(folder, { root = ROOT, plugins = [], alias = {} } = {}) {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['src/main.ts', ...workersIn(root)],
    entryNames: '[name]',
    outdir: folder,
    // The paths of the packages stay below the root, even if node_modules is a link.
    preserveSymlinks: true,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    // Packages that are CommonJS call `require` for modules of Node.
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
    // V8 keeps the text in memory, with two bytes for each character if a single comment is not ASCII.
    minifyWhitespace: true,
    lineLimit: 500,
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    plugins: [...plugins, compiledPage, keepPlaces, requiredHttp],
    alias,
  });
  const packageOf = (file) => file.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? [];
  return [...new Set(Object.keys(metafile.inputs).flatMap(packageOf))].sort();
}

/** The paths of the files that have the licence of a package. Some have it only in their README. Throws if there is none. */
export function licenceFiles(path) {
  const named = (pattern) =>
    readdirSync(join(ROOT, path))
      .filter((file) => pattern.test(file))
      .map((file) => join(path, file));
  const textOf = (file) => readFileSync(join(ROOT, file), 'utf8');
  const own = named(/^(?:un)?licen[cs]e/i).filter((file) => textOf(file).trim() !== '');
  const licences =
    own.length > 0
      ? own
      : named(/^readme/i).filter((file) => textOf(file).includes('Permission is hereby granted'));
  if (licences.length === 0) throw new Error(`${path} has no licence text, so it cannot be shipped`);
  return [...licences, ...named(/^notice/i)];
}
