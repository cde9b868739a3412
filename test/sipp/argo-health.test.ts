import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { settled } from '../unit/reconcile/settled.ts';

const [, block] = /```yaml\n(data:[^]*?)```/.exec(readFileSync('docs/start/install-kubernetes.md', 'utf8'));
const script = parse(block).data['resource.customizations.health.sip.rehome.dev_SipCluster'];

function inLua(value): string {
  if (Array.isArray(value)) return `{${value.map(inLua).join()}}`;
  if (typeof value !== 'object') return value === undefined ? 'nil' : JSON.stringify(value);
  return `{${Object.entries(value)
    .map(([key, each]) => `["${key}"]=${inLua(each)}`)
    .join()}}`;
}

/** Argo CD runs Lua 5.1, with the resource in `obj` and without the libraries. */
function healthOf({ generation, status }): string {
  const object = inLua({ metadata: { generation }, status });
  const program = `local check = function() ${script} end
    setfenv(check, { obj = ${object}, ipairs = ipairs })
    io.write(check().status)`;
  return execFileSync('lua5.1', ['-'], { input: program, encoding: 'utf8' });
}

test('the health check of the recipe follows a rollout, and one that is stuck', () => {
  expect(healthOf({ generation: 1 })).toBe('Progressing');
  const cluster = settled();
  expect(healthOf(cluster)).toBe('Healthy');
  cluster.breaks = { trouble: 'its image cannot be pulled' };
  cluster.change({ image: 'rehome:bad', rollout: { progressDeadline: '1m' } });
  expect(healthOf(cluster)).toBe('Progressing');
  cluster.run(5);
  expect(healthOf(cluster)).toBe('Progressing');
  cluster.run(90);
  expect(healthOf(cluster)).toBe('Degraded');
});
