import { beforeEach, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../../../../scripts/repository.ts';
import { encodePodMessage } from '../../../../../src/proxy/cluster/pod-message.ts';
import { buildResponse, H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { FROM_ANYONE, proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const [FIRST, SECOND] = ['198.51.100.1', '198.51.100.2'];
const ROUTE = [
  '<sip:orig@edge.carrier.example;lr>',
  '<sip:core.carrier.example;lr;token=7>',
  '<sip:as.carrier.example;lr>',
];
const SERVICE_ROUTE: HeaderLine[] = [
  [H.ServiceRoute, ROUTE.slice(0, 2).join(', ')],
  [H.ServiceRoute, ROUTE[2] ?? ''],
];
const GRANTED_MS = 60_000;

/** It registers. */
let owner: TestPod;

function newPod(
  account = 'account@carrier.example',
  target: object = {},
  resolve?: () => Promise<string[]>,
): TestPod {
  const methods = ['INVITE', 'MESSAGE', 'OPTIONS', 'SUBSCRIBE', 'REGISTER'];
  const config = proxyConfig({
    routes: [{ from: 'public', match: { ...FROM_ANYONE, methods }, to: 'carrier', via: 'trunk' }],
    targets: [
      {
        name: 'carrier',
        addresses: [FIRST, SECOND],
        register: { address: account, via: 'trunk' },
        ...target,
      },
    ],
  });
  const pod = new TestPod(config, undefined, resolve);
  pod.mesh.setAlive('b');
  pod.pod.targets.start(config);
  return pod;
}

function answerRegister(address: string, status: number, headers: HeaderLine[] = []): void {
  const register = owner.sentTo(address, 'REGISTER').at(-1);
  if (!register) throw new Error(`${address} has got no REGISTER`);
  const contact: HeaderLine = [H.Contact, '<sip:account@10.0.0.1:5060>;expires=60'];
  owner.receive(buildResponse(register, status, { headers: [contact, ...headers], toTag: 'r' }));
}

/** Gives a pod what the owner has reported since the last time. */
function hear(pod: TestPod): TestPod {
  for (const { message } of owner.mesh.sent.splice(0))
    if (message.kind === 'registered') pod.pod.inbox.receive('b', encodePodMessage(message));
  return pod;
}

/** The server that a pod sends a new request to, and its Route. */
function wayOf(pod: TestPod, method = 'INVITE'): [string, string[]] | undefined {
  pod.sent.length = 0;
  const before = pod.mesh.sent.length;
  const text = requestText(method, 'sip:100@carrier.example', { branch: pod.runtime.random.hex(8) });
  pod.receive(text.replace('Call-ID: x', `Call-ID: ${pod.runtime.random.hex(8)}\r\nEvent: dialog`));
  // The pod that has registered sends for the others.
  for (const { message } of pod.mesh.sent.slice(before))
    if (message.kind === 'emit') pod.pod.wire.send(message.flow, message.text);
  const [way] = [FIRST, SECOND].flatMap((address) =>
    pod.sentTo(address, method).map((request): [string, string[]] => [address, request.list(H.Route)]),
  );
  return way;
}

function renew(status: number, headers: HeaderLine[] = []): void {
  const count = owner.sentTo(SECOND, 'REGISTER').length;
  for (let ms = 0; ms < GRANTED_MS && owner.sentTo(SECOND, 'REGISTER').length === count; ms += 1_000)
    owner.clock.advance(1_000);
  answerRegister(SECOND, status, headers);
}

beforeEach(() => {
  owner = newPod();
  owner.pod.targetRegistrations.start();
  answerRegister(FIRST, 503);
  // The pod asks for the bindings before it gives that server up.
  answerRegister(FIRST, 503);
  owner.clock.advance(1_000);
  answerRegister(SECOND, 200, SERVICE_ROUTE);
});

describe('the server at which a pod has registered', () => {
  test.each(['INVITE', 'MESSAGE', 'OPTIONS', 'SUBSCRIBE'])(
    'gets each %s of each pod, with the Service-Route',
    (method) => {
      expect([wayOf(owner, method), wayOf(hear(newPod()), method)]).toEqual([
        [SECOND, ROUTE],
        [SECOND, ROUTE],
      ]);
    },
  );

  test('means nothing for the REGISTER of a phone, or for another account', () => {
    expect(wayOf(owner, 'REGISTER')).toEqual([FIRST, []]);
    expect(wayOf(hear(newPod('other@carrier.example')))).toEqual([FIRST, []]);
  });

  test('is followed by the other servers if it fails', () => {
    wayOf(owner);
    owner.answer(owner.sentTo(SECOND, 'INVITE')[0], 503);
    expect(owner.sentTo(SECOND, 'ACK')[0]?.list(H.Route)).toEqual(ROUTE);
    expect(owner.sentTo(FIRST, 'INVITE')).toHaveLength(1);
  });

  test('gets the requests within a call along the route set of that call', () => {
    wayOf(owner);
    const invite = owner.sentTo(SECOND, 'INVITE')[0] as SipMessage;
    const headers: HeaderLine[] = [[H.Contact, `<sip:${SECOND}>`]];
    owner.receive(buildResponse(invite, 200, { headers, toTag: 'far' }), { ...CALLER, listener: 'trunk' });
    for (const call of owner.pod.calls.values()) owner.receive(callersRequest(call, 'ACK', 1));
    expect(owner.sentTo(SECOND, 'ACK').map((ack) => ack.list(H.Route))).toEqual([[]]);
  });

  test('gets the renewal, whose 200 replaces the route', () => {
    renew(200);
    expect(owner.sentTo(FIRST, 'REGISTER')).toHaveLength(2);
    expect([wayOf(owner), wayOf(hear(newPod()))]).toEqual([
      [SECOND, []],
      [SECOND, []],
    ]);
  });

  test.each([
    [403, [FIRST, []]],
    [500, [SECOND, ROUTE]],
  ])('after a renewal that gets %i is %j', (status, way) => {
    renew(status);
    expect([wayOf(owner), wayOf(hear(newPod()))]).toEqual([way, way]);
  });

  test.each([
    ['has a tel URI', '<tel:+4930123>'],
    ['is malformed', '<sip:a;lr'],
    ['is too long', `<sip:${'a'.repeat(2_000)}@b;lr>`],
  ])('gets no Route if the Service-Route %s', (_, value) => {
    renew(200, [...SERVICE_ROUTE, [H.ServiceRoute, value]]);
    expect(wayOf(owner)).toEqual([SECOND, []]);
  });
});

describe('another pod', () => {
  function link(): void {
    owner.events.dispatch({ kind: 'linked', pod: 'b' });
  }

  test('keeps the server and the route until the registration expires, though it hears no more', () => {
    const other = hear(newPod());
    other.clock.advance(GRANTED_MS - 1);
    expect(wayOf(other)).toEqual([SECOND, ROUTE]);
    other.clock.advance(1);
    expect(wayOf(other)).toEqual([FIRST, []]);
  });

  test('that takes over the last shard registers at the same server', () => {
    const other = hear(newPod());
    other.mesh.lose(SHARD, 'b');
    other.pod.targetRegistrations.start();
    other.mesh.owners.set(SHARD, 'a');
    other.events.dispatch(takenOver([]));
    other.clock.advance(400);
    expect([FIRST, SECOND].map((address) => other.sentTo(address, 'REGISTER').length)).toEqual([0, 1]);
  });

  test('that starts later is told as soon as it has a stream', () => {
    owner.mesh.sent.length = 0;
    link();
    expect(wayOf(hear(newPod()))).toEqual([SECOND, ROUTE]);
  });

  test('hears nothing more from a former owner, which itself goes on using the route', () => {
    owner.pod.targetRegistrations.stop();
    owner.mesh.sent.length = 0;
    link();
    expect([wayOf(owner), wayOf(hear(newPod()))]).toEqual([
      [SECOND, ROUTE],
      [FIRST, []],
    ]);
  });
});

describe('calls and the registration share one choice of server', () => {
  async function wait(pod: TestPod, ms: number): Promise<void> {
    pod.clock.advance(ms);
    await new Promise(setImmediate);
  }

  test('when DNS replaces it, which each pod learns at another time', async () => {
    let listed = FIRST;
    const named = { addresses: ['carrier.example:5060'] };
    owner = newPod(undefined, named, () => Promise.resolve([listed]));
    const late = newPod(undefined, named, () => Promise.resolve([FIRST]));
    await wait(owner, 25_000);
    owner.pod.targetRegistrations.start();
    answerRegister(FIRST, 200);
    listed = SECOND;
    await wait(owner, 5_100);
    await wait(owner, 5_100);
    const [register] = owner.sentTo(SECOND, 'REGISTER');
    expect(wayOf(owner)).toEqual([FIRST, []]);
    owner.receive(buildResponse(register, 200, { toTag: 'r' }));
    expect([wayOf(owner)?.[0], wayOf(hear(late))?.[0]]).toEqual([SECOND, SECOND]);
  });

  test('when it drains', () => {
    owner.pod.servers.setCordoned([`${SECOND}:5060`]);
    expect(owner.sentTo(FIRST, 'REGISTER')).toHaveLength(3);
    answerRegister(FIRST, 200);
    expect(wayOf(hear(newPod()))).toEqual([FIRST, []]);
  });

  test('without asking again and again at a server that does not accept the REGISTER', () => {
    owner.pod.servers.setCordoned([`${SECOND}:5060`]);
    answerRegister(FIRST, 503);
    owner.clock.advance(1_000);
    answerRegister(SECOND, 200);
    owner.clock.advance(25_000);
    expect(owner.sentTo(FIRST, 'REGISTER')).toHaveLength(3);
  });
});

test('each next pod counts on if the registrar repeats its nonce', () => {
  const credentials = { directory: `${ROOT}examples/recipes/carrier` };
  owner.mesh.sent.length = 0;
  const counts = [1, 2, 3].map(() => {
    owner = hear(newPod(undefined, { credentials }));
    owner.pod.targetRegistrations.start();
    owner.clock.advance(400);
    answerRegister(FIRST, 401, [[H.WWWAuthenticate, 'Digest realm="r", nonce="same", qop="auth"']]);
    answerRegister(FIRST, 200);
    return /nc=(\w+)/.exec(owner.sentTo(FIRST, 'REGISTER').at(-1).text)?.[1];
  });
  expect(counts).toEqual(['00000001', '00000002', '00000003']);
});
