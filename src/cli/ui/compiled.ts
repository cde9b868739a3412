import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/**
 * A script or style sheet of the folder `page`, with all that it imports, for a browser. Only a clone runs this code:
 * scripts/bundle-program.mjs replaces it with its results.
 */
export async function compiled(entry: 'main.ts' | 'page.css' | 'ladder.css'): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(`page/${entry}`, import.meta.url))],
    bundle: true,
    minify: true,
    write: false,
  });
  return outputFiles.map(({ text }) => text).join('');
}
