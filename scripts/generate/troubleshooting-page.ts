import { alertRules, entryOf } from './alert-rules.ts';
import { readFile } from '../repository.ts';

const LIST = /(<!-- alerts: made by npm run generate -->\n)[\s\S]*?(<!-- end of alerts -->)/;

/** Returns docs/operate/troubleshooting.md with the list of alerts. */
export function troubleshootingPage(): string {
  const lines = alertRules().map((rule) => `- [${rule.alert}](../reference/problems.md#${entryOf(rule)})\n`);
  const list = [...new Set(lines)].sort().join('');
  return readFile('docs/operate/troubleshooting.md').replace(LIST, `$1\n${list}\n$2`);
}
