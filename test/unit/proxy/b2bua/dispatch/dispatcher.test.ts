import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { ENTER } from '../../../../../src/proxy/base/edit-key.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { EPOCH, proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

const OWN_URI = 'sip:c@203.0.113.1';

/** Longer than between two attempts to locate a held request. */
const RETRIED_MS = 110;

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

function byeOf(token: string, branch = 'bye'): string {
  return requestText('BYE', `${OWN_URI};rh=${token}a`, { toTag: '2', branch });
}

describe('OPTIONS to the pod', () => {
  test('gets 503 once the callers of a cordoned pod have noticed, unless there is no other pod', () => {
    const { placement } = pod.pod;
    const ask = (branch: string): void => {
      pod.receive(requestText('OPTIONS', OWN_URI, { branch }));
    };
    placement.isCordoned = true;
    ask('at-once');
    pod.clock.advance(3_000);
    ask('alone');
    pod.mesh.setAlive('b');
    ask('later');
    placement.isCordoned = false;
    ask('uncordoned');
    expect(pod.finalStatuses).toEqual(['200', '200', '503', '200']);
    expect(pod.sent[2]?.text).toContain('Retry-After: 5');
  });
});

describe('a request with an unreadable line', () => {
  const options = requestText('OPTIONS', OWN_URI);

  const tooLong = `X-Long: ${'x'.repeat(17_000)}\r\nContact:`;

  test('gets 400', () => {
    pod.receive(options.replace('Contact:', tooLong));
    expect(pod.lines).toEqual(['SIP/2.0 400 Bad Request']);
    expect(pod.sentTo(CALLER.address)[0]?.callId).toBe('x');
  });

  test('gets no response if it is an ACK, or if nothing identifies it', () => {
    pod.receive(requestText('ACK', OWN_URI).replace('Contact:', tooLong));
    pod.receive('\n\n');
    expect(pod.lines).toEqual([]);
  });
});

describe('an INVITE', () => {
  test('starts a call, which ends if it is cancelled before any answer', () => {
    pod.receive(requestText('INVITE', OWN_URI));
    expect(pod.lines).toEqual(['SIP/2.0 100 Trying', 'INVITE sip:c@10.0.0.9:5060 SIP/2.0']);
    expect(pod.pod.calls.size).toBe(1);
    pod.receive(requestText('CANCEL', OWN_URI, { branch: 'INVITE' }));
    expect(pod.finalStatuses).toEqual(['200', '487']);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('is held until the pod with a shard can be reached, and gets 503 after 2 s and an unanswered claim', () => {
    const { held } = pod.pod;
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.mesh.isLinked = false;
    pod.receive(requestText('INVITE', OWN_URI));
    pod.clock.advance(RETRIED_MS);
    expect([held.size, pod.lines]).toEqual([1, []]);
    pod.mesh.isLinked = true;
    pod.clock.advance(RETRIED_MS);
    expect(held.size).toBe(0);
    const handed = pod.mesh.sent.filter(({ message: { kind } }) => kind === 'handle');
    expect(handed.map((sent) => sent.pod)).toEqual(['b']);

    pod.mesh.isLinked = false;
    pod.receive(requestText('INVITE', OWN_URI, { branch: 'other' }));
    pod.clock.advance(3_300);
    expect(pod.finalStatuses).toEqual(['503']);
  });
});

describe('a request that the pod rejects', () => {
  const fromTrunk = { ...CALLER, listener: 'trunk' };

  test.each([
    ['REGISTER', '405'],
    ['BYE', '481'],
    ['INVITE', '404'],
  ])('gets the same response each time, and leaves nothing behind: %s', (method, status) => {
    const transactions = pod.pod.transactions;
    pod.receive(requestText(method, OWN_URI), fromTrunk);
    pod.receive(requestText(method, OWN_URI), fromTrunk);
    pod.clock.advance(1_000);
    expect(pod.finalStatuses).toEqual([status, status]);
    expect(new Set(pod.sent.map(({ text }) => text)).size).toBe(1);
    expect(transactions.count).toBe(0);
  });

  test('may be acknowledged, at this pod or another one, without a trace', async () => {
    pod.mesh.setAlive('b');
    pod.receive(requestText('INVITE', OWN_URI), fromTrunk);
    const { toTag } = message(pod.sent[0]?.text ?? '');
    const ack = requestText('ACK', OWN_URI, { toTag, branch: 'INVITE' });
    pod.receive(ack, fromTrunk);
    new TestPod().receive(ack, fromTrunk);
    expect([pod.sent.length, pod.mesh.sent.length]).toEqual([1, 0]);
    expect(await pod.metric('rehome_drops_total{reason="stray_ack"}')).toBe(0);
  });

  test('waits for the ACK of an INVITE that it had accepted, wherever that ACK arrives', () => {
    pod.receive(requestText('INVITE', OWN_URI));
    pod.receive(requestText('CANCEL', OWN_URI, { branch: 'INVITE' }));
    const { toTag } = message(pod.sent.at(-1)?.text ?? '');
    const other = new TestPod();
    other.mesh.setAlive('b');
    other.receive(requestText('ACK', OWN_URI, { toTag, branch: 'INVITE' }));
    expect(other.mesh.sent).toMatchObject([{ message: { kind: 'offer' } }]);
  });

  test('keeps a transaction if it was held, so that its repeats start no call', () => {
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.mesh.isLinked = false;
    pod.receive(requestText('INVITE', OWN_URI));
    pod.clock.advance(1_000);
    pod.receive(requestText('INVITE', OWN_URI));
    pod.clock.advance(2_500);
    pod.mesh.own();
    pod.clock.advance(RETRIED_MS);
    expect(new Set(pod.finalStatuses)).toEqual(new Set(['503']));
    expect(pod.pod.calls.size).toBe(0);
  });
});

describe('a pod with as many transactions as it may have', () => {
  beforeEach(() => {
    pod = new TestPod(proxyConfig({ limits: { transactions: 100 } }));
    for (let call = 0; call < 50; call++)
      pod.receive(requestText('INVITE', `${OWN_URI};n=${String(call)}`, { branch: `n${String(call)}` }));
    pod.sent.length = 0;
  });

  test('rejects new calls without another transaction, and counts them', async () => {
    pod.receive(requestText('INVITE', OWN_URI));
    expect(pod.finalStatuses).toEqual(['503']);
    expect(pod.sent[0]?.text).toContain('Retry-After: 5');
    expect(pod.pod.transactions.count).toBe(100);
    expect(await pod.metric('rehome_drops_total{reason="transaction_limit"}')).toBe(1);
  });

  test('still relays requests of existing calls', () => {
    pod.receive(callersRequest(pod.addCall(), 'INFO', 200));
    expect(pod.lines).toEqual([expect.stringMatching(/^INFO sip:bob@/)]);
  });
});

test('a request without a token from a stranger gets 481, and is counted', async () => {
  const call = pod.addCall();
  const text = callersRequest(call, 'BYE', 200).replace(/;rh=\w+/, '');
  pod.receive(text, { ...CALLER, address: '198.51.100.66' });
  expect(pod.lines).toEqual([expect.stringMatching(/^SIP\/2.0 481 /)]);
  expect(call.phase.name).toBe('up');
  expect(await pod.metric('rehome_drops_total{reason="unknown_source"}')).toBe(1);
});

describe('a held request', () => {
  test('is answered when this pod gets the shard', () => {
    const { dispatcher, held } = pod.pod;
    pod.mesh.owners.clear();
    pod.receive(byeOf(pod.newToken()));
    dispatcher.retryHeld(SHARD);
    expect([held.size, pod.finalStatuses]).toEqual([1, []]);
    pod.mesh.own();
    dispatcher.retryHeld(SHARD);
    expect([held.size, pod.finalStatuses]).toEqual([0, ['481']]);
  });

  test('that causes an error does not stop the others', async () => {
    const { dispatcher } = pod.pod;
    pod.mesh.owners.clear();
    for (const branch of ['1', '2']) pod.receive(byeOf(pod.newToken(), branch));
    pod.mesh.own();
    jest.spyOn(pod.pod.transactions, 'openServer').mockImplementationOnce(() => {
      throw new Error('injected');
    });
    dispatcher.retryHeld(SHARD);
    expect(pod.finalStatuses).toEqual(['481']);
    expect(await pod.metric('rehome_drops_total{reason="internal_error"}')).toBe(1);
  });

  test('costs nothing while this pod takes its call over, and is located when that is done', () => {
    pod.mesh.view.update({ kind: 'paused', shard: SHARD, epoch: EPOCH, to: 'b' });
    pod.receive(byeOf(pod.newToken()));
    const find = jest.spyOn(pod.pod.transactions, 'find');
    pod.clock.advance(1000);
    expect([pod.pod.held.size, find.mock.calls]).toEqual([1, []]);
    pod.events.dispatch(takenOver([]));
    expect([pod.pod.held.size, pod.finalStatuses]).toEqual([0, ['481']]);
  });

  test('is located again every 100 ms, even after an error', async () => {
    pod.mesh.owners.clear();
    for (const branch of ['one', 'other']) pod.receive(byeOf(pod.newToken(), branch));
    jest.spyOn(pod.pod.transactions, 'find').mockImplementationOnce(() => {
      throw new Error('injected');
    });
    pod.clock.advance(RETRIED_MS);
    expect(await pod.metric('rehome_drops_total{reason="internal_error"}')).toBe(1);
    expect(pod.pod.held.size).toBe(1);
    pod.mesh.own();
    pod.clock.advance(RETRIED_MS);
    expect([pod.pod.held.size, pod.finalStatuses]).toEqual([0, ['481']]);
  });
});

describe('a request for another pod', () => {
  test('is forwarded with the record of its call, and located again when that pod dies', () => {
    pod.mesh.setAlive('b');
    const call = pod.addCall();
    call[ENTER]({ name: 'relayed' });
    pod.mesh.lose(SHARD, 'b');
    pod.receive(callersRequest(call, 'INFO', 200));
    expect(pod.mesh.sent).toMatchObject([
      { pod: 'b', message: { kind: 'handle', record: { id: call.record.id } } },
    ]);
    pod.mesh.setAlive('c');
    pod.mesh.lose(SHARD, 'c');
    pod.pod.dispatcher.retryForwarded('b', false);
    expect(pod.mesh.sent.map((sent) => sent.pod)).toEqual(['b', 'c']);
  });
});

test('a request waits behind an answer that no standby has acknowledged', () => {
  const call = pod.addCall();
  pod.pod.copies.hold(call, { sequence: 1 }, () => undefined);
  pod.receive(callersRequest(call, 'INFO', 200));
  expect(pod.lines).toEqual([]);
  pod.pod.copies.acknowledged(call.record.shard, 1);
  expect(pod.lines).toEqual([expect.stringMatching(/^INFO sip:bob@/)]);
});

test('a request beyond those that may wait behind an answer is dropped', async () => {
  const call = pod.addCall();
  pod.pod.copies.hold(call, { sequence: 1 }, () => undefined);
  for (let count = 0; count < 64; count++) pod.receive(callersRequest(call, 'INFO', 200 + count));
  expect(pod.lines).toEqual([]);
  expect(await pod.metric('rehome_drops_total{reason="waiting_limit"}')).toBe(1);
});

describe('a listener without sources', () => {
  const stranger = CALLER;
  const target = { ...CALLER, address: '198.51.100.9' };

  beforeEach(() => {
    const listeners = [
      { name: 'public', bind: '203.0.113.1' },
      { name: 'trunk', bind: '10.0.0.1' },
    ];
    const targets = [
      { name: 'pbx', addresses: ['10.0.0.9'] },
      { name: 'carrier', addresses: [target.address] },
    ];
    pod = new TestPod(proxyConfig({ listeners, targets }));
  });

  test.each(['INVITE', 'MESSAGE', 'REGISTER', 'SUBSCRIBE', 'BYE'])(
    'answers the %s of a stranger with 403, without a transaction',
    async (method) => {
      pod.receive(requestText(method, OWN_URI), stranger);
      expect(pod.lines).toEqual(['SIP/2.0 403 Forbidden']);
      expect(pod.pod.transactions.count).toBe(0);
      expect(await pod.metric('rehome_drops_total{reason="forbidden_source"}')).toBe(1);
    },
  );

  test('accepts calls of a target on its side, and none of the target that its route leads to', () => {
    pod.receive(requestText('INVITE', OWN_URI, { branch: 'back' }), { ...target, address: '10.0.0.9' });
    expect(pod.lines).toEqual(['SIP/2.0 403 Forbidden']);
    pod.receive(requestText('INVITE', OWN_URI), target);
    expect(pod.lines).toContain('INVITE sip:c@10.0.0.9:5060 SIP/2.0');
  });

  test('does not let a stranger call an endpoint by its token, whichever pod has its call', () => {
    const invite = (token: string): string => requestText('INVITE', `${OWN_URI};rh=${token}b`);
    pod.receive(invite(pod.addCall().record.id), stranger);
    pod.receive(invite(pod.newToken()), stranger);
    expect(pod.finalStatuses).toEqual(['403', '403']);
  });

  test('answers OPTIONS, and relays requests of existing calls, from everywhere', () => {
    pod.receive(requestText('OPTIONS', OWN_URI), stranger);
    pod.receive(callersRequest(pod.addCall(), 'INFO', 200), stranger);
    expect(pod.lines).toEqual(['SIP/2.0 200 OK', expect.stringMatching(/^INFO sip:bob@/)]);
  });
});

describe('an untrusted listener', () => {
  const CLAIMS = 'P-Asserted-Identity: <sip:ceo@x>\r\nX-Route: trunk\r\nPrivacy: id\r\n';

  function claiming(text: string): string {
    return text.replace('Contact:', `${CLAIMS}Contact:`);
  }

  beforeEach(() => {
    const at = { transports: ['UDP', 'TCP'], sources: ['any'] };
    const listeners = [
      { name: 'public', bind: '203.0.113.1', trusted: false, ...at },
      { name: 'trunk', bind: '10.0.0.1', ...at },
    ];
    pod = new TestPod(proxyConfig({ listeners }));
  });

  test('removes identity headers from requests and responses of its endpoints, but leaves Privacy', () => {
    const call = pod.addCall();
    pod.receive(claiming(requestText('INVITE', OWN_URI)));
    pod.receive(claiming(callersRequest(call, 'UPDATE', 200)));
    const sent = [pod.sentTo('10.0.0.9', 'INVITE')[0], pod.sentTo(BOB, 'UPDATE')[0]];
    for (const request of sent) {
      expect(request?.text).toContain('Privacy: id');
      expect(request?.text).not.toMatch(/ceo|X-Route/);
    }
    expect(call.record.legs[0].assertedIdentity).not.toContain('ceo');
  });

  test('is not shown an identity that the other side withholds', () => {
    pod.receive(requestText('INVITE', OWN_URI));
    const [invite] = pod.sentTo('10.0.0.9', 'INVITE');
    const answer = buildResponse(invite ?? message(''), 183, { toTag: 'far' });
    pod.receive(claiming(answer.replace('Content-Length', 'Contact: <sip:d@10.0.0.9>\r\nContent-Length')), {
      ...CALLER,
      listener: 'trunk',
    });
    const [progress] = pod.sentTo(CALLER.address, 'SIP/2.0 183');
    expect(progress?.text).toContain('X-Route');
    expect(progress?.text).not.toContain('ceo');
  });
});
