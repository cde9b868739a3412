import { beforeEach, describe, expect, test } from '@jest/globals';
import type { TakenOver } from '../../../../../src/mesh/protocol/index.ts';
import { decodeRingingCall, encodeRingingCall } from '../../../../../src/proxy/calls/ringing/ringing-call.ts';
import { encodePodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { buildResponse, type SipMessage } from '../../../../../src/sip/index.ts';
import { ANSWER, OFFER } from '../../../dialog/sample-record.ts';
import { proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

const OWN_URI = 'sip:c@203.0.113.1';
const INVITE = requestText('INVITE', OWN_URI);
const WITH_OFFER = INVITE.replace(
  'Content-Length: 0\r\n\r\n',
  `Content-Type: application/sdp\r\nContent-Length: ${OFFER.length}\r\n\r\n${OFFER}`,
);
const PBX = '10.0.0.9';
const COPIED_MS = 550;

/** The pod that dies, and the next owner of its shard. */
let dead: TestPod;
let next: TestPod;

beforeEach(() => {
  dead = new TestPod();
  next = new TestPod();
});

function ring(invite: string = INVITE, flow = CALLER): void {
  dead.receive(invite, flow);
  dead.answer(dead.sentTo(PBX, 'INVITE').at(-1), 180, 'ringing');
  dead.clock.advance(COPIED_MS);
}

/** The next owner gets the copies that the dead pod has made. */
function takeOver(reason: TakenOver['reason'] = 'dead'): void {
  const keys = new Set(dead.mesh.records.flatMap((entry) => entry.split('put ')[1] ?? []));
  const records = [...keys].map((id) => {
    const call = decodeRingingCall(dead.pod.records.read(SHARD, id) ?? new Uint8Array());
    if (!call) throw new Error('no copy of a ringing call');
    // Both pods of the test have one name.
    call.record.legs[0].home.pod = 'b';
    return { shard: SHARD, id, epoch: 1, version: 1, bytes: encodeRingingCall(call) };
  });
  next.events.dispatch(takenOver(records, { reason }));
  next.clock.advance(10);
  next.grantClaims();
}

/** What the next owner has sent to the callee, without the re-INVITE. */
function toCallee(start: string): SipMessage[] {
  return next.sentTo(PBX, start).filter(({ method, toTag }) => method !== 'INVITE' || toTag === '');
}

function callee(start: string): SipMessage | undefined {
  return toCallee(start)[0];
}

/** The re-INVITE that shows whether the callee has picked up. */
function question(): SipMessage | undefined {
  next.clock.advance(10);
  return next.sentTo(PBX, 'INVITE').findLast(({ toTag }) => toTag !== '');
}

/** The callee accepts the CANCEL, and so does not know the dialog that the re-INVITE is for. */
function cancelled(): void {
  next.answer(callee('CANCEL'), 200, 'ringing');
  next.answer(question(), 481);
}

function pickedUp(): void {
  const headers = [['Contact', '<sip:c@10.0.0.9>']];
  next.receive(buildResponse(question(), 200, { headers, body: { type: 'application/sdp', text: ANSWER } }), {
    ...CALLER,
    listener: 'trunk',
  });
  next.grantClaims();
}

/** Status of each response that the next owner sent to the caller. */
function statuses(): number[] {
  return next.sentTo(CALLER.address, 'SIP/2.0 ').map(({ status }) => status);
}

describe('a call that rang when its pod died', () => {
  test('rings again from the next owner, and caller and callee talk', async () => {
    ring();
    takeOver();
    const [former] = dead.sentTo(PBX, 'INVITE');
    expect(callee('CANCEL')?.branch).toBe(former?.branch);
    expect(callee('INVITE')).toBeUndefined();
    cancelled();
    next.answer(callee('INVITE'), 180);
    next.answer(callee('INVITE'), 200);
    expect(statuses()).toEqual([100, 180, 200]);
    const [answer] = next.sentTo(CALLER.address, 'SIP/2.0 200');
    expect([answer?.branch, answer?.callId]).toEqual(['z9hG4bKINVITE', 'x']);
    expect(answer?.contact?.uri).toContain('203.0.113.1');
    expect(await next.metric('rehome_ringing_calls_resumed_total')).toBe(1);
  });

  test('does not go back to that pod if it has restarted before it counted as dead', () => {
    next.mesh.setAlive('b');
    next.mesh.bootOf = () => 'restarted';
    next.pod.forwarded.add('b', { request: message(INVITE), flow: CALLER }, next.runtime.monotonicMs(), {
      stream: next.mesh.streamTo(),
      frame: 1,
    });
    ring();
    takeOver();
    cancelled();
    expect(callee('INVITE')).toBeDefined();
  });

  test('is not refused by a limit on new calls', () => {
    next = new TestPod(proxyConfig({ routes: [{ from: 'public', to: 'pbx', via: 'trunk', maxCalls: 1 }] }));
    // Both pods of the test draw the same ids.
    next.runtime.random.hex(8);
    next.receive(requestText('INVITE', OWN_URI, { branch: 'other' }).replace('Call-ID: x', 'Call-ID: other'));
    ring();
    takeOver();
    cancelled();
    expect([statuses(), next.pod.calls.size]).toEqual([[100, 100], 2]);
  });

  test('has another Call-ID and From tag for the callee, who would take a second INVITE for a loop', () => {
    ring();
    takeOver();
    cancelled();
    const [former] = dead.sentTo(PBX, 'INVITE');
    const again = callee('INVITE');
    expect(again?.callId).not.toBe(former?.callId);
    expect(again?.fromTag).not.toBe(former?.fromTag);
    expect(again?.from).toContain('<sip:a@b>');
  });

  test('shows the callee no address of a pod that died before the next owner started', () => {
    const first = '203.0.113.7';
    const announce = (to: TestPod, addresses: string[]): void => {
      const bytes = encodePodMessage({ kind: 'addresses', addresses, others: [] });
      to.events.dispatch({ kind: 'payload', from: 'c', bytes });
    };
    announce(dead, [`${first}:5060`]);
    ring(requestText('INVITE', `sip:c@${first}`), { ...CALLER, via: 'c' });
    // That pod has died, and started again at another address.
    announce(dead, ['203.0.113.8:5060']);
    dead.mesh.setAlive('b');
    dead.events.dispatch({ kind: 'standbys', shard: SHARD, inSync: 1 });
    for (const { message } of dead.mesh.sent)
      next.events.dispatch({ kind: 'payload', from: 'a', bytes: encodePodMessage(message) });
    takeOver();
    cancelled();
    expect(callee('INVITE')?.requestUri).toBe(`sip:c@${PBX}:5060`);
  });

  test('is no loop if its caller sends the INVITE again: the new one gets no 482, and rings the callee', () => {
    ring();
    takeOver();
    cancelled();
    next.receive(INVITE.replace('z9hG4bK', 'z9hG4bKagain'));
    expect(statuses()).not.toContain(482);
    expect(toCallee('INVITE')).toHaveLength(2);
  });

  test('gets the new challenge of a PBX that takes each answer to one only once, such as FreeSWITCH', () => {
    const credentials = 'Proxy-Authorization: Digest username="a", nonce="1", nc=00000001\r\n';
    ring(INVITE.replace('Content-Length', `${credentials}$&`));
    takeOver();
    cancelled();
    next.answer(callee('INVITE'), 407);
    expect(statuses()).toEqual([100, 407]);
    const again = INVITE.replace('z9hG4bK', 'z9hG4bKagain').replace('1 INVITE', '2 INVITE');
    next.receive(again.replace('Content-Length', `${credentials.replace('"1"', '"2"')}$&`));
    const nonces = toCallee('INVITE').map(({ text }) => /nonce="(\d)"/.exec(text)?.[1]);
    expect(nonces).toEqual(['1', '2']);
  });

  test('rings again after 4 s if nobody answers the CANCEL and the BYE', () => {
    ring();
    takeOver();
    next.clock.advance(3_900);
    expect(callee('INVITE')).toBeUndefined();
    next.clock.advance(200);
    expect(next.sentTo(PBX, 'INVITE')).toHaveLength(1);
    next.clock.advance(60_000);
    expect(next.sentTo(PBX, 'INVITE')).toHaveLength(1);
  });

  test('is connected to a callee who picked up just then, and nobody is rung again', () => {
    ring(WITH_OFFER);
    takeOver();
    next.answer(callee('CANCEL'), 481);
    expect([question()?.toTag, question()?.body, callee('ACK')?.cseq]).toEqual(['ringing', OFFER, 1]);
    pickedUp();
    expect(next.sentTo(CALLER.address, 'SIP/2.0 200')).toMatchObject([
      { branch: 'z9hG4bKINVITE', body: ANSWER },
    ]);
    expect([callee('INVITE'), callee('BYE'), next.cdrs]).toEqual([undefined, undefined, []]);
  });

  test('has a CDR that begins with its first INVITE, and names both pods', () => {
    ring();
    const [{ record }] = dead.pod.calls.values();
    next.clock.advance(5_000);
    takeOver();
    cancelled();
    next.answer(callee('INVITE'), 486);
    const start = new Date(record.createdMs).toISOString();
    expect(next.cdrs).toMatchObject([{ status: 486, start, pods: ['b', 'a'] }]);
  });

  test('asks the dialog that the response to the CANCEL names, if the copy has none', () => {
    dead.receive(WITH_OFFER);
    takeOver();
    next.answer(callee('CANCEL'), 200, 'picked-up');
    pickedUp();
    expect(next.sentTo(CALLER.address, 'SIP/2.0 200')).toMatchObject([{ toTag: 'picked-up' }]);
  });

  test('ends with 503 if a callee who has picked up refuses the re-INVITE', () => {
    ring(WITH_OFFER);
    takeOver();
    next.answer(callee('CANCEL'), 481);
    next.answer(question(), 488);
    next.answer(toCallee('CANCEL').at(-1), 481);
    expect([statuses(), callee('INVITE'), callee('BYE')?.toTag]).toEqual([[503], undefined, 'ringing']);
  });

  test('gets the refusal that its pod may not have sent', () => {
    ring();
    dead.answer(dead.sentTo(PBX, 'INVITE')[0], 486, 'ringing');
    takeOver();
    expect(next.sentTo(CALLER.address)).toMatchObject([
      { text: dead.sentTo(CALLER.address, 'SIP/2.0 486')[0].text },
    ]);
    expect([callee('INVITE'), next.cdrs]).toMatchObject([
      undefined,
      [{ cdr: dead.cdrs[0].cdr, status: 486 }],
    ]);
  });

  test('is not called again if its caller has cancelled it', () => {
    ring();
    dead.receive(requestText('CANCEL', OWN_URI, { branch: 'INVITE' }));
    takeOver();
    next.answer(callee('CANCEL'), 200, 'ringing');
    expect([statuses(), callee('INVITE')]).toEqual([[487], undefined]);
  });

  test.each([
    ['stays silent for 5 s', true],
    ['comes back', false],
  ])('goes on after a wait if its pod %s: %s', (_how, goesOn) => {
    ring();
    next.mesh.silent = ['b'];
    next.mesh.setAlive('b');
    next.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
    takeOver();
    next.clock.advance(4_500);
    expect([next.sent, next.mesh.records]).toEqual([[], []]);
    next.mesh.setAlive('b', !goesOn);
    next.clock.advance(100);
    if (!goesOn) next.pod.inbox.deliver('b', { kind: 'caughtUp', question: 1_000 });
    next.clock.advance(1_000);
    next.grantClaims();
    expect(callee('CANCEL') !== undefined).toBe(goesOn);
    if (goesOn) cancelled();
    expect(next.mesh.records).toContainEqual(expect.stringMatching(/^end ringing:/));
  });

  test('leaves no session at its media relay', async () => {
    const routes = [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }];
    const targets = [
      { name: 'pbx', addresses: [PBX] },
      { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} },
    ];
    dead = new TestPod(proxyConfig({ routes, targets }));
    await dead.pod.start();
    ring();
    takeOver();
    cancelled();
    expect(next.relayed).toMatchObject([{ relay: { address: '10.0.0.31' }, command: { command: 'delete' } }]);
  });

  test('can be cancelled by its caller at any pod', () => {
    ring();
    takeOver();
    cancelled();
    next.answer(callee('INVITE'), 180);
    next.receive(requestText('CANCEL', OWN_URI, { branch: 'INVITE' }));
    expect(next.sentTo(PBX, 'CANCEL')).toHaveLength(2);
  });

  test('ends with 503 if a caller over TCP cannot be reached, and the callee is not called again', async () => {
    ring(INVITE.replace('SIP/2.0/UDP', 'SIP/2.0/TCP'), { ...CALLER, transport: 'TCP' });
    takeOver();
    next.clock.advance(6_500);
    expect(statuses()).toEqual([503]);
    expect(callee('INVITE')).toBeUndefined();
    expect(await next.metric('rehome_calls_lost_total{reason="ringing"}')).toBe(1);
  });

  test('rings again for a caller over TCP whose connection is to another pod', () => {
    next.mesh.setAlive('c');
    ring(INVITE.replace('SIP/2.0/UDP', 'SIP/2.0/TCP'), { ...CALLER, transport: 'TCP', via: 'c' });
    takeOver();
    cancelled();
    expect(callee('INVITE')).toBeDefined();
  });

  test('is left alone if the record of the answered call has arrived, too', () => {
    ring();
    const [call] = dead.pod.calls.values();
    next.addCall({ id: call?.record.id ?? '' });
    takeOver();
    expect(callee('CANCEL')).toBeUndefined();
  });

  test('takes its turn among many, at the pace of re-homing', () => {
    for (let index = 0; index < 100; index++)
      ring(
        requestText('INVITE', OWN_URI, { branch: String(index) }).replace('Call-ID: ', `$&${String(index)}`),
      );
    const perPeer = { legsPerSecond: 100, maxInFlight: 200 };
    next.pod.live.replace({ ...next.pod.config, rehoming: { ...next.config.rehoming, perPeer } });
    takeOver();
    next.clock.advance(490);
    const sent = next.sentTo(PBX, 'CANCEL').length;
    expect(sent).toBeGreaterThan(40);
    expect(sent).toBeLessThan(60);
  });
});

test('an INVITE that went to a pod without a copy starts again with another Call-ID for the callee', () => {
  next.mesh.setAlive('b');
  next.mesh.lose(SHARD, 'b');
  next.receive(INVITE);
  expect(next.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'handle' } });
  next.mesh.own();
  next.pod.dispatcher.retryForwarded('b', false);
  expect(callee('INVITE')?.callId).toMatch(/^[0-9a-f]{32}$/);
});

test('a ringing call is finished by its former owner after a handover', () => {
  ring();
  takeOver('handover');
  next.clock.advance(1_000);
  expect(next.sent).toEqual([]);
  expect(next.mesh.records).toEqual([expect.stringMatching(/^end ringing:/)]);
});

test('a ringing call rings again from a pod that has claimed the shard of its dead owner as vacant', () => {
  ring();
  takeOver('vacant');
  cancelled();
  expect(callee('INVITE')).toBeDefined();
});

test('a ringing call is left to its pod if that comes back after its shard was claimed as vacant', () => {
  ring();
  next.mesh.silent = ['b'];
  next.mesh.setAlive('b');
  next.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
  takeOver('vacant');
  next.mesh.setAlive('b', true);
  next.clock.advance(100);
  next.pod.inbox.deliver('b', { kind: 'caughtUp', question: 1_000 });
  next.clock.advance(10_000);
  expect(next.sentTo(PBX, '')).toEqual([]);
  expect(next.mesh.records).toEqual([expect.stringMatching(/^end ringing:/)]);
});

test('a copy that arrives after the takeover is ignored, since its call is long over', () => {
  ring();
  const key = dead.mesh.records.find((entry) => entry.startsWith('put ringing:'))?.slice(4) ?? '';
  const bytes = dead.pod.records.read(SHARD, key) ?? new Uint8Array();
  next.events.dispatch(takenOver([], { reason: 'dead' }));
  const record = { key, epoch: 1, version: 1, bytes, isStale: false };
  next.events.dispatch({ kind: 'merged', shard: SHARD, key, ended: false, record });
  next.clock.advance(1_000);
  expect([next.sent, next.mesh.records]).toEqual([[], [`end ${key}`]]);
});
