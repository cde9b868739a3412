import { fileURLToPath } from 'node:url';

/** Path of the `rehome` command of this package. */
export const REHOME = fileURLToPath(new URL('../bin/rehome', import.meta.url));
