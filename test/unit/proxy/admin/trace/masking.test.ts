import { expect, jest, test } from '@jest/globals';
import { maskSecrets } from '../../../../../src/dialog/privacy/mask-secrets.ts';
import { textOf } from '../../../../../src/proxy/cdr/cdr-text.ts';
import { newLogger } from '../../../../../src/runtime/logger.ts';
import { standardOutput } from '../../../../../src/runtime/standard-output.ts';
import { SAMPLE_ID } from '../../../dialog/sample-record.ts';
import { proxyConfig } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';

const MAC = SAMPLE_ID.slice(-16);
const URIS = [
  ['a password', `sip:a:${MAC}@b`],
  ['a password that is cut off', `sip:a:${MAC.repeat(20)}@b`],
  ['a token parameter', `sip:a@b;token=${MAC}`],
  ['a push address', `sip:a@b;pn-prid=${MAC}`],
  ['the token of a pod', `sip:${SAMPLE_ID}c@b`],
];

test.each(URIS)('CDRs of a call and of a refusal, and lists, mask %s', (_, uri) => {
  const invite = requestText('INVITE', uri)
    .replace('<sip:a@b>', `<${uri}>`)
    .replace('<sip:c@d>', `<${uri}>\r\nP-Asserted-Identity: <${uri}>`);
  const cdrs = [{}, { routes: [{ from: 'public', reject: { status: 403 } }] }].flatMap((config) => {
    const pod = new TestPod(proxyConfig(config));
    pod.receive(invite);
    for (const sent of pod.sentTo('10.0.0.9', 'INVITE')) pod.answer(sent, 486);
    pod.clock.advance(1_000);
    return pod.cdrs;
  });
  expect(cdrs).toHaveLength(2);
  expect(JSON.stringify([cdrs, textOf(uri)])).not.toContain(MAC);
});

test.each(URIS)('a log line masks %s, and stays JSON', (_, uri) => {
  const write = jest.spyOn(standardOutput(), 'write').mockImplementation(() => undefined);
  newLogger('info', {}, maskSecrets).info('tokenFile: missing', { error: `bad "${uri}"` });
  const line = write.mock.calls[0]?.[1] ?? '';
  write.mockRestore();
  expect(line).not.toContain(MAC);
  expect(JSON.parse(line)).toMatchObject({ message: 'tokenFile: missing' });
});

test.each([
  ['INFO', 'Subject: x', 'Signal=7777\r\nDuration=160'],
  ['INFO', 'x-rehome-state :\r\n 7777', ''],
  ['NOTIFY', 'Event: kpml', '<kpml-response digits="7777"/>'],
])(
  'only with capture.maskInput, the pod does not keep the secret in %s with %j and the body %j',
  (method, header, body) => {
    const text = requestText(method, 'sip:a@b').replace('Contact', `${header}\r\nContact`) + body;
    const [plain, masked] = [false, true].map((maskInput) => {
      const pod = new TestPod(proxyConfig({ capture: { maskInput } }));
      const texts: string[] = [];
      pod.pod.events.listener = (event) => texts.push(event.text);
      pod.pod.events.received(text, {
        listener: 'public',
        transport: 'UDP',
        address: '192.0.2.1',
        port: 5060,
      });
      return texts[0];
    });
    expect(plain).toBe(text);
    expect(masked).not.toContain('7777');
    expect(masked).toHaveLength(text.length);
  },
);
