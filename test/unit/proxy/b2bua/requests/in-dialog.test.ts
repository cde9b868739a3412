import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { Resolver } from 'node:dns/promises';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { proxyConfig, EPOCH, copyOfRecord, SHARD, takenOver } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, TestPod } from '../../test-pod.ts';

let pod: TestPod;
let call: Call;

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
});

/** The start line of what the pod does with a request of the caller's. */
function send(method: string, cseq: number): string | undefined {
  const before = pod.sent.length;
  pod.receive(
    callersRequest(call, method, cseq).replace(`${method}${String(cseq)}`, `branch-${String(before)}`),
  );
  return pod.lines.slice(before).at(-1);
}

/** Status of each final response to the caller. */
function finals(): number[] {
  const responses = pod.sentTo(CALLER.address, 'SIP/2.0 ');
  return responses.map(({ status }) => status).filter((status) => status >= 200);
}

describe('a request with a lower CSeq than the last one', () => {
  test('is relayed once if it was merely overtaken on another way, unless it has an offer', () => {
    expect(send('INFO', 106)).toMatch(/^INFO sip:bob@192.0.2.20/);
    expect(send('INFO', 104)).toMatch(/^INFO sip:bob@192.0.2.20/);
    expect(send('INFO', 104)).toMatch(/^SIP\/2.0 500 /);
    expect(send('UPDATE', 105)).toMatch(/^SIP\/2.0 491 /);
    expect(send('INFO', 102)).toMatch(/^SIP\/2.0 500 /);
  });

  test('is relayed if it is the first one of its endpoint, which may begin with any number', () => {
    call.record.legs[0].remoteCSeq = 0;
    expect(send('INFO', 702)).toMatch(/^INFO /);
    expect(send('INFO', 701)).toMatch(/^INFO /);
    expect(send('INFO', 701)).toMatch(/^SIP\/2.0 500 /);
  });

  test('is relayed by a later owner, too, since the record has the numbers that were skipped', () => {
    send('INFO', 106);
    pod.pod.writer.adopt(call, decodeRecord(encodeRecord(call.record)));
    expect(send('INFO', 104)).toMatch(/^INFO /);
  });
});

describe('requests right after a takeover with an outdated copy', () => {
  beforeEach(() => {
    const record = pod.newRecord();
    pod.mesh.setStandbys(1);
    pod.events.dispatch(takenOver([copyOfRecord(record)], { reason: 'dead', inSync: false }));
    const taken = pod.pod.calls.get(record.id);
    if (!taken) throw new Error('the call was not taken over');
    call = taken;
  });

  function acknowledge(): void {
    pod.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence: pod.mesh.sequence, pod: 'b' });
  }

  test('are relayed in order as soon as a standby has a newer copy', () => {
    for (const cseq of [200, 201]) pod.receive(callersRequest(call, 'INFO', cseq));
    pod.receive(callersRequest(call, 'INFO', 200));
    expect(pod.sentTo(BOB, 'INFO')).toEqual([]);
    acknowledge();
    const branches = pod.sentTo(BOB, 'INFO').map(({ cseq }) => cseq);
    expect(branches).toEqual([branches[0], (branches[0] ?? 0) + 1]);
    expect(finals()).toEqual([]);
  });

  test('are forwarded if another pod owns the call by then', () => {
    pod.receive(callersRequest(call, 'INFO', 200));
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.pod.owners.lost(SHARD);
    const forwarded = pod.mesh.sent.filter(({ message: { kind } }) => kind === 'handle');
    expect(forwarded).toMatchObject([{ pod: 'b', message: { text: expect.stringMatching(/^INFO/) } }]);
  });

  test('do not wait if they are BYE', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    expect(pod.sentTo(BOB, 'BYE')).toHaveLength(1);
  });
});

describe('a request to a name with two addresses', () => {
  /** The last address that has got such a request. */
  function lastOf(method: string): string {
    return pod.sent.filter(({ text }) => text.startsWith(method)).at(-1)?.flow.address ?? '';
  }

  test('goes to the other address after 4 s of silence, and so do later requests (RFC 3263 §4.3)', async () => {
    const resolve = jest
      .spyOn(Resolver.prototype, 'resolve4')
      .mockResolvedValue(['198.51.100.1', '198.51.100.2']);
    call.record.legs[1].routeSet = ['<sip:carrier.example:5070;lr>'];
    pod.receive(callersRequest(call, 'INFO', 105));
    await new Promise(setImmediate);
    const first = lastOf('INFO');
    pod.clock.advance(4_050);
    const second = lastOf('INFO');
    expect([first, second].sort()).toEqual(['198.51.100.1', '198.51.100.2']);
    pod.answer(pod.sentTo(second, 'INFO')[0], 200);
    expect(finals()).toEqual([200]);
    pod.receive(callersRequest(call, 'BYE', 106));
    expect(lastOf('BYE')).toBe(second);
    resolve.mockRestore();
  });
});

describe('a re-INVITE that gets only provisional responses (Timer C)', () => {
  test('is cancelled after 190 s, and its sender gets 408', () => {
    pod.receive(callersRequest(call, 'INVITE', 200));
    pod.answer(pod.sentTo(BOB, 'INVITE')[0], 100);
    pod.clock.advance(189_000);
    expect(pod.sentTo(BOB, 'CANCEL')).toEqual([]);
    pod.clock.advance(2_000);
    expect(pod.sentTo(BOB, 'CANCEL')).toHaveLength(1);
    pod.clock.advance(33_000);
    expect(finals()).toEqual([408]);
    pod.clock.advance(70_000);
    expect(pod.pod.transactions.count).toBe(0);
  });
});

test.each([
  ['before', 0],
  ['after', 1],
])('a CANCEL %s the first provisional response keeps its Reason', (_when, ringing) => {
  const reason = 'Reason: Q.850;cause=16';
  pod.receive(callersRequest(call, 'INVITE', 200));
  const [invite] = pod.sentTo(BOB, 'INVITE');
  if (ringing) pod.answer(invite, 180);
  const cancel = callersRequest(call, 'CANCEL', 200).replace('CANCEL200', 'INVITE200');
  pod.receive(cancel.replace('Content-Length', `${reason}\r\nContent-Length`));
  if (!ringing) pod.answer(invite, 180);
  expect(pod.sentTo(BOB, 'CANCEL').map(({ text }) => text)).toEqual([expect.stringContaining(reason)]);
});

test('a re-INVITE that is cancelled while its next hop is looked up gets 487, and is not passed on', async () => {
  const resolve = jest.spyOn(Resolver.prototype, 'resolve4').mockResolvedValue([BOB]);
  call.record.legs[1].routeSet = ['<sip:carrier.example:5070;lr>'];
  const invite = callersRequest(call, 'INVITE', 200);
  pod.receive(invite);
  pod.receive(invite.replaceAll(/INVITE(?!200)/g, 'CANCEL'));
  await new Promise(setImmediate);
  resolve.mockRestore();
  expect([finals(), pod.sentTo(BOB, 'INVITE')]).toEqual([[200, 487], []]);
  expect(send('INVITE', 201)).toMatch(/^INVITE sip:bob/);
});

test.each(['INVITE', 'UPDATE'])(
  'of a flood of %ss, a call has ten open, and gets 491 for the others',
  (method) => {
    for (let cseq = 200; cseq < 300; cseq++) send(method, cseq);
    expect(pod.sentTo(BOB, method)).toHaveLength(10);
    expect(call.record.open).toHaveLength(10);
    expect(finals()).toEqual(Array(90).fill(491));
    expect(send('INFO', 300)).toMatch(/^INFO /);
  },
);

test('re-INVITEs whose ACK is lost leave room for further ones', () => {
  for (let cseq = 200; cseq < 220; cseq++) {
    expect(send('INVITE', cseq)).toMatch(/^INVITE /);
    pod.answer(pod.sentTo(BOB, 'INVITE').at(-1), 200);
  }
  expect(call.record.open.length).toBeLessThanOrEqual(10);
});

test('an endpoint behind NAT is sent requests where its own last one came from', () => {
  const source = { ...CALLER, address: '198.51.100.7', port: 40_000 };
  const request = callersRequest(call, 'INFO', 200).replace(';branch', ';rport;branch');
  pod.receive(request, source);
  pod.pod.legService.hangUp(call.record, 0);
  expect(pod.sent.at(-1)).toMatchObject({ flow: source, text: expect.stringMatching(/^BYE sip:alice@192/) });
});

describe('a BYE', () => {
  test('ends the call when the other endpoint answers it', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    expect(call.phase.name).toBe('ending');
    pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
    expect(call.phase.name).toBe('ended');
    expect(finals()).toEqual([200]);
  });

  test('that overtakes the 200 to a re-INVITE does not prevent the ACK of that 200 and its repeats', () => {
    pod.receive(callersRequest(call, 'INVITE', 200));
    const [invite] = pod.sentTo(BOB, 'INVITE');
    pod.answer(invite, 180);
    pod.receive(callersRequest(call, 'BYE', 201));
    pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
    expect(pod.sentTo(BOB, 'ACK')).toEqual([]);
    pod.answer(invite, 200);
    pod.answer(invite, 200);
    const acks = pod.sentTo(BOB, 'ACK');
    expect(acks.map(({ cseq }) => cseq)).toEqual([invite?.cseq, invite?.cseq]);
    expect(finals()).toEqual([200, 200]);
  });

  test('leaves the call up if it is challenged', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.answer(pod.sentTo(BOB, 'BYE')[0], 407);
    expect(call.phase.name).toBe('up');
  });

  test('ends the call though the other endpoint is silent', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.clock.advance(33_000);
    expect(call.phase.name).toBe('ended');
    expect(finals()).toEqual([200]);
  });
});

test('a malformed 200 to a re-INVITE ends the call on both sides', () => {
  pod.receive(callersRequest(call, 'INVITE', 200));
  const [invite] = pod.sentTo(BOB, 'INVITE');
  if (!invite) throw new Error('no INVITE');
  const malformed = buildResponse(invite, 200).replace('Content-Length: 0', 'Content-Length: 9');
  for (let times = 0; times < 2; times++) pod.receive(malformed, { ...CALLER, listener: 'trunk' });
  expect(finals()).toEqual([502]);
  expect(pod.sentTo(BOB, 'ACK')).toHaveLength(2);
  const byes = [BOB, CALLER.address].map((address) => pod.sentTo(address, 'BYE'));
  expect(byes.map(([bye, ...more]) => [bye?.get(H.Reason), more.length])).toEqual([
    ['SIP;cause=502;text="Malformed answer"', 0],
    ['SIP;cause=502;text="Malformed answer"', 0],
  ]);
  expect(call.phase.name).toBe('ended');
});

describe('a 500 to a pod without the lease (protocol §4)', () => {
  test('becomes a 491 for the sender of an INVITE', () => {
    pod.mesh.hasLease = false;
    pod.receive(callersRequest(call, 'INVITE', 200));
    pod.answer(pod.sentTo(BOB, 'INVITE')[0], 500);
    expect([finals(), call.phase.name]).toEqual([[491], 'up']);
  });

  test.each(['INFO', 'BYE'])(
    'has the %s wait for the lease, since the new owner may have to relay it',
    (method) => {
      pod.mesh.hasLease = false;
      pod.receive(callersRequest(call, method, 200));
      pod.answer(pod.sentTo(BOB, method)[0], 500);
      pod.clock.advance(5000);
      expect(finals()).toEqual([]);
      expect(pod.sentTo(BOB, method)).toHaveLength(1);
      pod.mesh.hasLease = true;
      pod.clock.advance(200);
      pod.answer(pod.sentTo(BOB, method)[1], 200);
      expect(finals()).toEqual([200]);
    },
  );
});

describe('a 500 to a pod with the lease', () => {
  test.each([
    ['INFO', [], 2],
    ['NOTIFY', [500], 1],
    ['UPDATE', [491], 1],
  ])('to an %s that a later request has overtaken gives its sender %j', (method, statuses, sendings) => {
    pod.receive(callersRequest(call, method, 200));
    pod.receive(callersRequest(call, 'OPTIONS', 201));
    pod.answer(pod.sentTo(BOB, method)[0], 500);
    expect([finals(), pod.sentTo(BOB, method).length]).toEqual([statuses, sendings]);
  });

  test('reaches the sender if nothing has overtaken the request', () => {
    call.record.epoch = EPOCH;
    pod.receive(callersRequest(call, 'INFO', 200));
    pod.answer(pod.sentTo(BOB, 'INFO')[0], 500);
    expect(finals()).toEqual([500]);
  });
});

test('an exchange that ends after a handover gives the call to the new owner', () => {
  pod.receive(callersRequest(call, 'INVITE', 200));
  pod.mesh.lose(SHARD, 'b');
  pod.pod.owners.lost(SHARD);
  expect(call.phase.name).toBe('finishing');
  pod.answer(pod.sentTo(BOB, 'INVITE')[0], 486);
  expect(call.phase.name).toBe('relayed');
  expect(pod.mesh.sent).toMatchObject([{ pod: 'b', message: { kind: 'adopt' } }]);
});

test.each(['INFO', 'NOTIFY'])('%s waits until a standby has its CSeq, and is not overtaken', (method) => {
  pod = new TestPod(proxyConfig({ replication: {} }));
  pod.mesh.setStandbys(1);
  call = pod.addCall();
  pod.receive(callersRequest(call, method, 200));
  expect(pod.sentTo(BOB, method)).toEqual([]);
  expect(pod.pod.writer.prepareCSeq(call, 1)).toBe(false);
  pod.events.dispatch({ kind: 'acknowledged', shard: SHARD, sequence: pod.mesh.sequence, pod: 'b' });
  expect(pod.sentTo(BOB, method)).toHaveLength(1);
});

test('a request from TCP that another pod forwards twice is carried out once', () => {
  const owner = new TestPod();
  const text = callersRequest(owner.addCall(), 'INFO', 200);
  const flow = { ...CALLER, transport: 'TCP', via: 'b' } as const;
  owner.pod.dispatcher.receiveForwarded('b', text, flow);
  owner.answer(owner.sentTo(BOB, 'INFO')[0], 200);
  owner.clock.advance(100);
  owner.pod.dispatcher.receiveForwarded('b', text, flow);
  expect(owner.sentTo(BOB, 'INFO')).toHaveLength(1);
});
