import { describe, expect, test } from '@jest/globals';
import { buildLegRequest } from '../../../../src/dialog/messages/local-request.ts';
import { repeatAnswer } from '../../../../src/dialog/messages/local-response.ts';
import type { DialogRecord, LegIndex } from '../../../../src/dialog/record/record.ts';
import { replacementOf } from '../../../../src/dialog/record/either-leg.ts';
import { newInvitation, writeInvite } from '../../../../src/policy/replacement/invite.ts';
import { buildResponse, type HeaderLine, type SipMessage } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../../proxy/fakes.ts';
import { CALLER, endpointsRequest, message, requestText, TestPod } from '../../proxy/test-pod.ts';
import { TO_CALLEE } from '../call-flow.ts';

const TRUNK = { ...CALLER, listener: 'trunk', address: '10.0.0.9' };
const OUTSIDE = { ...TO_CALLEE, isUntrusted: true };
const FROM = '"Dana" <sip:+49307654321@b>';
const TELLING = /7654|Dana/;
const HEADERS: HeaderLine[] = [
  ['Contact', '<sip:0307654321@192.0.2.1;line=7654321>;cli="<tel:7654321>";audio'],
  ['P-Asserted-Identity', FROM],
  ['P-Preferred-Identity', '"Dana" <sip:desk@b>'],
  ['Referred-By', FROM],
  ['History-Info', '<sip:%2B49307654321@b>;index=1'],
  ['X-Caller', '(030)\r\n 7654-321'],
  ['X-Tenant', 'acme'],
];

function podWith(untrusted: string, rewrite = {}): TestPod {
  const listeners = [
    { name: 'public', bind: '203.0.113.1' },
    { name: 'trunk', bind: '10.0.0.1' },
  ].map((each) => ({ ...each, sources: ['0.0.0.0/0'], trusted: each.name !== untrusted }));
  const match = { methods: ['INVITE', 'MESSAGE', 'SUBSCRIBE', 'REGISTER'] };
  return new TestPod(
    proxyConfig({ listeners, routes: [{ from: 'public', to: 'pbx', via: 'trunk', match, rewrite }] }),
  );
}

function telling(text: string, ...more: string[]): string {
  return text.replace(/Contact: .*/, [...HEADERS.map((each) => each.join(': ')), ...more].join('\r\n'));
}

/** The last request that the pod has sent. */
function lastRequest(pod: TestPod): SipMessage {
  return message(pod.sent.findLast(({ text }) => !text.startsWith('SIP/'))?.text ?? '');
}

function begin(pod: TestPod, method: string, privacy: string, from = FROM): SipMessage {
  pod.receive(
    telling(requestText(method, 'sip:c@10.0.0.9'), privacy, 'Event: presence').replace('<sip:a@b>', from),
  );
  return lastRequest(pod);
}

function recordOf(pod: TestPod): DialogRecord {
  const [call] = pod.pod.calls.values();
  if (!call) throw new Error('there is no call');
  return call.record;
}

/** Both endpoints send an UPDATE. That of leg `hidden` shows its number each time, without Privacy. */
function talk(pod: TestPod, hidden: LegIndex): void {
  const record = recordOf(pod);
  pod.receive(endpointsRequest({ record }, 0, 'ACK', 1));
  for (const from of [0, 1] as const) {
    const update = endpointsRequest({ record }, from, 'UPDATE', 5 + from);
    pod.receive(from === hidden ? telling(update) : update, from === 0 ? CALLER : TRUNK);
    pod.receive(
      buildResponse(lastRequest(pod), 200, { headers: from === hidden ? [] : HEADERS }),
      from === 0 ? TRUNK : CALLER,
    );
    pod.clock.advance(100);
  }
}

function sentAt(pod: TestPod, listener: string): string {
  return pod.sent.flatMap(({ flow, text }) => (flow.listener === listener ? text : [])).join('');
}

/** What a new owner sends. */
function ownRequests(record: DialogRecord, to: LegIndex): string {
  return (['INVITE', 'BYE'] as const)
    .map((method) => buildLegRequest(record, to, { method, hop: OUTSIDE, cseq: 9 }))
    .join('');
}

describe.each(['INVITE', 'MESSAGE', 'SUBSCRIBE'])('%s to an untrusted listener', (method) => {
  test.each([
    ['Privacy: id', FROM],
    ['Privacy: user', FROM],
    ['Privacy: Header; critical', FROM],
    [`Remote-Party-ID: ${FROM};privacy=full`, FROM],
    ['Subject: only From', '<sip:anonymous@anonymous.invalid>'],
  ])('shows no number with %s', (privacy, from) => {
    const sent = begin(podWith('trunk'), method, privacy, from);
    expect(sent.text).not.toMatch(TELLING);
    expect(sent.from).toBe('"Anonymous" <sip:anonymous@anonymous.invalid>;tag=1');
    expect(sent.text).toMatch(/Contact: <sip:10\.0\.0\.1:5060(;rh=\w+)?>;audio\r\n.*X-Tenant: acme/s);
  });

  test('shows no number if a rule withholds it', () => {
    const pod = podWith('trunk', { setHeaders: [{ name: 'Privacy', value: 'id' }] });
    expect(begin(pod, method, 'Subject: x').text).not.toMatch(TELLING);
  });

  test.each([
    ['account', 'account@b'],
    ['49307654321', 'anonymous@anonymous.invalid'],
  ])('has, for a rule with the user %s, the From %s', (user, address) => {
    expect(begin(podWith('trunk', { from: { user } }), method, 'Privacy: id').from).toBe(
      `"Anonymous" <sip:${address}>;tag=1`,
    );
  });
});

test.each([
  ['trunk', 'INVITE', 'Privacy: none'],
  ['trunk', 'REGISTER', 'Privacy: id'],
  ['nothing', 'INVITE', 'Privacy: id'],
])('if %s is untrusted, %s with %s keeps its From', (untrusted, method, privacy) => {
  expect(begin(podWith(untrusted), method, privacy).from).toBe(`${FROM};tag=1`);
});

test('a caller stays hidden for the whole call, after a failover, and from a new server', () => {
  const pod = podWith('trunk');
  pod.answer(begin(pod, 'INVITE', 'Privacy: id'), 200);
  pod.clock.advance(100);
  talk(pod, 0);
  expect(sentAt(pod, 'trunk')).toMatch(/^UPDATE .*^SIP\/2.0 200/ms);
  expect(sentAt(pod, 'trunk')).not.toMatch(TELLING);
  expect(sentAt(pod, 'public')).not.toContain('anonymous');
  const record = structuredClone(recordOf(pod));
  expect(ownRequests(record, 1)).not.toMatch(TELLING);
  replacementOf(record, 1).keptHeaders = [{ name: 'X-Caller', value: '0307654321' }];
  const server = { ...record.legs[1], requestUri: 'sip:c@d' };
  const invitation = newInvitation(record, {
    leg: 1,
    server,
    cause: 'lost',
    offer: '',
    pod: 'b',
    nowMs: 0,
    hex: (digits) => 'a'.repeat(digits),
  });
  expect(writeInvite(invitation, OUTSIDE)?.text).not.toMatch(TELLING);
});

test('a callee who withholds its number while ringing stays hidden, also after a failover', () => {
  const pod = podWith('public');
  pod.receive(requestText('INVITE', 'sip:c@d').replace('Contact', 'Supported: from-change\r\nContact'));
  const invite = lastRequest(pod);
  pod.receive(buildResponse(invite, 180, { toTag: 'x', headers: [...HEADERS, ['Privacy', 'id']] }), TRUNK);
  pod.receive(buildResponse(invite, 200, { toTag: 'x', headers: HEADERS }), TRUNK);
  pod.clock.advance(100);
  const record = structuredClone(recordOf(pod));
  expect(record.open.map((open) => repeatAnswer(record, open, OUTSIDE))[0]).not.toMatch(TELLING);
  talk(pod, 1);
  pod.receive(
    endpointsRequest({ record }, 1, 'INVITE', 9).replace('From: <sip:c@d>', `From: ${FROM}`),
    TRUNK,
  );
  expect(sentAt(pod, 'public')).toMatch(/^UPDATE .*^INVITE /ms);
  expect(sentAt(pod, 'public') + ownRequests(record, 0)).not.toMatch(TELLING);
});

test('the response to a MESSAGE shows no withheld number', () => {
  const pod = podWith('public');
  pod.receive(requestText('MESSAGE', 'sip:c@d'));
  pod.receive(buildResponse(lastRequest(pod), 200, { headers: [...HEADERS, ['Privacy', 'id']] }), TRUNK);
  expect(pod.finalStatuses).toEqual(['200']);
  expect(sentAt(pod, 'public')).not.toMatch(TELLING);
});
