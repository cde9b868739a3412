import { describe, expect, test } from '@jest/globals';
import { alertRules, entryOf } from '../../scripts/generate/alert-rules.ts';
import { writtenTextOf } from '../../scripts/generate/problems-page.ts';
import { readFile } from '../../scripts/repository.ts';

const FOLDER = 'helm/rehome-operator/files/monitoring';

/** The alerts of releases, without the prefix Rehome. */
const OF_0_2 = [
  'AnswersUnprotected',
  'CallsLost',
  'CertificateExpiring',
  'CopiesMissing',
  'MajorityLost',
  'MediaRelayDown',
  'MemberDead',
  'OperatorFailing',
  'OperatorMissing',
  'ShardsUnowned',
  'TargetDown',
  'TargetUnregistered',
];
const OF_0_3 = [
  ...OF_0_2,
  'CallsNotSaved',
  'CdrsLost',
  'ClusterDegraded',
  'NodeHasMajority',
  'NoPodsReady',
  'ReceiveBufferCapped',
  'RemoteCopiesMissing',
  'RolloutStuck',
  'ServiceFailing',
  'SpecRejected',
  'VoteNotWritable',
];
const UP_TO_0_7 = [...OF_0_3, 'CdrsDropped', 'CdrsWaiting', 'CriticalProblem', 'NumberTableRefused'];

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

  test.each([
    ['0.2', 'docs/operations.md', 'reference', OF_0_2],
    ['0.3', 'docs/troubleshooting.md', 'reference', OF_0_3],
    ['0.4 to 0.7', 'docs/operate/troubleshooting.md', '../reference', UP_TO_0_7],
  ])(
    'of release %s link to anchors in %s, which lead on to their entries',
    (_release, page, folder, names) => {
      const links = names.map((name) => {
        const rule = rules.find(({ alert }) => alert === `Rehome${name}`);
        return `<a id="rehome${name.toLowerCase()}"></a>[Rehome${name}](${folder}/problems.md#${entryOf(rule)})`;
      });
      const text = readFile(page);
      expect(links.filter((link) => !text.includes(link))).toEqual([]);
    },
  );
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
