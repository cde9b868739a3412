import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { TestCluster, type Ran } from '../cluster.ts';

const NOW_MS = Date.parse('2026-11-24T12:00:00Z');
const folder = mkdtempSync(join(tmpdir(), 'rehome-plan-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const CLUSTER = {
  apiVersion: 'sip.rehome.dev/v1alpha1',
  kind: 'SipCluster',
  metadata: { name: 'edge' },
  spec: { replicas: 2, shards: 2, listeners: [{ name: 'public' }] },
};

function file(name: string, content: unknown): string {
  const path = join(folder, name);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

function run(...argv: string[]): Promise<Ran> {
  return new TestCluster().run('plan', (line, output) => runPlan(line, output, NOW_MS), argv);
}

describe('rehome plan', () => {
  const cluster = file('cluster.yaml', CLUSTER);

  it('prints the steps for an empty cluster with their reasons', async () => {
    const { code, stdout } = await run('-f', cluster);
    expect(code).toBe(0);
    expect(stdout).toContain('create  Pod edge-1');
    expect(stdout).toContain('0 of 2 pods exist');
    expect(stdout).toContain('create  DialogShard edge-01');
    expect(stdout).toContain(`${cluster}: no problems\n`);
  });

  it('prints only the missing steps for an observed cluster', async () => {
    const metadata = { name: 'edge-0', uid: '12345678-9', labels: { 'sip.rehome.dev/cluster': 'edge' } };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [] } };
    const world = file('world.yaml', { apiVersion: 'v1', kind: 'List', items: [pod] });
    const { code, stdout } = await run('-f', cluster, '--observed', world);
    expect(code).toBe(0);
    expect(stdout).not.toContain('create  Pod edge-0');
    expect(stdout).toContain('creating edge-1: 1 of 2 pods exist');
  });

  it('prints the same JSON for the same time', async () => {
    const { stdout } = await run('-f', cluster, '-o', 'json');
    const [first] = JSON.parse(stdout) as { cluster: string; steps: { type: string }[] }[];
    expect(first?.cluster).toBe('edge');
    expect(first?.steps.filter((step) => step.type === 'createPod')).toHaveLength(2);
    expect((await run('-f', cluster, '-o', 'json')).stdout).toBe(stdout);
  });

  it('shows an INVITE before and after the rules of its route and target', async () => {
    const routed = file('routed.yaml', {
      ...CLUSTER,
      spec: {
        ...CLUSTER.spec,
        routes: [{ from: 'public', match: { source: ['0.0.0.0/0'] }, to: 'carrier', via: 'public' }],
        targets: [
          {
            name: 'carrier',
            addresses: ['192.0.2.9'],
            credentials: { secretName: 'carrier' },
            rewrite: { requestUri: { domain: 'carrier.example' } },
          },
        ],
      },
    });
    const invite = join(folder, 'invite');
    writeFileSync(
      invite,
      'INVITE sip:12@edge SIP/2.0\nVia: SIP/2.0/UDP a\nFrom: <sip:a@b>;tag=1\nTo: <sip:12@edge>\nCall-ID: c\nCSeq: 1 INVITE\n',
    );
    const { code, stdout } = await run('-f', routed, '--message', invite);
    expect(code).toBe(0);
    expect(stdout).toContain('listener public receives this, and target carrier gets what follows it');
    expect(stdout).toContain('INVITE sip:12@edge SIP/2.0\n');
    expect(stdout).toContain('INVITE sip:12@carrier.example SIP/2.0\n');
  });

  it('lists the problems of a spec and exits with 2', async () => {
    const bad = file('bad.yaml', { ...CLUSTER, spec: { replicas: 0, sharks: 3 } });
    const { code, stdout, stderr } = await run('-f', bad);
    expect(code).toBe(2);
    expect(stderr).toContain('spec.replicas');
    expect(stderr).toContain('spec.sharks');
    expect(stdout).toContain('Event SpecRejected');
    expect((stdout + stderr).match(/spec\.sharks|no problems/g)).toEqual(['spec.sharks']);
  });

  it('exits with 1 if a file cannot be read or has no SipCluster', async () => {
    expect((await run('-f', join(folder, 'nothing.yaml'))).code).toBe(1);
    expect((await run('-f', cluster, '--observed', join(folder, 'nothing.yaml'))).code).toBe(1);
    expect((await run('-f', file('empty.yaml', { apiVersion: 'v1', kind: 'List', items: [] }))).code).toBe(1);
  });

  it('exits with 2 if the command line is wrong', async () => {
    expect((await run()).code).toBe(2);
    expect((await run('-f', cluster, '-o', 'xml')).code).toBe(2);
    expect((await run('--nonsense')).code).toBe(2);
    expect(await run('--help')).toMatchObject({ code: 0, stderr: '' });
  });
});
