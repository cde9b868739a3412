// bundle-in-place TREE: makes a copy of any release's sources run as a bundle, like its image. Its bin/rehome stays as it is.
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram } from '../scripts/bundle-program.mjs';

const [tree] = process.argv.slice(2);
await bundleProgram(join(tree, 'dist'), { root: tree });
// Node follows the link. For a file of TypeScript, it would load its compiler, which takes memory that no pod of an image needs.
rmSync(join(tree, 'src/main.ts'));
symlinkSync('../dist/main.js', join(tree, 'src/main.ts'));
