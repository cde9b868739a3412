import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildResponse, type SipMessage } from '../../../../src/sip/index.ts';
import { copyOfRecord, proxyConfig, takenOver } from '../fakes.ts';
import { withBody } from '../media/media-pod.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';

const TARGET = '10.0.0.9';
const OFFER =
  'v=0\r\nc=IN IP4 192.168.1.5\r\nm=audio 4000 RTP/AVP 0 8 101\r\na=rtpmap:101 telephone-event/8000\r\n';
const ANSWER = 'v=0\r\nc=IN IP6 2001:db8::9\r\nm=audio 5000 RTP/AVP 8\r\n';
const INVITE = withBody(requestText('INVITE', 'sip:030123@203.0.113.1'), OFFER);

let pod: TestPod;

beforeEach(() => {
  const rewrite = { requestUri: { user: 'trunk-7' } };
  pod = new TestPod(proxyConfig({ routes: [{ from: 'public', to: 'pbx', via: 'trunk', rewrite }] }));
});

function sentInvite(): SipMessage {
  const invite = pod.sentTo(TARGET, 'INVITE').at(-1);
  if (!invite) throw new Error('no INVITE was sent');
  return invite;
}

/** The target responds in its own words. */
function respond(statusLine: string, body = ''): void {
  const headers = [['Contact', `<sip:phone@${TARGET}>`]] as const;
  const text = buildResponse(sentInvite(), parseInt(statusLine), { toTag: 'far', headers });
  const worded = text.replace(/.*/, `SIP/2.0 ${statusLine}`);
  pod.receive(body === '' ? worded : withBody(worded, body), { ...CALLER, listener: 'trunk' });
}

describe('a CDR', () => {
  test('has the words of a callee that rejects the call, and what was sent to it', () => {
    pod.receive(INVITE);
    respond('403 Account suspended - no credit');
    expect(sentInvite().requestUri).toContain('trunk-7@');
    expect(pod.cdrs).toMatchObject([
      {
        statusLine: '403 Account suspended - no credit',
        calleeStatusLine: '403 Account suspended - no credit',
        rule: '',
        requestUri: 'sip:030123@203.0.113.1',
        sentRequestUri: sentInvite().requestUri,
        sourceTransport: 'UDP',
        destinationTransport: 'UDP',
        callerMedia: '192.168.1.5:4000',
        calleeMedia: '',
        codec: '',
      },
    ]);
  });

  test('has the 503 of a target whose caller gets a 500', () => {
    pod.receive(INVITE);
    respond('503 No circuits');
    expect(pod.cdrs).toMatchObject([
      { status: 500, statusLine: '500 No circuits', calleeStatusLine: '503 No circuits' },
    ]);
  });

  test('has at most 256 bytes of a reason phrase', () => {
    pod.receive(INVITE);
    respond(`486 ${'a'.repeat(2_000)}`);
    const statusLine = `486 ${'a'.repeat(252)}`;
    expect(pod.cdrs).toMatchObject([{ statusLine, calleeStatusLine: statusLine }]);
  });

  test('says that a large INVITE went over TCP', () => {
    pod.connections.add(`${TARGET}:5060`);
    pod.receive(withBody(requestText('INVITE', 'sip:1@203.0.113.1'), `${OFFER}a=${'x'.repeat(1_500)}\r\n`));
    respond('486 Busy Here');
    expect(pod.cdrs).toMatchObject([{ sourceTransport: 'UDP', destinationTransport: 'TCP' }]);
  });

  test('names the rule that keeps a call to a SIPS URI from a target without TLS', () => {
    pod.receive(requestText('INVITE', 'sips:030123@203.0.113.1'));
    expect(pod.cdrs).toMatchObject([
      {
        status: 480,
        cause: 'refused',
        rule: 'insecure_target',
        sentRequestUri: '',
        destinationTransport: '',
      },
    ]);
  });

  test('has the details of an answered call after a failover', () => {
    pod.receive(INVITE);
    pod.clock.advance(100);
    respond('200 Connecting', ANSWER);
    const sentRequestUri = sentInvite().requestUri;
    const copies = [...pod.pod.calls.values()].map(({ record }) => copyOfRecord(record));
    const next = new TestPod();
    next.events.dispatch(takenOver(copies, { reason: 'dead' }));
    next.clock.advance(100);
    for (const call of next.pod.calls.values()) next.pod.closer.close(call, 'bye');
    expect(next.cdrs).toMatchObject([
      {
        statusLine: '200 Connecting',
        calleeStatusLine: '200 Connecting',
        sentRequestUri,
        callerMedia: '192.168.1.5:4000',
        calleeMedia: '[2001:db8::9]:5000',
        codec: 'PCMA/8000',
      },
    ]);
  });
});
