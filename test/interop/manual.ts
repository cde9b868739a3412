import { readFile } from '../../scripts/repository.ts';

const PAGE = readFile('docs/start/interop.md');

/** The columns of the table of stacks. */
export const FAILURES = ['kill', 'drain', 'lost node'] as const;
export type Failure = (typeof FAILURES)[number];

/** What the manual tells a page on SIP.js to run. */
export const SIPJS_HANDLER = /^```js\n([\s\S]*?)^```$/m.exec(PAGE)?.[1] ?? '';

/** The cell of that table for a kind of endpoint and a failure. */
export function promised(kind: string, failure: Failure): string | undefined {
  const row = PAGE.split('\n').find((line) => line.startsWith(`| ${kind} |`));
  return row?.split('|')[2 + FAILURES.indexOf(failure)].trim();
}
