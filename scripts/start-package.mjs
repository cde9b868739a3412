// Starts the program of the installed package, as build/start.mjs. That runs on the user's Node, and one that is too old would
// fail somewhere in the program, with a message that does not say why.
import { readFileSync } from 'node:fs';

const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
const oldest = engines.node.replace('>=', '');
if (process.versions.node.localeCompare(oldest, 'en', { numeric: true }) < 0) {
  console.error(`rehome: needs Node ${oldest} or newer, but ${process.execPath} is ${process.version}`);
  process.exit(1);
}
await import(new URL('main.js', import.meta.url).href);
