import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { runReport } from '../../../../src/cli/report/command.ts';
import { Redaction } from '../../../../src/cli/report/redaction.ts';
import { PODS } from '../../../../src/kube/kinds.ts';
import { TestCluster } from '../cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-report-'));
const ARCHIVE = join(folder, 'report.tar.gz');
afterAll(() => rmSync(folder, { recursive: true }));

const NUMBER = '4930123456';
const LOG = [
  JSON.stringify({ message: 'login failed', account: NUMBER, timestamp: '2027-01-09T06:50:24.123Z' }),
  JSON.stringify({ cdr: 'a', fromName: 'Ada Lovelace', from: `+${NUMBER}` }),
  'a line that quotes hush-one',
].join('\n');

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Runs the command, and reads its archive with tar. */
async function report(cluster: TestCluster, ...argv: string[]) {
  const ran = await cluster.run('report', runReport, ['-f', ARCHIVE, ...argv]);
  const tar = (mode: string) => execFileSync('tar', [mode, ARCHIVE], { encoding: 'utf8' });
  const names = tar('-tzf').trim().split('\n');
  return { ...ran, names: names.map((name) => name.replace(/^.*?\//, '')).sort(), text: tar('-xzOf') };
}

describe('rehome report on Kubernetes', () => {
  async function running(): Promise<TestCluster> {
    const cluster = new TestCluster();
    const spec = {
      listeners: [{ name: 'public' }],
      podTemplate: { env: [{ name: 'KEY', value: 'hush-one' }] },
      capture: { hep: { address: '192.0.2.5', password: 'hush-two' } },
      routes: [
        {
          from: 'public',
          match: { requestUri: `+${NUMBER}` },
          hook: { url: 'https://me:hush-3@hook.example/hush-4?key=hush-5' },
        },
      ],
    };
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(spec) };
    const labels = { 'sip.rehome.dev/cluster': 'edge' };
    const regarding = { kind: 'SipCluster', name: 'edge' };
    const objects = [
      {
        apiVersion: 'sip.rehome.dev/v1alpha1',
        kind: 'SipCluster',
        metadata: { name: 'edge', annotations },
        spec,
      },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'edge-0', labels },
        spec: { containers: [{ name: 'proxy', ...spec.podTemplate }] },
      },
      {
        apiVersion: 'events.k8s.io/v1',
        kind: 'Event',
        metadata: { name: 'one' },
        regarding,
        note: 'edge-0 failed',
      },
      {
        apiVersion: 'events.k8s.io/v1',
        kind: 'Event',
        metadata: { name: 'two' },
        regarding: { name: 'shop' },
        note: 'hush-6',
      },
    ];
    await cluster.apply(JSON.stringify({ kind: 'List', items: objects }));
    const value = { podIP: '10.0.0.1', containerStatuses: [{ name: 'proxy', restartCount: 1 }] };
    await cluster.api.patch(
      PODS,
      { namespace: 'default', name: 'edge-0' },
      [{ op: 'add', path: '/status', value }],
      { subresource: 'status' },
    );
    cluster.pages.set('edge-0:9090/debug/status', JSON.stringify({ pod: 'edge-0.a', version: '0.8.7' }));
    for (const previous of [false, true])
      cluster.pages.set(
        `/api/v1/namespaces/default/pods/edge-0/log?container=proxy&previous=${previous}&tailLines=5000`,
        LOG,
      );
    return cluster;
  }

  it('has the versions, objects, Events and logs, names what it could not read, and has no secret or number', async () => {
    const { code, names, stderr, text } = await report(await running(), '-n', 'default');
    expect([code, stderr]).toEqual([0, expect.stringMatching(/^left out: version of Kubernetes: .*\n$/)]);
    expect(names).toEqual(
      expect.arrayContaining([
        'events.json',
        'logs/edge-0-previous.log',
        'logs/edge-0.log',
        'missing.txt',
        'pods.json',
        'sipclusters.json',
        'status.json',
        'versions.json',
      ]),
    );
    for (const kept of [
      '"edge-0.a": "0.8.7"',
      'edge-0 failed',
      'https://hook.example/',
      '2027-01-09T06:50:24.123Z',
    ])
      expect(text).toContain(kept);
    expect(text).not.toMatch(/hush|123456|Lovelace/);
  });

  it('keeps the numbers and CDRs if asked, but no secret', async () => {
    const { text } = await report(await running(), 'edge', '--with-numbers');
    expect([text.includes(NUMBER), text.includes('Lovelace'), text.includes('hush')]).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('refuses a SipCluster that does not exist', async () => {
    const { code, stderr } = await (await running()).run('report', runReport, ['other']);
    expect([code, stderr]).toEqual([2, expect.stringContaining('namespace default has no SipCluster other')]);
  });
});

describe('rehome report on a machine whose pods are down', () => {
  const example = readFileSync('examples/static/edge-0.yaml', 'utf8').replace(
    'an-example-that-everyone-knows',
    'hush-one',
  );
  const reportFor = (config: string) =>
    report(new TestCluster(), '--config', file('config.yaml', config), '--log', file('log', LOG));

  it('has its config and log, without a secret that is in a comment, misspelt or misplaced', async () => {
    const faults = `# hush-2\ntokens: { keys: [hush-3] }\ncapture: { hep: { pasword: hush-4 } }\n`;
    const route = `  - { from: public, to: media, match: { requestUri: ${NUMBER} } }\ntargets:`;
    const { code, names, text } = await reportFor(example.replace('targets:', route) + faults);
    expect([code, names]).toEqual([0, ['config.json', 'logs/rehome.log', 'missing.txt', 'versions.json']]);
    expect(text).toContain('127.0.0.11:7946');
    expect(text).not.toMatch(/hush|123456/);
  });

  it('quotes nothing of a config that is not YAML', async () => {
    const { text } = await reportFor('mesh: { keys: [{ secret: hush-2 ]');
    expect([text.includes('is not YAML'), text.includes('hush-2')]).toEqual([true, false]);
  });
});

describe('the redaction of a text', () => {
  it.each([
    '+49 30 1234-56',
    '(555) 123-4567',
    '01.23.45.67.89',
    '555.123.4567',
    '030/123456',
    'did-4930123456',
    '4930123456-a1@host',
    '<sip:110@carrier.example>',
    'tel:110',
    'sip:%2B4930123456@192.0.2.1',
  ])('leaves no three digits of %s', (text) => {
    expect(new Redaction(false).text(text).replace('192.0.2.1', '')).not.toMatch(/(?:\d\D?){3}/);
  });

  it.each([
    '192.168.100.200:30060',
    '10.244.10.0/24',
    'v24.21.0',
    'edge-10.123456ab',
    '2027-01-09T06:50:24.123Z',
    '14000 calls',
  ])('keeps %s', (text) => {
    expect(new Redaction(false).text(text)).toBe(text);
  });

  it('shortens the uid of a pod, which is its token, and gives a number the same placeholder each time', () => {
    const text = `0a1b2c3d-1111-4222-8333-444455556666: ${NUMBER}, 4940123456, ${NUMBER}`;
    expect(new Redaction(false).text(text)).toBe('0a1b2c3d: [number 1], [number 2], [number 1]');
  });
});
