import { describe, expect, test } from '@jest/globals';
import type { Leg } from '../../../../../src/dialog/record/record.ts';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { EPOCH, POD, proxyConfig } from '../../fakes.ts';
import { callersRequest, message, TestPod } from '../../test-pod.ts';

const GATEWAY = '192.0.2.50';
const [LISTED, CLOSED] = [5062, 41_234];
const SERVER = { address: GATEWAY, port: LISTED };
const OWNER = { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false };

let pod: TestPod;

/** A call whose callee is a gateway. This pod has no connection to it, and the port in its Contact is closed. */
function callTo(reach: string, leg: Partial<Leg> = {}): Call {
  const { transport = 'TCP' } = leg;
  const parameter = `;transport=${transport.toLowerCase()}`;
  const listener = { transports: ['UDP', 'TCP'], sources: ['any'] };
  pod = new TestPod(
    proxyConfig({
      listeners: [
        { ...listener, name: 'public', bind: '203.0.113.1' },
        { ...listener, name: 'trunk', bind: '10.0.0.1', endpoints: { reach } },
      ],
      targets: [{ name: 'pbx', addresses: [`${GATEWAY}:${String(LISTED)}${parameter}`] }],
    }),
  );
  pod.refusing.add(`${GATEWAY}:${String(CLOSED)}`);
  const record = pod.newRecord({ target: 'pbx' });
  const remoteTarget = `sip:gw@${GATEWAY}:${String(CLOSED)}${parameter}`;
  const reached = {
    target: 'pbx',
    transport,
    peer: SERVER,
    server: SERVER,
    connectedTo: '',
    isDirect: false,
  };
  Object.assign(record.legs[1], reached, { remoteTarget }, leg);
  record.legs[1].home = { pod: 'former', epoch: 0 };
  record.legs[0].home = { pod: POD, epoch: EPOCH };
  return pod.pod.calls.add(record, { name: 'up' });
}

/** Method, transport and port of what the gateway has got. */
function received(): string[] {
  return pod.sent
    .filter(({ flow }) => flow.address === GATEWAY)
    .map(({ flow, text }) => `${message(text).method} ${flow.transport} ${String(flow.port)}`);
}

function rehome(call: Call): void {
  pod.pod.rehoming.begin(call, OWNER, {});
  pod.clock.advance(100);
  pod.answer(pod.sentTo(GATEWAY, 'INVITE')[0], 200);
  pod.clock.advance(100);
}

describe.each(['Auto', 'Source', 'Contact'])(
  'with reach %s, a server whose Contact has a closed port',
  (reach) => {
    test.each([
      ['that a pod has called over TCP', { transport: 'TCP' }],
      ['that a pod has called over TLS', { transport: 'TLS' }],
      ['that has sent a request over the connection of a dead pod', { connectedTo: 'gone', isDirect: true }],
      ['that has connected to a dead pod', { connectedTo: 'gone', peer: { address: GATEWAY, port: 50_000 } }],
      ['that has a closed port in its Route, too', { routeSet: [`<sip:${GATEWAY}:${String(CLOSED)};lr>`] }],
    ] as [string, Partial<Leg>][])('%s gets all requests at its listed address', (_case, leg) => {
      const call = callTo(reach, leg);
      rehome(call);
      for (const [index, method] of ['INFO', 'BYE'].entries()) {
        pod.receive(callersRequest(call, method, 200 + index));
        pod.clock.advance(100);
      }
      const there = `${leg.transport ?? 'TCP'} ${String(LISTED)}`;
      expect(received()).toEqual(['INVITE', 'ACK', 'INFO', 'BYE'].map((method) => `${method} ${there}`));
    });
  },
);

describe('the next hop of a server', () => {
  function ports(call: Call): (number | undefined)[] {
    let found: (number | undefined)[] = [];
    pod.pod.nextHops.allOf(call.record, 1, (paths) => {
      const [first, second] = paths.filter(({ kind }) => kind !== 'datagram');
      found = [first.port, second?.port];
    });
    return found;
  }

  test('is its Contact first', () => {
    expect(ports(callTo('Auto'))).toEqual([CLOSED, LISTED]);
  });

  test('is the listed address first if it is reached at its source', () => {
    expect(ports(callTo('Source'))).toEqual([LISTED, CLOSED]);
  });

  test('is its Contact first even if this pod has a connection to the listed address', () => {
    const call = callTo('Auto', { connectedTo: 'gone' });
    pod.connections.add(`${GATEWAY}:${String(LISTED)}`);
    expect(ports(call)).toEqual([CLOSED, LISTED]);
  });

  test.each([
    ['is its own', GATEWAY, LISTED],
    ['is behind a NAT', '192.168.1.7', undefined],
  ])('that is not known to the call is that of its target only if its Contact %s', (_case, host, listed) => {
    const call = callTo('Auto', { peer: { address: GATEWAY, port: 50_000 } });
    Object.assign(call.record.legs[1], {
      server: undefined,
      remoteTarget: `sip:gw@${host}:${String(CLOSED)}`,
    });
    expect(ports(call)).toEqual([CLOSED, listed]);
  });

  test('is never a private address that it names', () => {
    const call = callTo('Auto', { routeSet: ['<sip:127.0.0.1:5432;transport=tcp;lr>'] });
    pod.refusing.add(`${GATEWAY}:5432`);
    rehome(call);
    expect(pod.sentTo('127.0.0.1')).toEqual([]);
    expect(received()[0]).toBe(`INVITE TCP ${String(LISTED)}`);
  });
});

test('an endpoint that has lost its connection with a pod, but takes a new one, is no longer waited for', () => {
  const call = callTo('Source', { connectedTo: 'gone' });
  expect(pod.pod.nextHops.hasLostPod(call.record.legs[1])).toBe(true);
  rehome(call);
  expect(pod.pod.nextHops.hasLostPod(call.record.legs[1])).toBe(false);
});
