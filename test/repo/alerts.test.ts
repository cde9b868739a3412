import { describe, expect, test } from '@jest/globals';
import { alertRules, entryOf } from '../../scripts/generate/alert-rules.ts';
import { writtenTextOf } from '../../scripts/generate/problems-page.ts';
import { KINDS } from '../../src/schema/reports/problem-kinds.ts';
import { readFile } from '../../scripts/repository.ts';

const FOLDER = 'helm/rehome-operator/files/monitoring';

const rules = alertRules();

/** Names of metrics in a string, without the suffixes of a histogram. */
function metricsIn(text: string): string[] {
  return [...text.matchAll(/\brehome_\w+/g)].map(([name]) => name.replace(/_(bucket|sum|count)$/, ''));
}

describe('the alerts', () => {
  test.each(rules)(
    '$alert links to an entry of docs/reference/problems.md that names it and has a remedy',
    (rule) => {
      const page = readFile('docs/reference/problems.md');
      expect(rule.annotations.runbook_url).toContain('/blob/main/docs/reference/problems.md#');
      const [, name, facts] = new RegExp(`^### (${entryOf(rule)})\\n\\n((?:- \\*\\*.*\\n)+)`, 'im').exec(
        page,
      );
      expect(facts).toContain(`**Alert:** \`${rule.alert}\``);
      expect(facts.includes('**What to do:**') || writtenTextOf(page, name) !== '').toBe(true);
    },
  );

  test('of a problem have a severity that the problem can have', () => {
    const wrong = [...KINDS].flatMap(([kind, { effects }]) =>
      rules.filter((rule) => entryOf(rule) === kind.toLowerCase() && !(rule.labels.severity in effects)),
    );
    expect(wrong).toEqual([]);
  });
});

test.each(['alerts.yaml', 'dashboard.json'])('%s uses only existing metrics', (file) => {
  const known = metricsIn(readFile('docs/reference/metrics.md'));
  const used = metricsIn(readFile(`${FOLDER}/${file}`));
  expect(used.length).toBeGreaterThan(5);
  expect(used.filter((name) => !known.includes(name))).toEqual([]);
});

test.each(['alerts.yaml', 'dashboard.json'])('the manual says where the npm package has %s', (file) => {
  expect(JSON.parse(readFile('package.json')).files).toContain(FOLDER);
  expect(readFile('docs/operate/monitoring.md')).toContain(`/rehome/${FOLDER}/${file}`);
});
