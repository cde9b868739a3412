import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { EPOCH, POD, proxyConfig } from '../../fakes.ts';
import { callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

/** The address of a target, behind which there are several servers. */
const FARM = '198.51.100.1';
const SERVER = '198.51.100.21';
const OWNER = { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false };
const HIDDEN = { remoteTarget: 'sip:pbx@192.168.1.7;transport=tcp' };

let pod: TestPod;
let cseq: number;

beforeEach(() => {
  const listener = { transports: ['UDP', 'TCP'], sources: ['any'] };
  pod = new TestPod(
    proxyConfig({
      listeners: [
        { ...listener, name: 'public', bind: '203.0.113.1' },
        { ...listener, name: 'trunk', bind: '10.0.0.1' },
      ],
      targets: [{ name: 'pbx', addresses: [`${FARM}:5060;transport=tcp`] }],
    }),
  );
  pod.connections.add(`${FARM}:5060`);
  cseq = 200;
});

function session(id) {
  return `v=0\r\no=- ${id} 1 IN IP4 ${SERVER}\r\n`;
}

/** A call that another pod has placed to the farm. */
function addCall(leg = {}) {
  const record = pod.newRecord({ target: 'pbx', epoch: EPOCH });
  const server = { address: FARM, port: 5060 };
  const reached = {
    target: 'pbx',
    transport: 'TCP',
    server,
    peer: { ...server },
    connectedTo: '',
    isDirect: false,
  };
  const dialog = {
    remoteTarget: `sip:pbx@${SERVER};transport=tcp`,
    sdpOriginal: '',
    sdpReceived: session(1),
  };
  Object.assign(record.legs[1], reached, dialog, { home: { pod: 'former', epoch: 0 } }, leg);
  record.legs[0].home = { pod: POD, epoch: EPOCH };
  return pod.pod.calls.add(record, { name: 'up' });
}

function send(call, method, waitMs = 100) {
  pod.receive(callersRequest(call, method, cseq++));
  pod.clock.advance(waitMs);
}

function requests(address, port = 5060) {
  return pod.sent.filter(
    ({ flow, text }) => flow.address === address && flow.port === port && !text.startsWith('SIP/'),
  );
}

function methods(address, port = 5060) {
  return requests(address, port).map(({ text }) => message(text).method);
}

function answer(address, status, { port = 5060, sdp = '' } = {}) {
  const { flow, text } = requests(address, port).findLast((each) => !/^(ACK|CANCEL)/.test(each.text));
  const request = message(text);
  const headers = [['Contact', `<${request.requestUri}>`]];
  pod.receive(
    buildResponse(request, status, { headers, body: { type: 'application/sdp', text: sdp } }),
    flow,
  );
  pod.clock.advance(100);
}

/** The final statuses that callers have got. */
function results() {
  return pod.sentTo('192.0.2.1', 'SIP/').flatMap(({ status }) => (status < 200 ? [] : [status]));
}

describe('Trace 145: a server behind a shared address', () => {
  test.each([
    ['has only answered', {}],
    ['has sent a request through its balancer', { connectedTo: 'gone', isDirect: true }],
  ])('is re-homed at its Contact if it %s', (_case, leg) => {
    pod.pod.rehoming.begin(addCall(leg), OWNER, {});
    pod.clock.advance(100);
    answer(SERVER, 200);
    expect([methods(SERVER), methods(FARM)]).toEqual([['INVITE', 'ACK'], []]);
  });

  test.each([
    ['at its Contact', SERVER, {}],
    ['over the connection that has brought its answer', FARM, { home: { pod: POD, epoch: EPOCH } }],
    ['at the shared address if its Contact names that', FARM, { remoteTarget: `sip:${FARM};transport=tcp` }],
  ])('is believed %s', (_case, address, leg) => {
    send(addCall(leg), 'INFO');
    answer(address, 481);
    expect(results()).toEqual([481]);
  });

  test('is believed at its listed port if the port in its Contact is closed', () => {
    pod.refusing.add(`${FARM}:5080`);
    send(addCall({ remoteTarget: `sip:${FARM}:5080;transport=tcp` }), 'INFO');
    answer(FARM, 481);
    expect(results()).toEqual([481]);
  });

  test('is tried at its Contact if a new connection has taken the request to another server', () => {
    send(addCall({ home: { pod: POD, epoch: EPOCH } }), 'INFO');
    const next = {};
    pod.pod.connections.connectionTo = () => next;
    answer(FARM, 481);
    answer(SERVER, 200);
    expect(results()).toEqual([200]);
  });
});

describe('Trace 146: the copy of a slow request reaches a stranger', () => {
  test.each([481, 404, 403, 503, 302, 401, 407, 488, 500])('whose %d changes nothing', (status) => {
    send(addCall(), 'INVITE', 4_200);
    answer(FARM, 100);
    answer(FARM, status);
    send(addCall(), 'INFO');
    expect([methods(FARM), methods(SERVER), results()]).toEqual([['INVITE', 'ACK'], ['INVITE', 'INFO'], []]);
  });

  test('whose denial does not count after the server has sent a 100', () => {
    send(addCall(), 'INVITE', 4_200);
    answer(SERVER, 100);
    answer(FARM, 481);
    answer(SERVER, 200);
    expect(results()).toEqual([200]);
  });

  test('whose 100 does not attract the CANCEL', () => {
    const invite = callersRequest(addCall(), 'INVITE', cseq);
    pod.receive(invite);
    pod.clock.advance(4_200);
    answer(FARM, 100);
    pod.receive(invite.replaceAll(/\bINVITE\b/g, 'CANCEL'));
    answer(SERVER, 100);
    expect([methods(FARM), methods(SERVER)]).toEqual([['INVITE'], ['INVITE', 'CANCEL']]);
  });

  test('and the call that the stranger makes of it is ended', () => {
    send(addCall(), 'INVITE', 4_200);
    answer(FARM, 180);
    answer(FARM, 200, { sdp: session(2) });
    expect([methods(FARM), results()]).toEqual([['INVITE', 'ACK', 'BYE'], []]);
  });

  test('and is cancelled there if it still rings in the end', () => {
    send(addCall(), 'INVITE', 4_200);
    answer(FARM, 180);
    answer(SERVER, 488);
    expect([methods(FARM), results()]).toEqual([['INVITE', 'CANCEL'], [488]]);
  });
});

describe('a guess that leads to the endpoint', () => {
  test.each([
    [180, 1],
    [100, 2],
  ])('keeps its call after a %d and an answer with session %d', (status, id) => {
    send(addCall(HIDDEN), 'INVITE');
    answer(FARM, status);
    answer(FARM, 200, { sdp: session(id) });
    expect([methods(FARM), results()]).toEqual([['INVITE'], [200]]);
  });

  test.each([
    ['at once if there is no other path', HIDDEN, 0],
    ['if the Contact stays silent', {}, 4_200],
  ])('has its refusal passed on %s', (_case, leg, waitMs) => {
    send(addCall(leg), 'INVITE', waitMs + 100);
    answer(FARM, 488);
    pod.clock.advance(waitMs);
    expect(results()).toEqual([488]);
  });

  test.each([
    ['INFO', 481],
    ['OPTIONS', 503],
  ])('and has accepted an %s makes a later denial a %d', (method, result) => {
    const call = addCall(HIDDEN);
    send(call, method);
    answer(FARM, 200);
    send(call, 'INFO');
    answer(FARM, 481);
    pod.clock.advance(12_000);
    expect(results()).toEqual([200, result]);
  });
});

describe('Trace 147: two servers of a trunk have the same name', () => {
  let call;

  function connect(port) {
    const ping = requestText('OPTIONS', 'sip:10.0.0.1', { branch: `p${port}` });
    pod.connections.add(`${FARM}:${port}`);
    pod.receive(ping.replaceAll('192.0.2.1', FARM).replace('/UDP', '/TCP'), {
      listener: 'trunk',
      transport: 'TCP',
      address: FARM,
      port,
    });
  }

  beforeEach(() => {
    pod.connections.clear();
    pod.refusing.add(`${FARM}:5060`);
    const lost = {
      connectedTo: 'gone',
      peer: { address: FARM, port: 50_000 },
      stableContact: '10.0.0.2:5060',
    };
    call = addCall({ ...lost, remoteTarget: `sip:${FARM};transport=tcp` });
    connect(50_001);
  });

  test.each([481, 401])('a %d of one leads to the other', (status) => {
    connect(50_002);
    send(call, 'INFO');
    answer(FARM, status, { port: 50_002 });
    answer(FARM, 200, { port: 50_001 });
    expect([results(), call.record.legs[1].peer.port]).toEqual([[200], 50_001]);
  });

  test('a BYE that one denies reaches the other when it connects', () => {
    pod.pod.legService.hangUp(call, 1);
    answer(FARM, 481, { port: 50_001 });
    pod.clock.advance(60_000);
    connect(50_002);
    pod.clock.advance(3_000);
    expect([methods(FARM, 50_001), methods(FARM, 50_002)]).toEqual([['BYE'], ['BYE']]);
  });
});

test.each([HIDDEN, {}])('Trace 148: a request that returns to the cluster fails only its path: %j', (leg) => {
  const call = addCall(leg);
  send(call, 'INVITE');
  const { flow, text } = pod.sent.find((each) => each.text.startsWith('INVITE'));
  pod.receive(text, { ...flow, port: 33_000 });
  const refusal = pod.sent.at(-1).text;
  pod.receive(refusal, flow);
  pod.clock.advance(3_000);
  expect([message(refusal).status, results(), call.phase.name]).toEqual([482, [], 'up']);
});
