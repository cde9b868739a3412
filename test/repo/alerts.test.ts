import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { headingsUnder } from '../../scripts/generate/markdown.ts';
import { readFile } from '../../scripts/repository.ts';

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
  test('have a section in docs/operate/troubleshooting.md, which their runbook_url leads to', () => {
    expect(headingsUnder(readFile('docs/operate/troubleshooting.md'), 'Alerts')).toEqual([
      ...new Set(rules.map(({ alert }) => alert)),
    ]);
    for (const { alert, annotations } of rules) {
      expect(annotations.runbook_url).toMatch(
        new RegExp(`/docs/operate/troubleshooting.md#${alert.toLowerCase()}$`),
      );
    }
  });

  test.each([
    ['0.2', 'docs/operations.md', 12],
    ['0.3', 'docs/troubleshooting.md', 23],
  ])('of release %s link to %s, which leads on to their runbooks', (_release, page, count) => {
    const text = readFile(page);
    const forwarded = [...new Set(rules.map(({ alert }) => alert))].filter((alert) =>
      text.includes(`## [${alert}](operate/troubleshooting.md#${alert.toLowerCase()})`),
    );
    expect(forwarded).toHaveLength(count);
  });
});

test.each(['alerts.yaml', 'dashboard.json'])('%s uses only existing metrics', (file) => {
  const known = metricsIn(readFile('docs/reference/metrics.md'));
  const used = metricsIn(readFile(`${FOLDER}/${file}`));
  expect(used.length).toBeGreaterThan(5);
  expect(used.filter((name) => !known.includes(name))).toEqual([]);
});
