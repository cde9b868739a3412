import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { ANNOTATIONS, LABELS } from '../../src/schema/resources/annotations.ts';
import { EVENT_REASONS } from '../../src/schema/status/event-reasons.ts';
import { MOVE_CAUSES } from '../../src/schema/status/move-causes.ts';
import { KINDS } from '../../src/schema/reports/problem-kinds.ts';
import {
  CLUSTER_CONDITIONS,
  OTHER_REASONS,
  REASONS_AT_REST,
  SHARD_CONDITIONS,
} from '../../src/schema/status/reasons.ts';
import { crdsPage } from '../../scripts/generate/crds-page.ts';
import { ROOT, readFile } from '../../scripts/repository.ts';

/** Returns the source code of these folders as one text. */
function sourcesOf(...folders: string[]): string {
  const files = folders.flatMap((folder) =>
    readdirSync(`${ROOT}src/${folder}`, { recursive: true, encoding: 'utf8' }).map(
      (file) => `src/${folder}/${file}`,
    ),
  );
  return files
    .filter((file) => file.endsWith('.ts'))
    .map(readFile)
    .join('\n');
}

const deciding = sourcesOf('reconcile', 'operator');
const keys = [...Object.values(ANNOTATIONS), ...Object.values(LABELS)].map(({ key }) => key);

describe.each<[string, object]>([
  ['conditions of a SipCluster', CLUSTER_CONDITIONS],
  ['conditions of a DialogShard', SHARD_CONDITIONS],
  ['reasons of conditions', { ...OTHER_REASONS, ...REASONS_AT_REST }],
  [
    'reasons of problems',
    Object.fromEntries(
      [...KINDS.values()].flatMap(({ condition }) => (condition ? [condition.toReversed()] : [])),
    ),
  ],
  ['reasons of Events', EVENT_REASONS],
  ['causes of moves', MOVE_CAUSES],
])('%s', (_what, words) => {
  test.each(Object.keys(words))('%s is used by the operator and written in CamelCase', (word) => {
    expect(word).toMatch(/^[A-Z][a-z]+([A-Z][a-z]+)*$/);
    // Used as a value or as a key of a table.
    expect(deciding).toMatch(new RegExp(`'${word}'|\\b${word}:`));
  });
});

test('the tables list every annotation and label in the sources', () => {
  const all = sourcesOf('schema', 'cli', 'kube', 'operator', 'proxy', 'reconcile', 'runtime');
  const used = [...all.matchAll(/\bsip\.rehome\.dev\/([a-z][a-z-]*[a-z])\b(?!\d)/g)].map(([key]) => key);
  expect(used.length).toBeGreaterThan(keys.length);
  expect(keys).toEqual(expect.arrayContaining(used));
});

test('every annotation and label in the tables is used and documented', () => {
  const page = crdsPage();
  for (const key of keys) expect(page).toContain(`| \`${key}\` |`);
  for (const name of Object.keys(ANNOTATIONS)) expect(deciding).toContain(`ANNOTATIONS.${name}`);
  for (const name of Object.keys(LABELS)) expect(deciding).toContain(`LABELS.${name}`);
});
