import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { keepEvidence } from '../../../../workbench/demo/demo-failure.ts';
import { stretchWaits, until } from '../../../../workbench/until.ts';

const LOG = [
  '{"level":"info","to":"edge-1","cause":"dead"}',
  '{"cdr":"a","to":"sip:line-1@example.com","cause":"bye"}',
  '{"cdr":"b","to":"sip:line-2@example.com","cause":"server_lost"}',
  '{"cdr":"c","to":"sip:li',
].join('\n');

test('a failed demo names each lost call with its cause, and its logs outlive the cluster', () => {
  const cluster = mkdtempSync(join(tmpdir(), 'rehome-'));
  writeFileSync(join(cluster, 'edge-0.log'), LOG);
  const lines = keepEvidence([join(cluster, 'edge-0.log'), join(cluster, 'never-started.log')], 1);
  rmSync(cluster, { recursive: true });
  const [, folder = ''] = lines.pop()?.split(' are in ') ?? [];
  const kept = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'));
  rmSync(folder, { recursive: true });
  expect(lines).toEqual(['  the call to sip:line-2@example.com has ended with the cause "server_lost"']);
  expect(kept).toEqual([LOG]);
});

test('a failed demo blames the machine only if it is busy', () => {
  expect(keepEvidence([], 1)).toEqual([]);
  expect(keepEvidence([], 4)).toEqual([expect.stringContaining('too busy')]);
});

test('a stretched wait outlasts its usual limit', async () => {
  stretchWaits(() => 60_000);
  let polls = 0;
  try {
    await until(() => ++polls === 3, 1, 'the third poll');
  } finally {
    stretchWaits(() => 1);
  }
  expect(polls).toBe(3);
});
