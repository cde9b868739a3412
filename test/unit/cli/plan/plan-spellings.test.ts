import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { TestCluster, type Ran } from '../cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-plan-'));
const file = join(folder, 'edge.yaml');
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const CLEAN = `apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: 3
  listeners:
    - { name: public, port: 5070, transports: [UDP, TCP], sources: [any], trusted: false }
  routes: [{ from: public, to: pbx, via: public }]
  targets:
    - name: pbx
      addresses: ['pbx.example:5060;transport=tcp']
      probe: { intervalSeconds: 10 }
      register: { address: 49@carrier.example, via: public }
      rewrite: { to: { prefixes: [{ strip: '011', add: '+49' }] } }
  registrations: { address: 'edge.example:5070', expires: 1m }
  calls: { maxDuration: 24h }
  nodeSelector: { sip: 'yes' }
  podTemplate: { resources: { requests: { cpu: '0.5' } } }
`;

function changed(clean: string, other: string): string {
  if (!CLEAN.includes(clean)) throw new Error(`the file has no ${clean}`);
  return CLEAN.replace(clean, other);
}

function plan(content: string | Buffer, ...options: string[]): Promise<Ran> {
  writeFileSync(file, content);
  return new TestCluster().run('plan', (line, output) => runPlan(line, output, 0), ['-f', file, ...options]);
}

/** The pods and other objects that a file leads to. The status is left out: it has the spec as it was written. */
async function objectsOf(content: string | Buffer): Promise<string> {
  const { stdout, stderr } = await plan(content, '-o', 'json');
  if (stderr !== '') throw new Error(stderr);
  const [first] = JSON.parse(stdout) as { steps: { type: string }[] }[];
  return JSON.stringify(first?.steps.filter(({ type }) => ['applyObject', 'createPod'].includes(type)));
}

test('the clean file keeps the template hash that released versions give it', async () => {
  const objects = await objectsOf(CLEAN.replace('spec:\n', 'spec:\n  image: rehome:0.1.0\n'));
  expect(objects).toContain('06703e173f083f2d');
  expect(objects).toContain('"kind":"ConfigMap"');
});

test.each([
  ['[UDP, TCP]', '[udp, tcp]'],
  ['[any]', 'any'],
  ['port: 5070', "port: '5070'"],
  ['false', "'no'"],
  ["['pbx.example:5060;transport=tcp']", '<sip:pbx.example:5060;transport=TCP>'],
  ['49@carrier.example', "'sip:49@carrier.example'"],
  ["'edge.example:5070'", "'sip:edge.example:5070'"],
  ['intervalSeconds: 10', 'intervalSeconds: 10s'],
  ["strip: '011', add: '+49'", 'strip: 011, add: +49'],
  ['expires: 1m', 'expires: 60'],
  ['24h', '1 day'],
  ["'yes'", 'yes'],
  ["'0.5'", '0.5'],
])('the ConfigMap and the pods are the same if %j is written as %j', async (clean, other) => {
  expect(await objectsOf(changed(clean, other))).toBe(await objectsOf(CLEAN));
});

test('a file in UTF-16 with CRLF and a final document marker gives the same objects', async () => {
  const content = Buffer.from(`\ufeff${CLEAN}---\n`.replaceAll('\n', '\r\n'), 'utf16le');
  expect(await objectsOf(content)).toBe(await objectsOf(CLEAN));
});

test('each problem is printed once, with its file and line', async () => {
  const cluster = changed('probe: { intervalSeconds: 10 }', 'probe:').replace('to: pbx', 'to: pbz');
  const shard = 'apiVersion: sip.rehome.dev/v1alpha1\nkind: DialogShard\nmetadata: { name: a }\nspec:\n';
  const { code, stdout, stderr } = await plan(`${cluster}---\n${shard}  clusterRef: edge\n  grop: b\n`);
  expect(code).toBe(2);
  expect(stdout).not.toMatch(/is empty|pbz|grop/);
  expect(stderr.replaceAll(file, 'FILE').trim().split('\n')).toEqual([
    expect.stringMatching(/^edge: spec\.targets\[0\]\.probe: is empty.* \(FILE:12\) \[CONFIG_REQUIRED\]$/),
    expect.stringMatching(/^edge: spec\.routes\[0\]\.to: .* \(FILE:8\) \[CONFIG_REFERENCE\]$/),
    expect.stringMatching(/^a: spec\.grop: .* \(FILE:25\) \[CONFIG_UNKNOWN_KEY\]$/),
  ]);
});

test('a problem of a label with dots has its line, also in a List', async () => {
  const item = changed("{ sip: 'yes' }", '\n    a: b\n    a.example/b: c d').replaceAll('\n', '\n  ');
  const { stderr } = await plan(`apiVersion: v1\nkind: List\nitems:\n- ${item}`);
  expect(stderr).toContain(`(${file}:22)`);
});

test('the kind that was found is named if it is not SipCluster', async () => {
  expect((await plan(changed('SipCluster', 'SIPCluster'))).stderr).toBe(
    `error: ${file}:2: kind must be SipCluster or DialogShard, is SIPCluster; did you mean SipCluster?\n`,
  );
  const { stderr } = await plan('{ apiVersion: v1, kind: Service, metadata: { name: a } }');
  expect(stderr).toContain('there is no SipCluster, only Service');
});
