import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { headingsUnder } from './markdown.ts';
import { readFile } from './repository.ts';

const FOLDER = 'helm/rehome-operator/files/monitoring';

interface Rule {
  alert: string;
  expr: string;
  annotations: { runbook_url: string };
}

const { groups } = parse(readFile(`${FOLDER}/alerts.yaml`)) as { groups: { rules: Rule[] }[] };
const rules = groups.flatMap((group) => group.rules);

/** Names of metrics in a string, without the suffixes of a histogram. */
function metricsIn(text: string): string[] {
  return [...text.matchAll(/\brehome_\w+/g)].map(([name]) => name.replace(/_(bucket|sum|count)$/, ''));
}

describe('the alerts', () => {
  test('have a section in docs/troubleshooting.md, which their runbook_url leads to', () => {
    expect(headingsUnder(readFile('docs/troubleshooting.md'), 'Alerts')).toEqual([
      ...new Set(rules.map(({ alert }) => alert)),
    ]);
    for (const { alert, annotations } of rules) {
      expect(annotations.runbook_url).toMatch(new RegExp(`/docs/troubleshooting.md#${alert.toLowerCase()}$`));
    }
  });

  test('can be reached from docs/operations.md, to which the alerts of earlier releases link', () => {
    const page = readFile('docs/operations.md');
    for (const { alert } of rules) {
      const anchor = alert.toLowerCase();
      expect(page).toContain(`<a id="${anchor}"></a>[${alert}](troubleshooting.md#${anchor})`);
    }
  });
});

test.each(['alerts.yaml', 'dashboard.json'])('%s uses only existing metrics', (file) => {
  const known = metricsIn(readFile('docs/reference/metrics.md'));
  const used = metricsIn(readFile(`${FOLDER}/${file}`));
  expect(used.length).toBeGreaterThan(5);
  expect(used.filter((name) => !known.includes(name))).toEqual([]);
});
