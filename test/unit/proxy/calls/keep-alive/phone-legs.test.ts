import { beforeEach, describe, expect, test } from '@jest/globals';
import { reportDialogs } from '../../../../../src/proxy/admin/call-reports.ts';
import { readDialogFilter } from '../../../../../src/proxy/calls/dialog-filter.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import type { LegReport } from '../../../../../src/schema/reports/pod-report.ts';
import { buildResponse, H, type SipMessage } from '../../../../../src/sip/index.ts';
import {
  CONTACT,
  FROM_REGISTRAR,
  newPhonePod,
  PHONE,
  REGISTRAR,
  type PhonePod,
} from '../../routing/location/phone-pod.ts';
import { endpointsRequest, requestText } from '../../test-pod.ts';

const AT_B: Flow = { ...PHONE, via: 'b' };
const AT_C: Flow = { ...PHONE, via: 'c' };
const SDP =
  'v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=-\r\nc=IN IP4 192.0.2.1\r\nt=0 0\r\nm=audio 4000 RTP/AVP 8\r\n';

let pod: PhonePod;
let call: Call;
/** The leg of the phone. */
let leg: 0 | 1;

beforeEach(() => {
  pod = newPhonePod();
  pod.mesh.setAlive('b');
  pod.mesh.setAlive('c');
  pod.pod.timers.start();
});

function talk(phonesLeg: 0 | 1, from: Flow): void {
  [call] = pod.pod.calls.values();
  leg = phonesLeg;
  for (const each of call.record.legs) each.sdpSent = SDP;
  pod.receive(endpointsRequest(call, 0, 'ACK', 1), from);
  pod.clock.advance(1_100);
}

/** The phone calls through this pod, wherever it has registered. */
function phoneCalls(contact = CONTACT): void {
  const invite = requestText('INVITE', `sip:bob@${REGISTRAR}`)
    .replace('sip:a@b', 'sip:alice@example.com')
    .replace('sip:a@192.0.2.1', contact)
    .replace(';branch', ';rport;branch');
  pod.receive(invite, PHONE);
  pod.answer(pod.lastTo(REGISTRAR, 'INVITE'), 200);
  talk(0, PHONE);
}

function phoneIsCalled(path: string): void {
  pod.call(path);
  pod.answer(pod.emitted('INVITE')[0]?.request, 200);
  pod.mesh.sent.length = 0;
  talk(1, FROM_REGISTRAR);
}

function otherEndSends(method: string): void {
  pod.receive(endpointsRequest(call, leg === 0 ? 1 : 0, method, 200), FROM_REGISTRAR);
}

function podsThatSent(method: string): string[] {
  return [...new Set(pod.emitted(method).map((each) => each.pod))];
}

function answer(request: SipMessage | undefined): void {
  if (!request) throw new Error('no request');
  const headers = [[H.Contact, `<${CONTACT}>`]] as const;
  pod.receive(buildResponse(request, 200, { headers, ...(request.toTag === '' && { toTag: 'p' }) }), PHONE);
}

function reported(): LegReport | undefined {
  const filter = readDialogFilter(new URLSearchParams());
  return reportDialogs(pod.pod, filter, pod.runtime.wallMs()).dialogs[0]?.legs[leg];
}

function podDies(): void {
  pod.mesh.setAlive('b', false);
  pod.mesh.sent.length = 0;
  pod.clock.advance(2_000);
}

describe.each([
  ['makes', (): void => phoneCalls()],
  ['gets', phoneIsCalled],
])('a call that a phone over UDP %s at another pod than its own', (_direction, begin) => {
  beforeEach(() => {
    begin(pod.registered(AT_B));
  });

  test('reaches it through its own pod, wherever its requests arrive', () => {
    pod.receive(endpointsRequest(call, leg, 'INFO', 300), { ...PHONE, via: 'c' });
    otherEndSends('INFO');
    expect(podsThatSent('INFO')).toEqual(['b']);
  });

  test('follows it at once to the pod at which it has registered again', () => {
    pod.registered(AT_C);
    otherEndSends('INFO');
    expect(podsThatSent('INFO')).toEqual(['c']);
  });

  test('waits for it after the death of its pod, says so, and goes on when it has registered again', () => {
    podDies();
    expect(reported()).toMatchObject({ awaitedSeconds: expect.any(Number), rehomeResult: 'unreached' });
    pod.registered(AT_C);
    pod.clock.advance(1_200);
    answer(pod.emitted('INVITE')[0]?.request);
    expect(podsThatSent('ACK')).toEqual(['c']);
    expect(reported()).toMatchObject({ rehoming: false, rehomeResult: 'settled' });
    expect(reported()).not.toHaveProperty('awaitedSeconds');
  });

  test('goes on without a REGISTER if the phone answers another pod', () => {
    podDies();
    answer(pod.lastTo(PHONE.address, 'OPTIONS'));
    pod.clock.advance(1_200);
    expect(pod.sentTo(PHONE.address, `INVITE ${CONTACT}`)).toHaveLength(1);
  });

  test('gives it the BYE that it has missed, even if its binding had expired', () => {
    podDies();
    otherEndSends('BYE');
    pod.clock.advance(120_000);
    expect(pod.bindings()).toEqual([]);
    pod.registered(AT_C);
    pod.clock.advance(1_200);
    expect(podsThatSent('BYE')).toEqual(['c']);
  });

  test('does not follow another account to the same port', () => {
    podDies();
    pod.registered(AT_C, { account: 'mallory@example.com' });
    pod.clock.advance(2_000);
    expect(podsThatSent('INVITE')).toEqual([]);
  });
});

test('a phone whose NAT has another port for each pod is reached at the port of its registration', () => {
  pod.registered({ ...AT_B, port: 41_000 });
  phoneCalls();
  otherEndSends('INFO');
  expect(pod.emitted('INFO')).toMatchObject([{ pod: 'b', flow: { port: 41_000 } }]);
});

test('a phone that has restarted is reached through the pod of its last registration', () => {
  pod.registered(AT_C, { callId: 'y', contact: '<sip:alice-1@192.168.1.5:5062>' });
  pod.clock.advance(1_000);
  pod.registered(AT_B);
  phoneCalls();
  otherEndSends('INFO');
  expect(podsThatSent('INFO')).toEqual(['b']);
});

test('a phone is not taken for another one of its account behind the same NAT', () => {
  pod.registered({ ...AT_B, port: 41_000 }, { contact: '<sip:alice@192.168.1.6:5062>' });
  phoneCalls();
  otherEndSends('INFO');
  expect(pod.sent.at(-1)).toMatchObject({ flow: PHONE, text: expect.stringMatching(/^INFO/) });
});

test.each(['UDP', 'TCP'] as const)(
  'a call over %s goes on over the other flow of its phone (RFC 5626)',
  (transport) => {
    const flow = (regId: number): string =>
      `<${CONTACT}>;+sip.instance="<urn:uuid:1>";reg-id=${String(regId)}`;
    pod.registered({ ...AT_C, transport, port: 41_000 }, { contact: flow(2), callId: 'y' });
    phoneIsCalled(pod.registered({ ...AT_B, transport }, { contact: flow(1) }));
    podDies();
    otherEndSends('INFO');
    expect(pod.emitted('INFO')).toMatchObject([{ pod: 'c', flow: { port: 41_000 } }]);
  },
);

test('a call whose connection has ended with its pod goes on over the one by which the phone has registered', () => {
  pod.registered({ ...AT_C, transport: 'TCP', port: 41_000 });
  phoneCalls();
  Object.assign(call.record.legs[0], { transport: 'TCP', connectedTo: 'b' });
  podDies();
  otherEndSends('INFO');
  expect(pod.emitted('INFO')).toMatchObject([{ pod: 'c', flow: { port: 41_000 } }]);
});

test('a re-INVITE that a phone has not answered is followed by another as soon as it registers', () => {
  phoneCalls(`sip:alice@${PHONE.address}:${String(PHONE.port)}`);
  const owner = { pod: 'a', epoch: call.record.epoch, homeSince: 0, inSync: true, isStale: false };
  const ignore = (): void => undefined;
  const observer = { requestSent: ignore, leg: ignore, ended: ignore, settled: ignore };
  pod.pod.rehoming.begin(call, { ...owner, refresh: 0 }, observer);
  pod.clock.advance(9_000);
  pod.registered(AT_C);
  pod.clock.advance(1_200);
  expect(podsThatSent('INVITE')).toEqual(['c']);
});

test('the other pods are asked for the phone of a call, less and less often', () => {
  phoneCalls();
  pod.clock.advance(60_000);
  const asked = pod.mesh.sent.filter((each) => each.pod === 'b' && each.message.kind === 'findPhone');
  expect(asked[0]?.message).toMatchObject({ aor: 'alice@example.com', contact: CONTACT, flow: PHONE });
  expect(asked.length).toBeLessThan(10);
});
