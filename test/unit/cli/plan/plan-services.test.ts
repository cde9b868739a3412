import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { TestCluster, type Ran } from '../cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-plan-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const hook = { url: 'http://router.invalid:8080/route?key=s3cret', secretName: 'token' };
const spec = {
  listeners: [{ name: 'public' }],
  routes: [{ from: 'public', to: 'pbx', via: 'public', hook, ask: { target: 'signer' } }],
  targets: ['pbx', 'agents', 'signer'].map((name, index) => ({ name, addresses: [`192.0.2.${index + 1}`] })),
};
const CLUSTER = file(
  'cluster.yaml',
  JSON.stringify({
    apiVersion: 'sip.rehome.dev/v1alpha1',
    kind: 'SipCluster',
    metadata: { name: 'edge' },
    spec,
  }),
);
const HEADERS = 'Via: SIP/2.0/UDP a\nFrom: <sip:a@b>;tag=1\nTo: <sip:12@edge>\nCall-ID: c\nCSeq: 1 INVITE\n';
const INVITE = file('invite', `INVITE sip:12@edge SIP/2.0\n${HEADERS}`);

function plan(...answers: string[]): Promise<Ran> {
  const options = answers.flatMap((answer, index) => ['--answer', file(`answer-${index}`, answer)]);
  const argv = ['-f', CLUSTER, '--message', INVITE, ...options];
  return new TestCluster().run('plan', (line, output) => runPlan(line, output, 0), argv);
}

describe('rehome plan --message for a route with services', () => {
  test('says that it asks nobody, what it would post, and which consent the hook needs', async () => {
    const { stderr, stdout } = await plan();
    expect(stdout).toContain('The hook http://router.invalid:8080/route is not asked.');
    expect(stdout).not.toContain('s3cret');
    expect(stdout).toContain('"requestUri":{"uri":"sip:12@edge","user":"12"}');
    expect(stdout).toContain('target pbx gets');
    expect(stderr).toContain('router.invalid:8080 in policy.hooks');
    expect(stderr).toContain('token in policy.secrets');
  });

  test('shows the call after the given answers', async () => {
    const { stdout } = await plan(
      `SIP/2.0 302 Moved\n${HEADERS}Identity: a.b.c\n`,
      '{ "targets": ["agents"] }',
    );
    expect(stdout).toContain('hook chose agents: ask got 302, Identity');
    expect(stdout).toMatch(/INVITE sip:12@192\.0\.2\.2[^]*Identity: a\.b\.c/);
  });

  test.each([
    ['{ "reject": { "status": 603 } }', 'SIP/2.0 603 Decline'],
    ['{ "targets": ["nobody"] }', 'hook failed (targets: nobody is no target for calls)'],
  ])('shows what the answer %s leads to', async (answer, expected) => {
    expect((await plan(answer)).stdout).toContain(expected);
  });
});
