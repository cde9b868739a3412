import { beforeEach, describe, expect, test } from '@jest/globals';
import type { LegIndex } from '../../../../src/dialog/record/record.ts';
import { buildResponse, sdpOf, type SipMessage } from '../../../../src/sip/index.ts';
import { copyOfRecord, EPOCH, proxyConfig, takenOver } from '../fakes.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';
import { FakeRelay, relayed } from './fake-relay.ts';

const PBX = '10.0.0.9';
const FLOWS = [CALLER, { ...CALLER, listener: 'trunk', address: PBX }] as const;

let pod: TestPod;
let relay: FakeRelay;
let cseq: number;

const AUDIO = 'm=audio 1000 RTP/AVP 0';
const T38 = 'm=audio 0 RTP/AVP 0\r\nm=image 1002 udptl t38';

const [ALICE, BOB] = [sdp('alice'), sdp('bob')];
const RACK = { headers: 'RAck: 1 1 INVITE\r\n' };

/** The session description of `who`. */
function sdp(who: string, media = AUDIO): string {
  return `v=0\r\no=- 1 1 IN IP4 ${who}\r\ns=-\r\nc=IN IP4 ${who}\r\nt=0 0\r\n${media}\r\n`;
}

function withBody(text: string, body: string, headers = ''): string {
  const type = body === '' ? '' : 'Content-Type: application/sdp\r\n';
  const head = text.slice(0, text.indexOf('Content-Length'));
  return `${head}${headers}${type}Content-Length: ${body.length}\r\n\r\n${body}`;
}

/** The endpoint of a leg sends something; the relay does its part. */
function send(leg: LegIndex, text: string): void {
  pod.receive(text, FLOWS[leg]);
  relay.serve(pod.relayed);
}

/** An endpoint sends a request in the call. Returns what the other endpoint gets. */
function request(
  leg: LegIndex,
  method: string,
  body = '',
  options: { branch?: string; cseq?: number; headers?: string } = {},
): SipMessage {
  const [call] = pod.pod.calls.values();
  const { legs, id } = call?.record ?? { legs: [], id: '' };
  const { callId, local, localTag, remote, remoteTag } = legs[leg] ?? {};
  const number = options.cseq ?? ++cseq;
  const text =
    `${method} sip:x@203.0.113.1:5060;rh=${id}${leg === 0 ? 'b' : 'a'} SIP/2.0\r\n` +
    `Via: SIP/2.0/UDP ${FLOWS[leg].address};branch=z9hG4bK${options.branch ?? `${method}${number}`}\r\nMax-Forwards: 70\r\n` +
    `From: ${remote};tag=${remoteTag}\r\nTo: ${local};tag=${localTag}\r\nCall-ID: ${callId}\r\n` +
    `CSeq: ${number} ${method}\r\nContact: <sip:x@${FLOWS[leg].address}>\r\nContent-Length: 0\r\n\r\n`;
  send(leg, withBody(text, body, options.headers));
  return last(leg === 0 ? 1 : 0, method);
}

/** The endpoint that got a request answers it. */
function respond(to: SipMessage, status: number, body = '', toTag = 'far'): void {
  const leg = to.text.includes('Via: SIP/2.0/UDP 10.0.0.1') ? 1 : 0;
  const headers: [string, string][] = [['Contact', `<sip:x@${FLOWS[leg].address}>`]];
  if (status === 183) headers.push(['Require', '100rel'], ['RSeq', '1']);
  const text = buildResponse(to, status, { headers, ...(to.toTag === '' && { toTag }) });
  send(leg, withBody(text, body));
}

function pass(ms: number): void {
  for (let left = ms; left > 0; left -= 100) {
    pod.clock.advance(100);
    relay.serve(pod.relayed);
  }
}

/** The last message to an endpoint that starts like this. */
function last(leg: LegIndex, start: string): SipMessage {
  const message = pod.sentTo(FLOWS[leg].address, start).at(-1);
  if (!message) throw new Error(`no ${start} to ${leg}`);
  return message;
}

/** Each description continues the last one, whoever it is from. */
function withoutOrigin(description: string): string {
  return description.replace(/^o=.*/m, '');
}

/** What each endpoint was told last about the media of the other one. */
function shown(): string[] {
  return FLOWS.map(({ address }) => {
    const described = pod.sentTo(address).findLast((message) => sdpOf(message) !== '');
    return described ? withoutOrigin(sdpOf(described)) : '';
  });
}

/** What the relay and both endpoints know. */
function session(): object {
  const { known, offerer, strayAnswers } = relay;
  return { known, offerer, strayAnswers, shown: shown() };
}

/** What they know if they agree on these descriptions. */
function agreed(caller: string, callee: string): object {
  const known = { caller, callee };
  return {
    known,
    offerer: undefined,
    strayAnswers: 0,
    shown: [callee, caller].map((each) => withoutOrigin(relayed(each))),
  };
}

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

/** A call comes in. Returns the INVITE that the PBX gets. */
function invite(body: string): SipMessage {
  send(0, withBody(INVITE, body));
  return last(1, 'INVITE');
}

function setUp(): void {
  respond(invite(sdp('alice')), 200, sdp('bob'));
  request(0, 'ACK', '', { cseq: 1 });
}

async function startPod(rehoming = {}, media: object = { media: 'relays' }): Promise<void> {
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} },
  ];
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk', ...media }];
  pod = new TestPod(proxyConfig({ rehoming, routes, targets }));
  await pod.pod.start();
  pod.relayed.length = 0;
  // At 0, a call would count as unanswered.
  pod.clock.advance(100);
}

/** The pod dies, and another one takes its calls over. */
async function takeOver(rehoming = {}): Promise<void> {
  const copies = [...pod.pod.calls.values()].map(({ record }) => {
    for (const leg of record.legs) leg.home = { pod: 'b', epoch: EPOCH - 1 };
    return copyOfRecord(record);
  });
  await startPod(rehoming);
  pod.events.dispatch(takenOver(copies, { reason: 'dead' }));
  relay.serve(pod.relayed);
}

beforeEach(async () => {
  relay = new FakeRelay();
  cseq = 1;
  await startPod();
});

describe('a session description that is neither offer nor answer leaves the media as it is', () => {
  const CAPABILITIES = sdp('bob', 'm=audio 0 RTP/AVP 0 8');
  const UNCHANGED = {
    known: { caller: sdp('alice'), callee: sdp('bob') },
    offerer: undefined,
    strayAnswers: 0,
  };

  test.each(['OPTIONS', 'INFO', 'MESSAGE'])('in %s and its 200, which pass unchanged', (method) => {
    setUp();
    const sent = request(0, method, CAPABILITIES);
    respond(sent, 200, CAPABILITIES);
    expect([sdpOf(sent), sdpOf(last(0, 'SIP/2.0 200'))]).toEqual([CAPABILITIES, CAPABILITIES]);
    expect(relay).toMatchObject(UNCHANGED);
  });

  test.each(['INVITE', 'UPDATE'])('in a 488 to an %s', (method) => {
    setUp();
    respond(request(0, method, sdp('alice', T38)), 488, CAPABILITIES);
    expect(sdpOf(last(0, 'SIP/2.0 488'))).toBe(CAPABILITIES);
    expect(relay).toMatchObject(UNCHANGED);
  });

  test('in a 200 to an UPDATE without an offer', () => {
    setUp();
    respond(request(0, 'UPDATE'), 200, CAPABILITIES);
    expect(session()).toEqual(agreed(sdp('alice'), sdp('bob')));
  });

  test('in a 200 to a PRACK without an offer', () => {
    respond(invite(sdp('alice')), 183, sdp('bob'));
    respond(request(0, 'PRACK', '', { headers: 'RAck: 1 1 INVITE\r\n' }), 200, CAPABILITIES);
    expect(session()).toEqual(agreed(sdp('alice'), sdp('bob')));
  });

  test('in a 200 that repeats the first answer after an UPDATE', () => {
    const invited = invite(ALICE);
    const moved = sdp('bob-2').replace('1 1', '1 2');
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', '', RACK), 200);
    respond(request(1, 'UPDATE', moved), 200, ALICE);
    respond(invited, 200, BOB);
    expect(session()).toEqual(agreed(ALICE, moved));
  });

  test('in a 200 that repeats the answer while an UPDATE is unanswered', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', '', RACK), 200);
    const update = request(1, 'UPDATE', sdp('bob-2'));
    respond(invited, 200, BOB);
    respond(update, 200, ALICE);
    expect(session()).toEqual(agreed(ALICE, sdp('bob-2')));
  });

  test('in the ACK of an INVITE that had the offer', () => {
    respond(invite(sdp('alice')), 200, sdp('bob'));
    request(0, 'ACK', sdp('alice', 'm=audio 0 RTP/AVP 0'), { cseq: 1 });
    expect(session()).toEqual(agreed(sdp('alice'), sdp('bob')));
  });
});

describe('the media relay and both endpoints agree on the session', () => {
  test('after an answer in a reliable provisional response', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', '', RACK), 200);
    respond(invited, 200);
    request(0, 'ACK', '', { cseq: 1 });
    expect(session()).toEqual(agreed(ALICE, BOB));
  });

  test('after an offer in the 200, answered in the ACK', () => {
    respond(invite(''), 200, BOB);
    request(0, 'ACK', ALICE, { cseq: 1 });
    expect(session()).toEqual(agreed(ALICE, BOB));
  });

  test('after an offer in a reliable provisional response, answered in the PRACK', () => {
    const invited = invite('');
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', ALICE, RACK), 200);
    respond(invited, 200);
    request(0, 'ACK', '', { cseq: 1 });
    expect(session()).toEqual(agreed(ALICE, BOB));
  });

  test('after a second offer in the PRACK', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', sdp('alice-2'), RACK), 200, sdp('bob-2'));
    respond(invited, 200);
    expect(session()).toEqual(agreed(sdp('alice-2'), sdp('bob-2')));
  });

  test('after an UPDATE of either endpoint in a ringing call', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB);
    respond(request(0, 'PRACK', '', RACK), 200);
    respond(request(0, 'UPDATE', sdp('alice-2')), 200, sdp('bob-2'));
    expect(session()).toEqual(agreed(sdp('alice-2'), sdp('bob-2')));
    respond(request(1, 'UPDATE', sdp('bob-3')), 200, sdp('alice-3'));
    respond(invited, 200);
    expect(session()).toEqual(agreed(sdp('alice-3'), sdp('bob-3')));
  });

  test.each(['INVITE', 'UPDATE'])('after an %s of either endpoint in an answered call', (method) => {
    setUp();
    respond(request(0, method, sdp('alice-2')), 200, BOB);
    if (method === 'INVITE') request(0, 'ACK', '', { cseq });
    expect(session()).toEqual(agreed(sdp('alice-2'), BOB));
    respond(request(1, method, sdp('bob-2')), 200, sdp('alice-3'));
    if (method === 'INVITE') request(1, 'ACK', '', { cseq });
    expect(session()).toEqual(agreed(sdp('alice-3'), sdp('bob-2')));
  });

  test('as soon as their descriptions have a stream', () => {
    const [alone = '', silent = ''] = [ALICE, BOB].map((each) => each.replace(/^m=.*\r\n/m, ''));
    respond(invite(alone), 200, silent);
    expect(session()).toMatchObject({
      known: { caller: '', callee: '' },
      shown: [silent, alone].map(withoutOrigin),
    });
    request(0, 'ACK', '', { cseq: 1 });
    respond(request(0, 'INVITE', ALICE), 200, BOB);
    request(0, 'ACK', '', { cseq });
    expect(session()).toEqual(agreed(ALICE, BOB));
  });

  test('after a re-INVITE without an offer', () => {
    setUp();
    respond(request(0, 'INVITE'), 200, sdp('bob-2'));
    request(0, 'ACK', sdp('alice-2'), { cseq });
    expect(session()).toEqual(agreed(sdp('alice-2'), sdp('bob-2')));
  });

  test('after hold, resumption and a change to T.38', () => {
    setUp();
    for (const media of [`${AUDIO}\r\na=sendonly`, AUDIO, T38]) {
      respond(request(1, 'INVITE', sdp('bob', media)), 200, sdp('alice', media));
      request(1, 'ACK', '', { cseq });
      expect(session()).toEqual(agreed(sdp('alice', media), sdp('bob', media)));
    }
  });

  test.each(['INVITE', 'UPDATE'])('after an %s that was refused: on the old one', (method) => {
    setUp();
    respond(request(0, method, sdp('alice-2')), 488);
    expect(relay).toMatchObject({ known: { caller: ALICE, callee: BOB }, offerer: undefined });
    respond(request(1, method, sdp('bob-2')), 488);
    expect(relay).toMatchObject({ known: { caller: ALICE, callee: BOB }, offerer: undefined });
  });

  test('after a re-INVITE during which a request of the other endpoint with the same CSeq was refused', () => {
    setUp();
    const invited = request(0, 'INVITE', sdp('alice-2'));
    respond(request(1, 'INFO', '', { cseq }), 415);
    respond(invited, 200, BOB);
    expect(session()).toEqual(agreed(sdp('alice-2'), BOB));
  });

  test('after a re-INVITE that was cancelled: on the old one', () => {
    setUp();
    const invited = request(0, 'INVITE', sdp('alice-2'));
    respond(invited, 180);
    const branch = `INVITE${cseq}`;
    request(0, 'CANCEL', '', { cseq, branch });
    respond(invited, 487);
    expect(relay).toMatchObject({ known: { caller: ALICE, callee: BOB }, offerer: undefined });
  });

  test('after the answer of one branch of a fork', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB, 'one');
    respond(invited, 183, sdp('carol'), 'two');
    expect(shown()[0]).toBe(withoutOrigin(relayed(sdp('carol'))));
    respond(invited, 200, '', 'one');
    expect(relay.known).toEqual({ caller: ALICE, callee: BOB });
    expect(relay.strayAnswers).toBe(0);
  });

  test('after branches of a fork that play the same announcement', () => {
    const invited = invite(ALICE);
    respond(invited, 183, BOB, 'one');
    respond(invited, 183, BOB, 'two');
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 183').map(sdpOf)).toEqual([relayed(BOB), relayed(BOB)]);
  });

  test('after the death of a pod that had passed on an offer: on the old one, until an endpoint changes it', async () => {
    setUp();
    request(0, 'INVITE', sdp('alice-2'));
    await takeOver();
    expect(relay).toMatchObject({ known: { caller: ALICE, callee: BOB }, offerer: undefined });
    pass(1_000);
    respond(last(1, 'INVITE'), 200, sdp('bob-2'));
    pass(1_000);
    respond(last(0, 'INVITE'), 200, ALICE);
    expect(relay).toMatchObject({ known: { caller: ALICE, callee: sdp('bob-2') }, strayAnswers: 0 });
  });

  test.each([{ media: 'relays' }, {}])(
    'after they were described again with body Inbound, if the route had %j at the start of the call',
    async (media) => {
      await startPod({}, media);
      setUp();
      relay = new FakeRelay();
      await takeOver({ body: 'Inbound' });
      pass(1_000);
      respond(last(0, 'INVITE'), 200, ALICE);
      respond(last(1, 'INVITE'), 200, BOB);
      pass(5_000);
      expect(session()).toEqual(agreed(ALICE, BOB));
      expect(FLOWS.map(({ address }) => pod.sentTo(address, 'INVITE'))).toEqual([
        [expect.anything()],
        [expect.anything()],
      ]);
    },
  );

  test('after a relay that was silent for a moment has described them again', async () => {
    setUp();
    await takeOver({ body: 'Inbound' });
    pod.clock.advance(600);
    expect(pod.relayed.map(({ command }) => command.command)).not.toContain('offer');
    pass(1_000);
    respond(last(0, 'INVITE'), 200, ALICE);
    respond(last(1, 'INVITE'), 200, BOB);
    expect(session()).toEqual(agreed(ALICE, BOB));
  });

  test('after both endpoints were asked for an offer', async () => {
    setUp();
    await takeOver({ body: 'None' });
    pass(1_000);
    expect([0, 1].map((leg) => sdpOf(last(leg as LegIndex, 'INVITE')))).toEqual(['', '']);
    respond(last(0, 'INVITE'), 200, sdp('alice-2'));
    respond(last(1, 'INVITE'), 200, sdp('bob-2'));
    pass(1_000);
    expect(session()).toEqual(agreed(sdp('alice-2'), sdp('bob-2')));
  });
});
