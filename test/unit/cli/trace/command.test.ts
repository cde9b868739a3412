import { describe, expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import type { Ladder } from '../../../../src/schema/reports/ladder.ts';
import { requestText } from '../../proxy/test-pod.ts';
import { TestCluster } from '../cluster.ts';
import { FakePod } from '../fake-pod.ts';
import { sdp, trace, TracedPhones } from './traced-pods.ts';

/** A call that the caller puts on hold, and ends. */
function heldCall(settings: Record<string, unknown> = {}): TracedPhones {
  const phones = new TracedPhones(settings);
  const invite = phones.invite({ sdp: sdp('192.0.2.1', 'ice-pwd:verysecret') });
  phones.clock.advance(600);
  phones.calleeAnswers(invite, 200, { sdp: sdp('10.0.0.9') });
  const answer = phones.atCaller('SIP/2.0 200');
  phones.callerSends('ACK', 1, answer);
  phones.callerSends('INVITE', 2, answer, { sdp: sdp('192.0.2.7', 'sendonly') });
  phones.calleeAnswers(phones.atCallee('INVITE'), 200, { sdp: sdp('10.0.0.9', 'recvonly') });
  phones.callerSends('ACK', 2, answer);
  phones.clock.advance(3_000);
  phones.callerSends('BYE', 3, answer);
  phones.calleeAnswers(phones.atCallee('BYE'), 200);
  return phones;
}

function invite(callId: string, user = callId): string {
  return requestText('INVITE', `sip:${user}@example.com`, { branch: callId }).replace(
    'Call-ID: x',
    `Call-ID: ${callId}`,
  );
}

function arrowsOf(ladder: Ladder | undefined): string[] {
  const arrows = ladder?.rows.filter((row) => row.kind === 'message') ?? [];
  return arrows.map(({ from, label, to }) => `${String(from)}>${String(to)} ${label}`);
}

describe('rehome trace', () => {
  test('draws both legs with decisions, retransmissions and changes', async () => {
    const { code, stdout } = await heldCall().trace();
    expect(code).toBe(0);
    expect(stdout.split('\n').slice(3).join('\n')).toBe(
      readFileSync(new URL('held-call.txt', import.meta.url), 'utf8'),
    );
  });

  test('joins legs whose Call-IDs differ, and finds them by either', async () => {
    const phones = heldCall({ topologyHiding: { callId: 'mask' } });
    const expected = arrowsOf((await heldCall().ladders())[0]);
    for (const argv of [[], ['--call-id', 'call'], ['--call-id', phones.atCallee('INVITE').callId]]) {
      const ladders = await phones.ladders(...argv);
      expect(ladders.map((ladder) => [ladder.callId, arrowsOf(ladder)])).toEqual([['call', expected]]);
    }
  });

  test('masks secrets unless it is asked to show them', async () => {
    const phones = heldCall();
    const token = /rh=\w+/.exec(phones.atCallee('INVITE').text)?.[0] ?? '';
    const masked = (await phones.trace('--full')).stdout;
    expect(masked).toContain('a=ice-pwd:xxxxxxxxxx\n');
    expect(masked).not.toContain(token);
    expect((await phones.trace('--full', '--show-secrets')).stdout).toContain(token);
  });

  test('keeps terminal escapes of callers as text, and decodes UTF-8', async () => {
    const phones = new TracedPhones();
    const name = Buffer.from('"Zoë \u001b[2J\u009b31m" ').toString('latin1');
    phones.receive(invite('one').replace('From: ', `From: ${name}`));
    for (const argv of [['--full'], ['-o', 'json']]) {
      const { stdout } = await phones.trace(...argv);
      expect(stdout).toContain('Zoë');
      expect(stdout.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
    }
  });

  test.each([
    [['--to', '+49 30 222'], ['second']],
    [['--status', '4xx'], ['first']],
    [['--status', '404'], []],
    [['--limit', '1'], ['second']],
    [
      ['--shard', 't', '--endpoint', '10.0.0.9'],
      ['first', 'second'],
    ],
    [['--source', '10.0.0.9'], []],
    [['--since', '1970-01-01T00:00:30Z'], ['second']],
    [['--until', '1970-01-01T00:00:30Z'], ['first']],
    [['--method', 'OPTIONS'], ['x']],
  ])('with %j selects %j', async (argv, callIds) => {
    const phones = new TracedPhones();
    phones.receive(invite('first', '+4930111'));
    phones.calleeAnswers(phones.atCallee('INVITE'), 486);
    phones.clock.advance(60_000);
    phones.receive(invite('second', '+4930222'));
    phones.receive(requestText('OPTIONS', 'sip:203.0.113.1'));
    expect((await phones.ladders(...argv)).map(({ callId }) => callId)).toEqual(callIds);
  });

  test.each([
    ['--status', '40'],
    ['--limit', '0'],
    ['--until', 'noon'],
    ['--min-age', 'old'],
  ])('refuses %s %s', async (option, value) => {
    const { code, stderr } = await new TracedPhones().trace(option, value);
    expect([code, stderr]).toEqual([2, expect.stringContaining(`${option} must be`)]);
  });

  test('says since when the pods have calls if nothing matches', async () => {
    const { code, stderr } = await new TracedPhones().trace('--party', '1');
    expect([code, stderr]).toEqual([
      0,
      expect.stringMatching(/^Nothing matches. The pods have all calls since 19/),
    ]);
  });

  test('names pods that refuse, are unreachable or have no buffer, and shows what the others have', async () => {
    const closed = await FakePod.start(403, 'no access');
    const gone = await FakePod.start(200, '');
    const urls = `${closed.url},${gone.url}`;
    await gone.stop();
    const without = new TracedPhones({ capture: { recent: 0 } });
    const { code, stderr, stdout } = await trace([heldCall().pod, without.pod], ['--url', urls]);
    await closed.stop();
    expect([code, stdout]).toEqual([1, expect.stringContaining('The caller hung up after 3 s.')]);
    expect(stderr.split('\n')).toEqual([
      expect.stringContaining('HTTP 403'),
      expect.stringContaining('ECONNREFUSED'),
      'a: keeps no messages, because capture.recent is 0',
      '',
    ]);
  });

  test('with --follow shows a call once for each change', async () => {
    const phones = new TracedPhones();
    const cluster = new TestCluster();
    let pauses = 0;
    cluster.onPause = () => {
      if (++pauses === 1) phones.invite();
      if (pauses === 4) phones.calleeAnswers(phones.atCallee('INVITE'), 486);
      if (pauses === 7) cluster.interrupt();
    };
    const { stdout } = await trace([phones.pod], ['--follow', '--since', '1970-01-01T00:00Z'], cluster);
    expect(stdout.match(/^T.*/gm)).toEqual([
      expect.stringContaining('not answered yet'),
      expect.stringContaining('486 Busy Here'),
    ]);
  });
});
