// bundle-in-place TREE: makes a copy of any release's sources run as a bundle, like its image. Its bin/rehome stays as it is.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram } from '../scripts/bundle-program.mjs';

const [tree] = process.argv.slice(2);
await bundleProgram(join(tree, 'dist'), tree);
writeFileSync(join(tree, 'src/main.ts'), "import '../dist/main.js';\n");
