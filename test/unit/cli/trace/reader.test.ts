import { describe, expect, test } from '@jest/globals';
import { ReaderView } from '../../../../src/proxy/admin/trace/reader-view.ts';
import { TokenKeys } from '../../../../src/proxy/base/keys.ts';
import { SAMPLE_ID } from '../../dialog/sample-record.ts';
import { requestText } from '../../proxy/test-pod.ts';
import { sdp, trace, TracedPhones } from './traced-pods.ts';

const TAG = '5ec2e7a9';

/** A call that is up, and what could end it. */
function liveCall(): { phones: TracedPhones; secrets: string[] } {
  const phones = new TracedPhones();
  const invite = phones.invite({ sdp: sdp('192.0.2.1', 'ice-pwd:verysecret') });
  phones.clock.advance(600);
  phones.calleeAnswers(invite, 200, { sdp: sdp('10.0.0.9'), tag: TAG });
  const answer = phones.atCaller('SIP/2.0 200');
  phones.callerSends('ACK', 1, answer);
  phones.calleeSends('INFO', 1, invite, { tag: TAG });
  const tokens = [invite, answer].map(({ text }) => /rh=\w+(\w{25})/.exec(text)[1]);
  return { phones, secrets: [...tokens, invite.branch, answer.branch, TAG] };
}

describe.each([[['--full']], [['-o', 'json']], [['-o', 'pcap']], [['-o', 'html']]])(
  'a trace with %j',
  (format) => {
    const shown = async (token: string, ...argv: string[]): Promise<boolean[]> => {
      const { phones, secrets } = liveCall();
      const { stdout } = await trace([phones.pod], [...format, ...argv], undefined, [token]);
      // The callee of these tests also has its tag as the user in its Contact.
      const text = stdout.replaceAll(`${TAG}@`, '');
      return [...secrets, 'verysecret'].map((secret) => text.includes(secret));
    };

    test('shows a reader no token, branch or tag', async () => {
      expect(await shown('read')).toEqual([false, false, false, false, false, false]);
      expect(await shown('read', '--show-secrets')).toEqual([false, false, false, false, false, true]);
    });

    test('shows them to a client with http.adminToken', async () => {
      expect(await shown('admin')).toEqual([false, false, true, true, true, false]);
      expect(await shown('admin', '--show-secrets')).toEqual([true, true, true, true, true, true]);
    });
  },
);

test.each([[['--full']], [['-o', 'json']], [['-o', 'pcap']], [['-o', 'html']]])(
  'a trace with %j has keyed digits and PINs only with --show-secrets',
  async (format) => {
    const phones = new TracedPhones();
    const head = requestText('INFO', 'sip:a@b').replace(
      'Contact',
      'X-Conference-PIN: open-sesame\r\nContact',
    );
    phones.receive(`${head}Signal=7`);
    const shown = async (...argv: string[]): Promise<boolean[]> => {
      const { stdout } = await trace([phones.pod], ['--call-id', 'x', ...format, ...argv], undefined, [
        'read',
      ]);
      return ['X-Conference-PIN', 'open-sesame', 'Signal=7'].map((text) => stdout.includes(text));
    };
    expect(await shown()).toEqual([true, false, false]);
    expect(await shown('--show-secrets')).toEqual([true, true, true]);
  },
);

test('a reader gets the same ladder, and is told what --show-secrets leaves out', async () => {
  const { phones } = liveCall();
  const [admin, reader] = [
    await trace([phones.pod], ['--show-secrets'], undefined, ['admin']),
    await trace([phones.pod], ['--show-secrets'], undefined, ['read']),
  ];
  expect(reader.stdout).toBe(admin.stdout);
  expect([admin.stderr, reader.stderr]).toEqual(['', expect.stringContaining('http.adminToken')]);
});

test('the branch that a reader sees cancels no call', async () => {
  const phones = new TracedPhones();
  phones.calleeAnswers(phones.invite(), 180);
  const cancelsAfter = async (token: string): Promise<number> => {
    const [{ rows }] = JSON.parse((await trace([phones.pod], ['-o', 'json'], undefined, [token])).stdout);
    const invite = rows.find(({ kind }) => kind === 'message').text;
    phones.receive(invite.replaceAll('INVITE', 'CANCEL'));
    phones.clock.advance(10);
    return phones.sentTo('10.0.0.9', 'CANCEL').length;
  };
  expect([await cancelsAfter('read'), await cancelsAfter('admin')]).toEqual([0, 1]);
});

describe('what a reader sees', () => {
  const viewOf = (secret: string): ReaderView => new ReaderView(new TokenKeys([{ id: 'k', secret }]));
  const view = viewOf('one');

  test.each([
    `t: <sip:a@b> ; TAG = ${TAG}`,
    `v: SIP/2.0/UDP a;branch=z9hG4bK${TAG};rport, SIP/2.0/UDP b;branch=${TAG}`,
    `Replaces: c;to-tag=${TAG};from-tag=${TAG}`,
    `Refer-To: <sip:a@b?Replaces=c%3Bto-tag%3D${TAG}%3bfrom-tag%3d${TAG}&Subject=x>`,
    `Target-Dialog: c;local-tag=${TAG};remote-tag=${TAG}`,
    `Record-Route: <sip:a;lr;ftag=${TAG}>`,
    `<dialog local-tag="${TAG}" remote-tag='${TAG}'/>`,
  ])('has the same stand-in for each identifier in %s', (text) => {
    expect(view.standIn(TAG)).toMatch(/^x[\da-f]{7}$/);
    expect(view.text(text)).toBe(text.replaceAll(TAG, view.standIn(TAG)));
  });

  test('has stand-ins that depend on the key of the cluster', () => {
    expect(viewOf('one').standIn(TAG)).toBe(view.standIn(TAG));
    expect(viewOf('other').standIn(TAG)).not.toBe(view.standIn(TAG));
  });

  test.each([
    `${SAMPLE_ID}c`,
    `Content-Transfer-Encoding: base64\r\n\r\n${SAMPLE_ID.slice(-16)}`,
    `;tag=${SAMPLE_ID.slice(-16)}`.repeat(500),
  ])('keeps its length, and has no secret in case %#', (text) => {
    expect(view.text(text)).toHaveLength(text.length);
    expect(view.text(text)).not.toContain(SAMPLE_ID.slice(-16));
  });
});
