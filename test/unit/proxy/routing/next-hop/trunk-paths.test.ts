import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildResponse, clientKey } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { callersRequest, endpointsRequest, message, requestText, TestPod } from '../../test-pod.ts';

const TRUNK = '198.51.100.50';
const BALANCER = '198.51.100.1';
const SERVER = { address: TRUNK, port: 5060 };

let pod: TestPod;
let cseq: number;
let traced: string[];

function newPod(transport) {
  const listener = { transports: ['UDP', 'TCP'], sources: ['any'] };
  const addresses = [`${TRUNK}:5060;transport=${transport.toLowerCase()}`];
  const created = new TestPod(
    proxyConfig({
      listeners: [
        { ...listener, name: 'public', bind: '203.0.113.1' },
        { ...listener, name: 'trunk', bind: '10.0.0.1' },
      ],
      targets: [{ name: 'pbx', addresses, contact: `${BALANCER}:5060` }],
    }),
  );
  created.mesh.setAlive('b');
  return created;
}

function start(transport) {
  pod = newPod(transport);
  cseq = 200;
  traced = [];
  pod.runtime.decisions.tap = {
    aboutRequest: () => undefined,
    aboutCall: (_record, code, text) => code === 'path' && traced.push(text),
  };
}

/** A call whose callee is the trunk. */
function addCall(transport, leg = {}) {
  const record = pod.newRecord({ target: 'pbx' });
  const remoteTarget = `sip:gw@${TRUNK}:5060;transport=${transport.toLowerCase()}`;
  const trunk = { target: 'pbx', server: SERVER, peer: SERVER, stableContact: `${BALANCER}:5060` };
  Object.assign(record.legs[1], trunk, { transport, remoteTarget }, leg);
  return pod.pod.calls.add(record, { name: 'up' });
}

function flowFrom(port, more = {}) {
  return { listener: 'trunk', transport: 'TCP', address: TRUNK, port, ...more };
}

/** Somebody opens a flow, and sends a request in which it calls itself `sentBy`. */
function open(flow, { at = pod, hasContact = true, method = 'OPTIONS', sentBy = `${TRUNK}:5060` } = {}) {
  if (flow.transport !== 'UDP') at.connections.add(`${flow.address}:${flow.port}`);
  const whole = requestText(method, 'sip:10.0.0.1', { branch: `o${cseq++}` });
  const text = hasContact ? whole : whole.replace(/Contact: .*\r\n/, '');
  at.receive(text.replaceAll('192.0.2.1', sentBy).replace('/UDP', `/${flow.transport}`), flow);
}

function openAtOtherPod(flow) {
  const other = newPod(flow.transport);
  open(flow, { at: other });
  for (const sent of other.mesh.sent)
    if (sent.message.kind === 'trunkFlows') pod.pod.inbox.deliver('b', sent.message);
}

function send(call, method, waitMs = 100) {
  pod.receive(callersRequest(call, method, cseq++));
  pod.clock.advance(waitMs);
}

/** The requests of a method to the trunk's side: those of this pod's sockets, and then those of other pods. */
function requests(method) {
  const emitted = pod.mesh.sent.flatMap(({ message: { flow, kind, text }, pod: via }) =>
    kind === 'emit' ? [{ flow: { ...flow, via }, text }] : [],
  );
  return [...pod.sent, ...emitted].filter(
    ({ flow, text }) => flow.listener === 'trunk' && text.startsWith(method),
  );
}

function ways(method) {
  return [
    ...new Set(
      requests(method).map(
        ({ flow }) => `${flow.via ?? 'here'} ${flow.transport} ${flow.address}:${flow.port}`,
      ),
    ),
  ];
}

function answer({ flow, text }, status = 200) {
  pod.receive(buildResponse(message(text), status), flow);
}

describe('a trunk that takes no connections, and whose pod has died,', () => {
  let call;

  beforeEach(() => {
    start('TLS');
    pod.refusing.add(`${TRUNK}:5060`);
    call = addCall('TLS', { connectedTo: 'gone', peer: { address: TRUNK, port: 50_000 } });
  });

  const secure = (port, more = {}) => flowFrom(port, { transport: 'TLS', ...more });

  test('gets its requests over its new connection, which becomes the flow of the leg', () => {
    openAtOtherPod(secure(50_001));
    send(call, 'INFO');
    expect(ways('INFO')).toEqual([`b TLS ${TRUNK}:50001`]);
    expect(traced).toEqual([
      `tries the callee over another flow of the same peer (TLS ${TRUNK}:50001 from b): the leg has no living flow of its own`,
    ]);
    answer(requests('INFO')[0]);
    expect(call.record.legs[1]).toMatchObject({ connectedTo: 'b', peer: { port: 50_001 } });
  });

  test('gets the BYE when it connects again a minute later', () => {
    send(call, 'BYE', 60_000);
    expect([pod.finalStatuses, ways('BYE')]).toEqual([['200'], []]);
    openAtOtherPod(secure(50_001));
    pod.clock.advance(2_000);
    expect(ways('BYE')).toEqual([`b TLS ${TRUNK}:50001`]);
  });

  test('is not tried again over a connection that has ended at the other pod', () => {
    openAtOtherPod(secure(50_001));
    send(call, 'INFO');
    pod.pod.inbox.deliver('b', { kind: 'unsent', key: clientKey(message(requests('INFO')[0].text)) });
    pod.clock.advance(12_000);
    expect([requests('INFO').length, pod.finalStatuses]).toEqual([1, ['503']]);
  });

  test.each([
    ['its own', secure(50_001), {}, 1],
    ['whose ping names only its source', secure(50_001), { hasContact: false, sentBy: `${TRUNK}:50001` }, 1],
    ['of a device that names its source as its Contact', secure(50_001), { sentBy: `${TRUNK}:50001` }, 0],
    ['of a stranger who names it', secure(50_001, { address: '198.51.100.66' }), {}, 0],
    ['of another server at its address', secure(50_001), { sentBy: `${TRUNK}:5070` }, 0],
    ['of a device behind the same NAT', secure(50_001), { sentBy: '192.168.1.7:5060' }, 0],
    ['over which a phone registers', secure(50_001), { method: 'REGISTER' }, 0],
    ['without TLS', flowFrom(50_001), {}, 0],
  ])('and a connection %s', (_case, flow, request, count) => {
    open(flow, request);
    send(call, 'BYE', 3_000);
    expect(requests('BYE')).toHaveLength(count);
  });

  test.each([true, false])('counts at another source only with its certificate: %s', (isCertified) => {
    pod.pod.connections.isCertifiedFor = (_flow, host) => isCertified && host === TRUNK;
    open(secure(50_001, { address: BALANCER }));
    send(call, 'BYE');
    expect(requests('BYE')).toHaveLength(Number(isCertified));
  });
});

describe('a request over a silent connection that the trunk has opened', () => {
  let call;

  beforeEach(() => {
    start('TCP');
    call = addCall('TCP', { connectedTo: 'b', peer: { address: TRUNK, port: 50_000 } });
  });

  test('also goes to the Contact, where later requests go at once', async () => {
    send(call, 'INFO', 10_200);
    expect(ways('INFO')).toEqual([`here TCP ${TRUNK}:5060`, `b TCP ${TRUNK}:50000`]);
    answer(requests('INFO')[0]);
    pod.clock.advance(120_000);
    send(call, 'BYE');
    expect(ways('BYE')).toEqual([`here TCP ${TRUNK}:5060`]);
    expect(await pod.metric('rehome_other_paths_total{cause="silence"}')).toBe(1);
  });

  test('still gets its late response if the Contact takes no connection', () => {
    pod.refusing.add(TRUNK);
    send(call, 'INFO', 20_000);
    answer(requests('INFO').at(-1));
    expect(pod.finalStatuses).toEqual(['200']);
  });

  test('is not overtaken by the next request over a new connection', () => {
    send(call, 'INFO');
    pod.connections.add(`${TRUNK}:50001`);
    pod.receive(endpointsRequest(call, 1, 'OPTIONS', 900), flowFrom(50_001));
    send(call, 'MESSAGE', 1_000);
    expect(requests('MESSAGE')).toEqual([]);
    answer(requests('INFO')[0]);
    expect(requests('MESSAGE')).toHaveLength(1);
  });
});

describe('over UDP', () => {
  const translated = flowFrom(33_000, { transport: 'UDP', address: BALANCER, via: 'b' });

  function sendThroughBalancer(call) {
    const request = endpointsRequest(call, 1, 'OPTIONS', 900).replace(';branch', ';rport;branch');
    pod.receive(request, translated);
  }

  beforeEach(() => start('UDP'));

  test('a server behind source NAT stays reachable at the address in its target', () => {
    const call = addCall('UDP');
    sendThroughBalancer(call);
    send(call, 'BYE');
    expect(ways('BYE')).toEqual([`here UDP ${TRUNK}:5060`]);
  });

  test('any other endpoint behind source NAT is reached through the pod that the balancer has chosen', () => {
    const call = addCall('UDP', { remoteTarget: 'sip:phone@192.168.1.7' });
    sendThroughBalancer(call);
    send(call, 'BYE');
    expect(ways('BYE')).toEqual([`b UDP ${BALANCER}:33000`]);
  });

  test.each([
    ['keeps the pod of its balancer when its source port changes', BALANCER, 'b'],
    ['leaves the pod of its balancer when it sends from elsewhere', TRUNK, 'here'],
  ])('Trace 150: an endpoint that has lost its lasting Contact %s', (_case, address, sender) => {
    const balanced = { balancedTo: 'gone', stableContact: '', peer: { address: BALANCER, port: 32_000 } };
    const call = addCall('UDP', { ...balanced, remoteTarget: 'sip:phone@192.168.1.7' });
    pod.receive(endpointsRequest(call, 1, 'OPTIONS', 900), { ...translated, address });
    send(call, 'BYE');
    expect(ways('BYE')).toEqual([`${sender} UDP ${address}:33000`]);
  });

  test('a trunk that admits only the balancer is reached through the pod with its flow, by its other calls at once', () => {
    openAtOtherPod(flowFrom(5060, { transport: 'UDP' }));
    send(addCall('UDP'), 'INFO', 1_200);
    expect(ways('INFO')).toEqual([`here UDP ${TRUNK}:5060`, `b UDP ${TRUNK}:5060`]);
    answer(requests('INFO').at(-1));
    send(addCall('UDP'), 'BYE');
    expect(ways('BYE')).toEqual([`b UDP ${TRUNK}:5060`]);
  });

  test.each([
    ['481', 'INFO', [481], 'here'],
    ['100 and 481', 'INVITE', [100, 481], 'here'],
    ['100 and 200', 'INVITE', [100, 200], 'b'],
  ])(
    'after %s on a later path, other calls begin with the path that knows the dialog',
    (_what, method, statuses, pod) => {
      openAtOtherPod(flowFrom(5060, { transport: 'UDP' }));
      send(addCall('UDP'), method, 1_200);
      for (const status of statuses) answer(requests(method).at(-1), status);
      send(addCall('UDP'), 'BYE');
      expect(ways('BYE')).toEqual([`${pod} UDP ${TRUNK}:5060`]);
    },
  );

  test('a silent server is not confused with the one at the address in its target', () => {
    send(addCall('UDP', { remoteTarget: 'sip:gw@198.51.100.51', isDirect: false }), 'INFO', 30_000);
    expect(ways('INFO')).toEqual(['here UDP 198.51.100.51:5060']);
  });
});
