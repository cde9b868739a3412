import { describe, expect, test } from '@jest/globals';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { previewedHosts } from '../../../../../src/proxy/routing/previewed-hosts.ts';
import { H, parseUri } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, endpointsRequest, message, requestText, TestPod } from '../../test-pod.ts';
import { CARRIER as DIALLED_CARRIER, TransferringPod } from '../../b2bua/transfers/transferring-pod.ts';

const CARRIER = '198.51.100.30';
const PBX = '10.0.0.9';
const FROM_PBX = { ...CALLER, listener: 'trunk', address: PBX };
const FROM_CARRIER = { ...CALLER, address: CARRIER };

function configWith({ carrier = {}, pbx = {}, routes = [], listeners = undefined } = {}) {
  const config = proxyConfig({
    dnsNames: ['in.example.com', '10.0.0.100'],
    listeners: listeners ?? [
      { name: 'public', bind: '203.0.113.1', sources: ['any'], contact: 'sbc.example.com:5060' },
      { name: 'trunk', bind: '10.0.0.1', port: 5070, contact: 'vip.example.com:5070' },
    ],
    targets: [
      { name: 'carrier', addresses: [`${CARRIER}:5080`], ...carrier },
      { name: 'pbx', addresses: [PBX], ...pbx },
    ],
    routes: [
      ...routes,
      { from: 'public', to: 'pbx', via: listeners ? 'public' : 'trunk' },
      ...(listeners ? [] : [{ from: 'trunk', to: 'carrier', via: 'public' }]),
    ],
  });
  return { ...config, serviceNames: ['farm', 'farm.telephony'] };
}

/** What the target gets of a new request. The preview of an INVITE must show the same URIs. */
function sent(config, uri, flow = FROM_PBX, method = 'INVITE') {
  const pod = new TestPod(config);
  const request = requestText(method, uri).replace(
    '<sip:c@d>',
    method === 'INVITE' ? `<${uri}>` : '<sip:a@b>',
  );
  pod.receive(request, flow);
  const [got] = pod.sentTo(flow === FROM_PBX ? CARRIER : PBX, method);
  if (method !== 'INVITE') return got;
  const planned = message(previewInvite(request, config, flow).sent);
  expect([planned.requestUri, planned.to]).toEqual([got.requestUri, got.to]);
  return got;
}

describe('in a call and in its preview,', () => {
  test.each([
    '10.0.0.1:5070',
    '10.0.0.100:5070',
    'in.example.com',
    'IN.example.com.:5070;transport=tcp',
    'vip.example.com',
    'farm:5070',
    'farm.telephony',
    'farm.telephony.svc:5070',
    'farm.telephony.svc.cluster.local:5070',
  ])('a carrier gets its own host instead of %s', (host) => {
    expect(sent(configWith(), `sip:+49301@${host}`).requestUri).toBe(`sip:+49301@${CARRIER}:5080`);
  });

  test.each([
    'sip:1@carrier.example',
    'sip:1@x.in.example.com',
    'sip:1@farm.com',
    'sip:1@farm-db.telephony.svc',
    'sip:1@10.0.0.1:5060',
    'sip:1@10.0.0.77:5070',
    'tel:+49301',
  ])('a carrier gets %s as it was dialled', (uri) => {
    expect(sent(configWith(), uri).requestUri).toBe(uri);
  });

  test.each([
    ['sip:+49301@any.example:5070;user=phone', `sip:+49301@${CARRIER}:5080;user=phone`],
    ['tel:+49301', `sip:+49301@${CARRIER}:5080;user=phone`],
  ])('requestHost: Own gives %s the host of the carrier, also in To', (uri, expected) => {
    const { requestUri, to } = sent(configWith({ carrier: { requestHost: 'Own' } }), uri);
    expect([requestUri, to]).toEqual([expected, `<${expected.replace(':5080', '')}>`]);
  });

  test('the domains of a rewrite win over requestHost: Own', () => {
    const rewrite = { requestUri: { domain: 'a.example' }, to: { domain: 'b.example' } };
    const { requestUri, to } = sent(
      configWith({ carrier: { requestHost: 'Own', rewrite } }),
      'sip:1@any.example',
    );
    expect([requestUri, to]).toEqual(['sip:1@a.example', '<sip:1@b.example>']);
  });

  const registering = [{ from: 'public', match: { methods: ['REGISTER'] }, to: 'pbx', via: 'trunk' }];

  test.each([
    ['a registrar', { routes: registering }, 'in.example.com'],
    ['a registrar', { routes: registering }, 'farm.telephony.svc'],
    ['a PBX with requestHost: Dialled', { pbx: { requestHost: 'Dialled' } }, 'in.example.com'],
    ['a PBX in a private network', {}, 'sbc.example.com:5061'],
  ])('%s (%j) keeps the domain %s, but gets no address of a pod', (_who, settings, host) => {
    const uriFor = (each) => sent(configWith(settings), `sip:100@${each}`, FROM_CARRIER).requestUri;
    expect([host, '203.0.113.1'].map(uriFor)).toEqual([`sip:100@${host}`, `sip:100@${PBX}:5060`]);
  });

  test('a REGISTER keeps a name of the cluster', () => {
    const register = sent(
      configWith({ routes: registering }),
      'sip:in.example.com',
      FROM_CARRIER,
      'REGISTER',
    );
    expect(register.requestUri).toBe('sip:in.example.com');
  });
});

test.each([
  ['pods.example', 'pods.example'],
  ['in.example.com', undefined],
  [CARRIER, undefined],
])('for a call to %s, the preview points out the foreign host %s', (host, keptHost) => {
  expect(previewInvite(requestText('INVITE', `sip:1@${host}`), configWith(), FROM_PBX).keptHost).toBe(
    keptHost,
  );
});

test('the pod itself answers an OPTIONS for a name of the cluster', () => {
  const routes = [{ from: 'trunk', match: { methods: ['OPTIONS'] }, to: 'carrier', via: 'public' }];
  const pod = new TestPod(configWith({ routes }));
  pod.receive(requestText('OPTIONS', 'sip:farm.telephony.svc:5070'), FROM_PBX);
  expect(pod.lines).toEqual(['SIP/2.0 200 OK']);
});

test.each([
  ['10.244.3.9:5070', true],
  ['10.244.3.9:5080', false],
  ['edge-1.sip.example:5070', true],
  ['a.b.sip.example:5070', false],
  ['nat.example:6001', true],
])('the preview of a SipCluster takes %s for a pod: %s', (host, isPod) => {
  const advertise = { hostname: '{pod}.sip.example', map: { 'edge-0': 'nat.example:6001' } };
  const hosts = previewedHosts({ listeners: [{ port: 5070, advertise }], targets: [] });
  expect(hosts.isNamedBy(parseUri(`sip:1@${host}`))).toBe(isPod);
});

test.each([
  [{}, `sip:030123456@${DIALLED_CARRIER}:5060;user=phone`, `<sip:030123456@${DIALLED_CARRIER};user=phone>`],
  [{ requestHost: 'Dialled' }, 'tel:030123456', '<tel:030123456>'],
])('a target with %j gets a transfer to a tel URI as %s', (carrier, requestUri, to) => {
  const pod = new TransferringPod({ carrier });
  pod.talk();
  expect(pod.refer('tel:030123456')).toBe(202);
  expect(pod.sentTo(DIALLED_CARRIER, 'INVITE')).toMatchObject([{ requestUri, to }]);
});

describe('the Refer-To of a PBX in a call from a carrier', () => {
  function passed(config, referTo, dialled = 'sip:100@203.0.113.1') {
    const pod = new TestPod(config);
    pod.receive(requestText('INVITE', dialled), FROM_CARRIER);
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 200);
    const [call] = pod.pod.calls.values();
    pod.receive(endpointsRequest(call, 0, 'ACK', 1), FROM_CARRIER);
    const refer = endpointsRequest(call, 1, 'REFER', 2).replace(
      'Contact:',
      `Refer-To: ${referTo}\r\nContact:`,
    );
    pod.receive(refer, { ...FROM_PBX, listener: call.record.legs[1].listener });
    return message(pod.sent.find(({ text }) => text.startsWith('REFER')).text).get(H.ReferTo);
  }
  const rewrite = { requestUri: { domain: 'acme.example', prefixes: [{ strip: '0', add: '+49' }] } };

  test.each([
    ['<sip:0301@10.0.0.1:5070>', '<sip:+49301@acme.example>'],
    [
      '"Desk" <sip:0301@in.example.com?User-to-User=a%3Bb>;x',
      '"Desk" <sip:+49301@acme.example?User-to-User=a%3Bb>;x',
    ],
    ['sip:0301@farm:5070', '<sip:+49301@acme.example>'],
    ['tel:0301', '<sip:+49301@acme.example;user=phone>'],
  ])('is written like the Request-URI of a call: %s', (given, expected) => {
    expect(passed(configWith({ carrier: { rewrite } }), given)).toBe(expected);
  });

  test('has the address of a carrier without rules, but a tel URI stays', () => {
    expect(passed(configWith(), '<sip:0301@10.0.0.1:5070>')).toBe(`<sip:0301@${CARRIER}:5080>`);
    expect(passed(configWith(), 'tel:+49301')).toBe('tel:+49301');
  });

  test.each([
    ['another host', '<sip:0301@agents.example>'],
    ['the address at which the carrier reaches the pod', '<sip:200@203.0.113.1>'],
    ['the contact of the carrier', '<sip:200@sbc.example.com>'],
    ['a call that it replaces', '<sip:0301@10.0.0.1:5070?Replaces=a%3Bto-tag%3D1%3Bfrom-tag%3D2>'],
    ['a number that the routes send elsewhere', '<sip:77@10.0.0.1:5070>'],
    ['a number that the routes redirect', '<sip:0900@10.0.0.1:5070>'],
  ])('stays if it names %s', (_what, referTo) => {
    const routes = [
      { from: 'trunk', match: { requestUri: '77*' }, to: 'pbx', via: 'trunk' },
      { from: 'trunk', match: { requestUri: '0900*' }, redirect: { contacts: ['sip:a.example'] } },
    ];
    expect(passed(configWith({ routes, carrier: { rewrite, requestHost: 'Own' } }), referTo)).toBe(referTo);
  });

  test('stays if it has the name that the carrier has dialled, or if the carrier has requestHost: Dialled', () => {
    const referTo = '<sip:200@in.example.com>';
    expect(passed(configWith(), referTo, 'sip:100@in.example.com')).toBe(referTo);
    const atPod = '<sip:200@10.0.0.1:5070>';
    expect(passed(configWith({ carrier: { requestHost: 'Dialled' } }), atPod)).toBe(atPod);
  });

  test.each([
    [{}, '<sip:0301@203.0.113.1>'],
    [{ rewrite }, '<sip:+49301@acme.example>'],
  ])('at the same listener, becomes for a carrier with %j: %s', (carrier, expected) => {
    const listeners = [{ name: 'public', bind: '203.0.113.1' }];
    const routes = [{ from: 'public', match: { source: [PBX] }, to: 'carrier', via: 'public' }];
    expect(passed(configWith({ carrier, listeners, routes }), '<sip:0301@203.0.113.1>')).toBe(expected);
  });
});
