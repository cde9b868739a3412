import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { EndpointNames } from '../../../../../src/proxy/transport/dns/endpoint-names.ts';
import { buildResponse, H, type HeaderLine } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND] = ['10.0.0.9', '10.0.0.10'] as const;
const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ targets: [{ name: 'pbx', addresses: [FIRST, SECOND] }] }));
});

/** A target answers its INVITE. */
function answer(address: string, status: number): void {
  pod.answer(pod.sentTo(address, 'INVITE')[0], status);
}

/** Status of each final response to the caller. */
function finals(): number[] {
  const responses = pod.sentTo(CALLER.address, 'SIP/2.0 ');
  return responses.map(({ status }) => status).filter((status) => status >= 200);
}

function onlyCall(): Call {
  const [call] = pod.pod.calls.values();
  if (!call) throw new Error('no call');
  return call;
}

describe('a target that rings and sends nothing more (RFC 3261 §16.6, Timer C)', () => {
  test('is cancelled after 190 s, and the caller gets 408', () => {
    pod.receive(INVITE);
    answer(FIRST, 180);
    pod.clock.advance(189_000);
    expect([...pod.sentTo(FIRST, 'CANCEL'), ...pod.sentTo(SECOND, 'INVITE')]).toEqual([]);
    pod.clock.advance(2_000);
    expect(pod.sentTo(FIRST, 'CANCEL')).toHaveLength(1);
    expect(pod.sentTo(SECOND, 'INVITE')).toEqual([]);
    answer(FIRST, 487);
    expect(finals()).toEqual([408]);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('gets the full time again with each provisional response', () => {
    pod.receive(INVITE);
    answer(FIRST, 180);
    pod.clock.advance(150_000);
    answer(FIRST, 183);
    pod.clock.advance(150_000);
    expect(pod.sentTo(FIRST, 'CANCEL')).toEqual([]);
    pod.clock.advance(50_000);
    expect(pod.sentTo(FIRST, 'CANCEL')).toHaveLength(1);
  });

  test('may answer 408 itself, and the next target is not tried, so that the phone does not ring again', () => {
    pod.receive(INVITE);
    answer(FIRST, 180);
    answer(FIRST, 408);
    expect(pod.sentTo(SECOND, 'INVITE')).toEqual([]);
    expect(finals()).toEqual([408]);
  });
});

describe('a target that refuses the call', () => {
  test.each([408, 503])('is followed by the next one after a %i, but not after a 486', (status) => {
    pod.receive(INVITE);
    answer(FIRST, status);
    expect(finals()).toEqual([]);
    answer(SECOND, 486);
    expect(finals()).toEqual([486]);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('leaves no trace of its early dialog in the INVITE to the next one', () => {
    pod.receive(INVITE);
    const [ringing] = pod.sentTo(FIRST, 'INVITE');
    if (!ringing) throw new Error('no INVITE');
    const headers: HeaderLine[] = [['Record-Route', '<sip:10.0.0.99;lr>']];
    pod.receive(buildResponse(ringing, 180, { toTag: 'early', headers }), { ...CALLER, listener: 'trunk' });
    answer(FIRST, 503);
    const [next] = pod.sentTo(SECOND, 'INVITE');
    expect([next?.toTag, next?.all(H.Route)]).toEqual(['', []]);
  });

  test('is not followed by another one if it answers after 4 s of silence: that dialog is ended', () => {
    pod.receive(INVITE);
    pod.clock.advance(4_100);
    answer(SECOND, 180);
    answer(FIRST, 200);
    expect(pod.sentTo('10.0.0.9', 'BYE')).toHaveLength(1);
    answer(SECOND, 200);
    expect(finals()).toEqual([200]);
  });
});

describe('a target that fails, with a further one in `overflow` of the route,', () => {
  const SMALL = '10.0.0.11';

  beforeEach(() => {
    const [route] = proxyConfig().routes;
    const addresses = { first: FIRST, small: SMALL, second: SECOND };
    const targets = Object.entries(addresses).map(([name, address]) => ({
      name,
      addresses: [address],
      maxCalls: name === 'small' ? 1 : 9,
      rewrite: { to: { domain: name } },
    }));
    pod = new TestPod(
      proxyConfig({ routes: [{ ...route, to: 'first', overflow: ['small', 'second'] }], targets }),
    );
    pod.addCall({ target: 'small' });
    pod.receive(INVITE);
  });

  test.each([408, 500, 503])('is followed by the next one that has room after a %s', async (status) => {
    answer(FIRST, status);
    expect(await pod.metric('rehome_target_failed_total{target="first"}')).toBe(1);
    expect(pod.sentTo(SMALL, 'INVITE')).toEqual([]);
    expect(pod.sentTo(SECOND, 'INVITE')[0]?.to).toBe('<sip:c@second>');
    expect(['first', 'second'].map((name) => pod.pod.calls.countOf(name))).toEqual([0, 1]);
    answer(SECOND, status);
    expect(finals()).toEqual([Math.min(status, 500)]);
    expect(pod.pod.calls.countOf('second')).toBe(0);
  });

  test('is followed by the next one that has room after 4 s of silence', () => {
    pod.clock.advance(4_100);
    answer(SECOND, 200);
    expect(finals()).toEqual([200]);
  });

  test('is tried last while its probes fail', () => {
    const { targets } = pod.pod;
    const isDown = jest.spyOn(targets, 'isDown').mockImplementation((target) => target === 'first');
    pod.receive(INVITE.replace('Call-ID: x', 'Call-ID: y').replace('branch=z9hG4bK', 'branch=z9hG4bKy'));
    isDown.mockRestore();
    expect(pod.sentTo(FIRST, 'INVITE')).toHaveLength(1);
    answer(SECOND, 503);
    expect(pod.sentTo(FIRST, 'INVITE')).toHaveLength(2);
  });

  test('is followed by none after the callee has rung or rejected the call', () => {
    answer(FIRST, 180);
    answer(FIRST, 503);
    pod.receive(
      requestText('INVITE', 'sip:c@203.0.113.1', { branch: 'other' }).replace('Call-ID: x', 'Call-ID: y'),
    );
    pod.answer(pod.sentTo(FIRST, 'INVITE')[1], 486);
    expect(pod.sentTo(SECOND, 'INVITE')).toEqual([]);
    expect(finals()).toEqual([500, 486]);
  });
});

describe('a CANCEL of the caller', () => {
  const REASON = 'Reason: SIP;cause=200;text="Call completed elsewhere"';
  const CANCEL = requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' }).replace(
    'Content-Length',
    `${REASON}\r\nContent-Length`,
  );

  test('keeps its Reason on the way to a ringing target', () => {
    pod.receive(INVITE);
    answer(FIRST, 180);
    pod.receive(CANCEL);
    expect(pod.sentTo(FIRST, 'CANCEL').map(({ text }) => text)).toEqual([expect.stringContaining(REASON)]);
  });

  test('ends a call to an endpoint whose name is still being looked up', () => {
    const { record } = pod.addCall({ target: 'pbx' });
    record.legs[1].remoteTarget = 'sip:bob@bob.example';
    const find = jest.spyOn(EndpointNames.prototype, 'find').mockImplementation(() => undefined);
    pod.receive(requestText('INVITE', `sip:bob@203.0.113.1;rh=${record.id}b${record.legs[1].secret}`));
    pod.receive(CANCEL);
    expect(find).toHaveBeenCalledTimes(1);
    find.mock.calls[0]?.[2]([{ address: '198.51.100.7', port: 5060 }]);
    find.mockRestore();
    expect(finals()).toEqual([200, 487]);
    expect(pod.sentTo('198.51.100.7')).toEqual([]);
    expect(pod.cdrs).toMatchObject([{ cause: 'cancelled' }]);
  });

  test('keeps its Reason if it has to wait for the first provisional response', () => {
    pod.receive(INVITE);
    pod.receive(CANCEL);
    expect(pod.sentTo(FIRST, 'CANCEL')).toEqual([]);
    answer(FIRST, 180);
    expect(pod.sentTo(FIRST, 'CANCEL').map(({ text }) => text)).toEqual([expect.stringContaining(REASON)]);
  });
});

describe('a BYE in an early dialog (RFC 3261 §15)', () => {
  let call: Call;

  beforeEach(() => {
    pod.receive(INVITE);
    answer(FIRST, 180);
    call = onlyCall();
    pod.receive(callersRequest(call, 'BYE', 2));
  });

  test('ends the call with the 487 to its INVITE', () => {
    pod.answer(pod.sentTo(FIRST, 'BYE')[0], 200);
    expect(finals()).toEqual([200]);
    answer(FIRST, 487);
    expect(finals()).toEqual([200, 487]);
    expect(pod.cdrs).toMatchObject([{ cause: 'cancelled', endedBy: 'caller', status: 487 }]);
  });

  test.each([200, 481])('does not keep the answer of another branch from the caller after a %i', (status) => {
    pod.answer(pod.sentTo(FIRST, 'BYE')[0], status);
    pod.answer(pod.sentTo(FIRST, 'INVITE')[0], 200, 'other');
    expect(finals()).toEqual([status, 200]);
    expect(call.phase.name).toBe('up');
  });

  test('does not end the call if another branch answers first', () => {
    pod.answer(pod.sentTo(FIRST, 'INVITE')[0], 200, 'other');
    pod.answer(pod.sentTo(FIRST, 'BYE')[0], 200);
    expect(call.phase.name).toBe('up');
  });

  test('does not end the call if nobody responds', () => {
    pod.clock.advance(40_000);
    expect(finals()).toEqual([200]);
    expect(call.phase.name).toBe('ringing');
  });
});

test('a second INVITE in an early dialog gets 491, and the call goes on (RFC 3261 §14.2)', () => {
  pod.receive(INVITE);
  answer(FIRST, 180);
  const call = onlyCall();
  pod.receive(callersRequest(call, 'INVITE', 2));
  expect(finals()).toEqual([491]);
  answer(FIRST, 200);
  expect(call.phase.name).toBe('up');
});

test('a malformed 200 is acknowledged and its dialog ended, and the next target is tried', () => {
  pod.receive(INVITE);
  const [invite] = pod.sentTo(FIRST, 'INVITE');
  if (!invite) throw new Error('no INVITE');
  const malformed = buildResponse(invite, 200, { toTag: 'far' }).replace(
    'Content-Length: 0',
    'Content-Length: 9',
  );
  for (let times = 0; times < 2; times++) pod.receive(malformed, { ...CALLER, listener: 'trunk' });
  expect(pod.sentTo(FIRST, 'BYE')[0]?.toTag).toBe('far');
  expect(pod.sentTo(FIRST, 'ACK')).toHaveLength(2);
  expect(finals()).toEqual([]);
  answer(SECOND, 486);
  expect(finals()).toEqual([486]);
});

test('a 200 that the callee repeats after the end of the call gets an ACK', () => {
  pod.receive(INVITE);
  answer(FIRST, 200);
  pod.pod.closer.close(onlyCall(), 'bye');
  expect(pod.sentTo(FIRST, 'ACK')).toEqual([]);
  answer(FIRST, 200);
  expect(pod.sentTo(FIRST, 'ACK')).toHaveLength(1);
  expect(pod.sentTo(FIRST, 'BYE')).toEqual([]);
});

test('an INVITE that a target sends back gets 482, but not one for someone else (RFC 3261 §8.2.2.2)', () => {
  const again = requestText('INVITE', 'sip:c@203.0.113.1', { branch: 'again' });
  pod.receive(INVITE);
  pod.receive(again);
  expect(finals()).toEqual([482]);
  pod.receive(again.replace('sip:c@', 'sip:d@').replace('again', 'other'));
  expect(pod.sentTo(FIRST, 'INVITE')).toHaveLength(2);
});

test.each([
  ['sip:%63@203.0.113.1', [482]],
  ['sip:c@203.0.113.1;cause=302', []],
])('an INVITE that a target sends back as %s gets %j', (uri, expected) => {
  pod.receive(INVITE);
  pod.receive(requestText('INVITE', uri, { branch: 'again' }));
  expect(finals()).toEqual(expected);
});

test('an INVITE that a target sends back over another route is a new call', () => {
  const routes = [
    { from: 'public', to: 'pbx', via: 'trunk' },
    { from: 'trunk', to: 'carrier', via: 'public' },
  ];
  const targets = [
    { name: 'pbx', addresses: [FIRST] },
    { name: 'carrier', addresses: ['198.51.100.7'] },
  ];
  pod = new TestPod(proxyConfig({ routes, targets }));
  pod.receive(INVITE);
  const onward = requestText('INVITE', 'sip:c@203.0.113.1', { branch: 'onward' });
  pod.receive(onward, { ...CALLER, listener: 'trunk', address: FIRST });
  expect(pod.sentTo('198.51.100.7', 'INVITE')).toHaveLength(1);
});

test('other branches that answer get one BYE each, and no more than 50 do', () => {
  pod.receive(INVITE);
  const [invite] = pod.sentTo(FIRST, 'INVITE');
  pod.answer(invite, 200, 'first');
  for (let branch = 0; branch < 200; branch++) {
    pod.answer(invite, 200, `branch-${String(branch)}`);
    pod.answer(invite, 200, `branch-${String(branch)}`);
  }
  expect(pod.sentTo(FIRST, 'BYE')).toHaveLength(50);
  expect(pod.sentTo(FIRST, 'ACK')).toHaveLength(100);
});

test('an emergency call to a service URN reaches the target (RFC 5031)', () => {
  pod.receive(requestText('INVITE', 'urn:service:sos'));
  expect(pod.sentTo(FIRST, 'INVITE')[0]?.requestUri).toBe('urn:service:sos');
});

test('an answered call is up', () => {
  pod.receive(INVITE);
  const call = onlyCall();
  expect(call.phase.name).toBe('ringing');
  answer(FIRST, 200);
  expect(call.phase.name).toBe('up');
});

describe('an answered call that has ended', () => {
  beforeEach(() => {
    pod.receive(INVITE);
    answer(FIRST, 200);
    pod.receive(callersRequest(onlyCall(), 'BYE', 2));
    pod.answer(pod.sentTo(FIRST, 'BYE')[0], 200);
  });

  test('does not keep its INVITE for late messages', () => {
    const { bytes, count } = pod.pod.transactions;
    expect(count).toBe(4);
    expect(bytes).toBeLessThan(count * 1000 + INVITE.length);
  });

  test('acknowledges a repeated 2xx', () => {
    answer(FIRST, 200);
    expect(pod.sentTo(FIRST, 'ACK')).toHaveLength(1);
    expect(pod.sentTo(FIRST, 'BYE')).toHaveLength(1);
  });

  test('ends the dialog of another branch that answers late', () => {
    pod.answer(pod.sentTo(FIRST, 'INVITE')[0], 200, 'fork');
    expect(pod.sentTo(FIRST, 'ACK').map(({ toTag }) => toTag)).toEqual(['fork']);
    expect(pod.sentTo(FIRST, 'BYE').map(({ toTag }) => toTag)).toEqual(['far', 'fork']);
  });
});
