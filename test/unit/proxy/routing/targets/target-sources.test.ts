import { afterAll, describe, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { routingWarnings } from '../../../../../src/proxy/base/config-warnings/routing-warnings.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, endpointsRequest, message, requestText, TestPod } from '../../test-pod.ts';

const LISTED = '198.51.100.30';
const EDGE = '198.51.100.77';
const STRANGER = '192.0.2.66';
const PBX = '10.0.0.9';
const FROM_PBX = { ...CALLER, listener: 'trunk', address: PBX };

const directory = mkdtempSync(join(tmpdir(), 'sources-'));
writeFileSync(join(directory, 'username'), 'acme');
writeFileSync(join(directory, 'password'), 'secret');
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const carrier = (name = 'carrier', more = {}) => ({
  name,
  addresses: [LISTED],
  sources: ['198.51.100.0/24'],
  ...more,
});

function configWith(targets, { listener = {}, routes = undefined } = {}) {
  const transports = ['UDP', 'TCP'];
  return proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', transports, ...listener },
      { name: 'trunk', bind: '10.0.0.1', transports },
    ],
    targets: [...targets, { name: 'pbx', addresses: [PBX] }],
    routes: routes ?? [
      { from: 'public', to: 'pbx', via: 'trunk' },
      {
        from: 'trunk',
        to: targets[0].name,
        overflow: targets.slice(1).map(({ name }) => name),
        via: 'public',
      },
    ],
  });
}

const newPod = (targets, options = undefined) => new TestPod(configWith(targets, options));

let count = 0;

function requestFrom(address, { host = '203.0.113.1', method = 'INVITE', route = address } = {}) {
  const id = `c${count++}`;
  return requestText(method, `sip:100@${host}`, { branch: id })
    .replace('Call-ID: x', `Call-ID: ${id}\r\nRecord-Route: <sip:${route};lr>`)
    .replace('UDP 192.0.2.1', `UDP ${address}`);
}

/** The PBX answers a call. Returns that call; undefined if the pod has refused it. */
function callIn(pod, { address = EDGE, flow = {}, ...request } = {}) {
  const invite = requestFrom(address, request);
  pod.receive(invite, { ...CALLER, address, ...flow });
  const { callId } = message(invite);
  const sent = pod.sentTo(PBX, 'INVITE').find((each) => each.callId === callId);
  if (sent) pod.answer(sent, 200);
  const call = pod.pod.calls.withCallId(callId);
  if (call) pod.receive(endpointsRequest(call, 0, 'ACK', 1), { ...CALLER, address, ...flow });
  return call;
}

const targetOf = (call) => call.record.legs[0].target;
const CHALLENGE = [['WWW-Authenticate', 'Digest realm="r", nonce="n"']];

/** Challenges the last request of the pod, and returns whether it has sent any credentials. */
function givesPassword(pod) {
  const { flow, text } = pod.sent.findLast((each) => !each.text.startsWith('SIP/'));
  pod.receive(buildResponse(message(text), 401, { headers: CHALLENGE, toTag: 'far' }), flow);
  return pod.sent.some((each) => message(each.text).has(H.Authorization));
}

describe('a call from the sources of a target', () => {
  test('gets the Contact of that target, is read by its dialing, and names it in the CDR', () => {
    const pod = newPod([carrier('carrier', { contact: 'sbc.example:5060', dialing: { country: 'DE' } })]);
    const invite = requestFrom(EDGE).replace('sip:100@', 'sip:030123456@');
    pod.receive(invite, { ...CALLER, address: EDGE });
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 180);
    expect(pod.sentTo(EDGE, 'SIP/2.0 180')[0].contact.sipUri.host).toBe('sbc.example');
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 486);
    pod.clock.advance(1_000);
    expect(pod.cdrs).toMatchObject([{ sourceTarget: 'carrier', calledNumber: '+4930123456' }]);
  });

  test('belongs to a server that another target lists in that network', () => {
    const pod = newPod([carrier(), { name: 'office', addresses: [EDGE] }]);
    expect(targetOf(callIn(pod))).toBe('office');
  });

  test('takes a channel of that target, like a call to it', () => {
    const pod = newPod([carrier('carrier', { maxCalls: 2 })]);
    const first = callIn(pod);
    pod.receive(requestFrom(PBX), FROM_PBX);
    expect(callIn(pod)).toBeUndefined();
    pod.receive(requestFrom(PBX), FROM_PBX);
    expect(pod.finalStatuses).toEqual(['200', '503', '503']);
    expect(pod.cdrs[0]).toMatchObject({ rule: 'target_call_limit', sourceTarget: 'carrier' });
    pod.receive(endpointsRequest(first, 0, 'BYE', 2), { ...CALLER, address: EDGE });
    pod.answer(pod.sentTo(PBX, 'BYE')[0], 200);
    expect(callIn(pod)).toBeDefined();
  });

  test('is not held to the rates for calls to that target', () => {
    const pod = newPod([carrier('carrier', { callsPerSecond: 1, clusterCallsPerSecond: 1 })]);
    expect([callIn(pod), callIn(pod)].map(targetOf)).toEqual(['carrier', 'carrier']);
    pod.receive(requestFrom(PBX), FROM_PBX);
    expect(pod.sentTo(LISTED, 'INVITE')).toHaveLength(1);
  });
});

test('the calls of a target without sources do not count towards its maxCalls', () => {
  const pod = newPod([{ name: 'carrier', addresses: [LISTED], maxCalls: 1 }]);
  const calls = [callIn(pod, { address: LISTED }), callIn(pod, { address: LISTED })];
  expect(calls.map(targetOf)).toEqual(['carrier', 'carrier']);
});

describe('tenants that share a network', () => {
  const byContact = ['one', 'two'].map((name) => carrier(name, { contact: `${name}.sbc.example:5061` }));
  const byDomain = ['one', 'two'].map((name) => carrier(name, { calledDomains: [`${name}.sbc.example`] }));

  describe.each([
    ['contact', byContact],
    ['calledDomains', byDomain],
  ])('are told apart by %s', (_setting, targets) => {
    test.each([
      ['one.sbc.example', 'one'],
      ['Two.SBC.example.:5061', 'two'],
      ['other.example', ''],
      ['203.0.113.1', ''],
    ])('in a call to %s', (host, name) => {
      const pod = newPod(targets);
      const calls = [EDGE, LISTED].map((address) => callIn(pod, { address, host }));
      expect(calls.map(targetOf)).toEqual([name, name]);
    });

    test('also on a connection that the pod has opened for the other tenant', () => {
      const flow = { transport: 'TCP', target: 'one' };
      expect(targetOf(callIn(newPod(targets), { flow, host: 'two.sbc.example' }))).toBe('two');
    });
  });

  test('leave the other hosts to a target without calledDomains', () => {
    const pod = newPod([...byDomain, carrier('rest')]);
    expect(targetOf(callIn(pod, { host: 'other.example' }))).toBe('rest');
  });

  test.each([
    ['one.sbc.example', EDGE, [40_000]],
    ['two.sbc.example', EDGE, []],
    ['one.sbc.example', '198.51.100.78', []],
  ])('a connection for %s from %s has these ports for a call of the first: %j', (host, address, ports) => {
    const pod = newPod(byDomain);
    const call = callIn(pod, { host: 'one.sbc.example', flow: { transport: 'TCP', port: 39_000 } });
    pod.connections.add(`${address}:40000`);
    const ping = requestFrom(EDGE, { host, method: 'OPTIONS' }).replace('sip:100@', 'sip:');
    pod.receive(ping, { ...CALLER, address, port: 40_000, transport: 'TCP' });
    expect(pod.pod.peerFlows.of(call.record.legs[0]).map(({ port }) => port)).toEqual(ports);
  });
});

describe('the password of a target', () => {
  const targets = [carrier('carrier', { credentials: { directory } })];

  describe.each([
    [EDGE, EDGE, false],
    [EDGE, STRANGER, false],
    [LISTED, STRANGER, false],
    [EDGE, LISTED, false],
    [LISTED, LISTED, true],
  ])('in a call from %s whose route leads to %s, is used: %s,', (address, route, isUsed) => {
    test('for a request of the other endpoint', () => {
      const pod = newPod(targets);
      pod.receive(endpointsRequest(callIn(pod, { address, route }), 1, 'INFO', 2), FROM_PBX);
      expect(pod.sentTo(route, 'INFO')).toHaveLength(1);
      expect(givesPassword(pod)).toBe(isUsed);
    });

    test('for a request of the next owner', () => {
      const { record } = callIn(newPod(targets), { address, route });
      const next = newPod(targets);
      next.pod.legService.hangUp(decodeRecord(encodeRecord(record)), 0);
      expect(givesPassword(next)).toBe(isUsed);
    });

    test('for an INVITE that replaces the call', () => {
      const pod = newPod(targets);
      const { callId, localTag, remoteTag } = callIn(pod, { address, route }).record.legs[1];
      const replaces = `Replaces: ${callId};to-tag=${localTag};from-tag=${remoteTag}\r\nContact:`;
      pod.receive(requestFrom(PBX).replace('Contact:', replaces), FROM_PBX);
      expect(pod.sentTo(route, 'INVITE')).toHaveLength(1);
      expect(givesPassword(pod)).toBe(isUsed);
    });
  });

  test('is still used at any server of a call to that target', () => {
    const pod = newPod(targets);
    pod.receive(requestFrom(PBX), FROM_PBX);
    const headers = [['Contact', `<sip:${EDGE}>`]];
    pod.receive(buildResponse(pod.sentTo(LISTED, 'INVITE')[0], 200, { toTag: 'far', headers }));
    const [call] = pod.pod.calls.values();
    pod.receive(endpointsRequest(call, 0, 'INFO', 2), FROM_PBX);
    expect([pod.sentTo(EDGE, 'INFO').length, givesPassword(pod)]).toEqual([1, true]);
  });
});

test('a call to the Contact of a caller from sources goes to the addresses of the target, which alone get its headers', () => {
  const pod = newPod([
    carrier('carrier', { rewrite: { setHeaders: [{ name: 'X-Token', value: 'secret' }] } }),
  ]);
  callIn(pod);
  const { uri } = pod.sentTo(PBX, 'INVITE')[0].contact;
  pod.receive(requestFrom(PBX).replace('sip:100@203.0.113.1', uri), FROM_PBX);
  expect(pod.sentTo(EDGE, 'INVITE')).toEqual([]);
  expect(pod.sentTo(LISTED, 'INVITE')[0].named('X-Token')).toBe('secret');
});

describe('the sources of a target', () => {
  const hairpin = [
    { from: 'public', match: { requestUri: '+*' }, to: 'carrier', via: 'public' },
    { from: 'public', to: 'pbx', via: 'trunk' },
  ];
  const statusesAt = (listener, options) => {
    const pod = newPod([carrier()], options);
    callIn(pod, { flow: { listener } });
    return pod.finalStatuses;
  };

  test.each([
    ['the listener that faces it', 'public', {}, '200'],
    ['the listener whose routes lead to it', 'trunk', {}, '403'],
    ['a listener that sends to it, but also has a route to it', 'public', { routes: hairpin }, '403'],
    ['a listener with other sources', 'public', { listener: { sources: [LISTED] } }, '403'],
    ['a listener that lists them', 'public', { routes: hairpin, listener: { sources: [EDGE] } }, '200'],
  ])('get from %s (%s, %j) the status %s', (_what, listener, options, status) => {
    expect(statusesAt(listener, options)).toEqual([status]);
    const warnings = routingWarnings(configWith([carrier()], options));
    expect(warnings).toHaveLength(Number(options.routes !== undefined && status === '403'));
  });

  test.each([
    [{ sources: ['0.0.0.0/0'] }, 'stands for everybody'],
    [{ sources: ['carrier.example'] }, 'an address or a network'],
    [{ calledDomains: ['sbc.example:5061'] }, 'calledDomains'],
    [{ mediaRelays: {} }, 'is not for media relays'],
  ])('are refused with %j', (more, text) => {
    expect(() => configWith([carrier('carrier', more)])).toThrow(text);
  });
});

test.each([
  [EDGE, 202, 1],
  ['198.51.100.78', 403, 0],
])('with transfers: Handle, a REFER from %s in a call from sources gets %d', (address, status, invites) => {
  const pod = newPod([carrier('carrier', { transfers: 'Handle', maxCalls: 1 })]);
  const sdp =
    'v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=-\r\nc=IN IP4 192.0.2.1\r\nt=0 0\r\nm=audio 4000 RTP/AVP 8\r\n';
  const withSdp = (text) =>
    text.replace('Content-Length: 0', `Content-Type: application/sdp\r\nContent-Length: ${sdp.length}`) + sdp;
  const flow = { ...CALLER, address: EDGE };
  pod.receive(withSdp(requestFrom(EDGE)), flow);
  const headers = [['Contact', `<sip:${PBX}>`]];
  pod.receive(withSdp(buildResponse(pod.sentTo(PBX, 'INVITE')[0], 200, { toTag: 'far', headers })), FROM_PBX);
  const [call] = pod.pod.calls.values();
  pod.receive(endpointsRequest(call, 0, 'ACK', 1), flow);
  const refer = endpointsRequest(call, 0, 'REFER', 2).replace(
    'Contact:',
    'Refer-To: <sip:200@x>\r\nContact:',
  );
  pod.receive(refer, { ...flow, address });
  pod.clock.advance(200);
  expect(pod.finalStatuses.at(-1)).toBe(String(status));
  expect([pod.sentTo(PBX, 'INVITE sip:200@').length, pod.sentTo(PBX, 'REFER').length]).toEqual([invites, 0]);
});

test('of two accounts at one carrier, the account that was called answers the challenge to a REFER', () => {
  const accounts = ['200', '100'].map((user) =>
    carrier(`account-${user}`, {
      credentials: { directory },
      register: { address: `${user}@carrier.example`, via: 'public' },
    }),
  );
  const pod = newPod(accounts);
  const call = callIn(pod, { address: LISTED });
  const refer = endpointsRequest(call, 1, 'REFER', 2).replace(
    'Contact:',
    'Refer-To: <tel:+49301>\r\nContact:',
  );
  pod.receive(refer, FROM_PBX);
  expect([targetOf(call), pod.sentTo(LISTED, 'REFER').length, givesPassword(pod)]).toEqual([
    'account-100',
    1,
    true,
  ]);
});

test('a request follows the Record-Route of a carrier over TCP, although its Contact asks for TLS', () => {
  const pod = newPod([carrier('carrier', { addresses: [`${LISTED};transport=tcp`] })]);
  pod.receive(requestFrom(PBX), FROM_PBX);
  const headers = [
    ['Record-Route', `<sip:${EDGE}:5070;transport=tcp;lr>`],
    ['Contact', '<sip:198.51.100.78:5070;transport=tls>'],
  ];
  pod.receive(buildResponse(pod.sentTo(LISTED, 'INVITE')[0], 200, { toTag: 'far', headers }));
  const [call] = pod.pod.calls.values();
  pod.receive(endpointsRequest(call, 0, 'ACK', 1), FROM_PBX);
  expect(pod.sent.at(-1).flow).toMatchObject({ address: EDGE, port: 5070, transport: 'TCP' });
});
