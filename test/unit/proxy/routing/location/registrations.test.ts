import { beforeEach, describe, expect, test } from '@jest/globals';
import { NO_GROUP } from '../../../../../src/proxy/cluster/placement.ts';
import { decodeBinding } from '../../../../../src/proxy/routing/location/binding.ts';
import type { Flow } from '../../../../../src/proxy/transport/flow.ts';
import { buildResponse, H, uriOf } from '../../../../../src/sip/index.ts';
import { EPOCH, proxyConfig, SHARD, takenOver } from '../../fakes.ts';
import { requestText } from '../../test-pod.ts';
import { CONTACT, FROM_REGISTRAR, newPhonePod, PHONE, PhonePod, REGISTRAR } from './phone-pod.ts';

const OTHER: Flow = { ...PHONE, address: '198.51.100.8' };
const OVER_TCP: Flow = { ...PHONE, transport: 'TCP' };

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod();
});

describe('a REGISTER', () => {
  test('reaches the registrar with the Contact of the phone and a Path of the pod (RFC 3327)', () => {
    pod.register();
    const relayed = pod.lastTo(REGISTRAR, 'REGISTER');
    expect(relayed.get(H.Contact)).toBe(`<${CONTACT}>`);
    expect(relayed.get(H.Path)).toMatch(/^<sip:[0-9a-f]{43}c@10\.0\.0\.1:5060;lr>$/);
    expect(relayed.list(H.Supported)).toEqual(['path']);
  });

  test('of a phone that keeps its flow gets a Path that says so (RFC 5626)', () => {
    const contact = `<${CONTACT}>;reg-id=1;+sip.instance="<urn:uuid:1>"`;
    pod.register(PHONE, { contact });
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path)).toMatch(/;lr;ob>$/);
  });

  test('gets the response of the registrar without the Path', () => {
    pod.register();
    pod.registrarAnswers(401);
    pod.registrarAnswers(200);
    const responses = pod.sentTo(PHONE.address, 'SIP/2.0 ');
    expect(responses.map(({ status }) => status)).toEqual([401]);
    expect(responses[0]?.get(H.Path)).toBeUndefined();
    expect(responses[0]?.get(H.ServiceRoute)).toBe('<sip:example.com;lr>');
  });

  test('makes a binding only if the registrar accepts it', () => {
    pod.register();
    pod.registrarAnswers(401);
    expect(pod.bindings()).toEqual([]);
    pod.registered();
    expect(pod.bindings()).toMatchObject([{ contact: CONTACT, flow: PHONE, pod: 'a', shard: SHARD }]);
    expect(pod.mesh.records).toEqual([`put phone:${pod.bindings()[0]?.id}`]);
  });

  test('gets a new challenge if its credentials were seen from another address', () => {
    const headers = 'Authorization: Digest username="alice", realm="r", nonce="n", response="0"\r\n';
    const authorization = (flow: Flow): string | undefined => {
      pod.register(flow, { headers, callId: 'y', contact: '<sip:mallory@198.51.100.8>' });
      return pod.lastTo(REGISTRAR, 'REGISTER').get(H.Authorization);
    };
    pod.registered(PHONE, { headers });
    expect(authorization(OTHER)).toBeUndefined();
    expect(authorization({ ...PHONE, port: 5060 })).toContain('nonce="n"');
  });

  test('moves the binding of a phone that registers over another flow, and keeps its token', () => {
    const path = pod.registered();
    pod.register(OTHER);
    pod.registrarAnswers(403);
    expect(pod.bindings()[0]?.flow).toEqual(PHONE);
    expect(pod.registered(OTHER)).toBe(path);
    expect(pod.bindings()).toMatchObject([{ flow: OTHER }]);
  });

  test('ends one binding, or all with the Contact *', () => {
    pod.registered();
    pod.registered(OTHER, { callId: 'y', contact: '<sip:alice@192.168.1.9>' });
    expect(pod.bindings()).toHaveLength(2);
    pod.registered(PHONE, { expires: 0 });
    expect(pod.bindings()).toMatchObject([{ flow: OTHER }]);
    pod.register(OTHER, { contact: '*', expires: 0 });
    pod.registrarAnswers(200, '');
    expect(pod.bindings()).toEqual([]);
  });

  test('creates a binding that expires unless the phone refreshes it', () => {
    pod.registered();
    pod.clock.advance(60_000);
    expect(pod.bindings()).toHaveLength(1);
    pod.clock.advance(60_000);
    expect(pod.bindings()).toEqual([]);
    expect(pod.mesh.records.at(-1)).toMatch(/^end phone:/);
  });

  test('without a Contact is only a query', () => {
    pod.register(PHONE, { contact: '' });
    expect(pod.lastTo(REGISTRAR, 'REGISTER').get(H.Path)).toBeUndefined();
    pod.registrarAnswers(200, `<${CONTACT}>`);
    expect(pod.bindings()).toEqual([]);
  });

  test('goes to the pod that owns the shard of its address of record', () => {
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    pod.register();
    expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'handle' } });
  });

  test('gets 503 if the pod has its maximum, unless the phone is registered already', () => {
    pod = new PhonePod({ ...pod.config, limits: { ...pod.config.limits, registrations: 1 } });
    pod.registered();
    pod.registered(OTHER);
    pod.register(OTHER, { callId: 'y', contact: '<sip:alice@192.168.1.9>' });
    expect(pod.sentTo(OTHER.address, 'SIP/2.0 ').map(({ status }) => status)).toEqual([200, 503]);
  });

  test('replaces the binding of another first REGISTER that was open at the same time, whose Path stays valid', () => {
    pod.register();
    const first = pod.lastTo(REGISTRAR, 'REGISTER');
    const path = pod.registered();
    pod.receive(buildResponse(first, 200, { toTag: 'r' }), FROM_REGISTRAR);
    expect(pod.bindings()).toHaveLength(1);
    expect(path).not.toContain(pod.bindings()[0]?.id);
    pod.call(path);
    expect(pod.sentTo(PHONE.address, 'INVITE ')).toHaveLength(1);
  });

  test('gets 400 if its Contact is too long to keep', () => {
    pod.register(PHONE, { contact: `<sip:${'a'.repeat(2000)}@b>` });
    expect(pod.sentTo(PHONE.address, 'SIP/2.0 ').map(({ status }) => status)).toEqual([400]);
  });
});

describe('a request for a registered phone', () => {
  test('is sent over the flow of the phone, to the Contact that it registered', () => {
    pod.call(pod.registered());
    const invite = pod.sent.find(({ text }) => text.startsWith(`INVITE ${CONTACT} `));
    expect(invite?.flow).toMatchObject(PHONE);
    expect(invite?.text).not.toContain('Route:');
  });

  test('gets the media relays of the route by which the phone registered', () => {
    const route = {
      from: 'public',
      match: { methods: ['REGISTER'] },
      to: 'pbx',
      via: 'trunk',
      media: 'relays',
    };
    const targets = [
      { name: 'pbx', addresses: [REGISTRAR] },
      { name: 'relays', addresses: ['10.0.0.8:2223'], mediaRelays: {} },
    ];
    pod = new PhonePod(proxyConfig({ routes: [route], targets }));
    pod.call(pod.registered());
    // No relay responds yet.
    expect(pod.finals()).toEqual([503]);
  });

  test.each(['NOTIFY', 'OPTIONS', 'INFO', 'PUBLISH'])('may be a %s outside any dialog', (method) => {
    pod.call(pod.registered(), method);
    expect(pod.sentTo(PHONE.address, `${method} `)).toHaveLength(1);
  });

  test('gets 405 if its method needs a dialog', () => {
    pod.call(pod.registered(), 'UPDATE');
    expect(pod.finals()).toEqual([405]);
  });

  test('may begin a subscription', () => {
    pod.call(pod.registered(), 'SUBSCRIBE');
    pod.answer(pod.sentTo(PHONE.address, `SUBSCRIBE ${CONTACT}`)[0], 200);
    expect(pod.finals()).toEqual([200]);
    expect(pod.pod.calls.size).toBe(1);
  });

  test('gets 403 if nobody has made the token, and 480 if the phone is not registered', () => {
    const path = pod.registered();
    pod.call(path.replace('00000', '00001'));
    pod.registered(PHONE, { expires: 0 });
    pod.call(path);
    expect(pod.finals()).toEqual([403, 480]);
  });

  test('gets 403 if its source may not begin calls', () => {
    const path = pod.registered();
    pod = new PhonePod(
      proxyConfig({ listeners: [{ name: 'trunk', bind: '10.0.0.1', sources: ['10.0.0.0/24'] }], routes: [] }),
    );
    const text = requestText('INVITE', CONTACT).replace('Max-Forwards', `Route: <${path}>\r\nMax-Forwards`);
    pod.receive(text, { ...FROM_REGISTRAR, address: '198.51.100.66' });
    expect(pod.lines).toEqual(['SIP/2.0 403 Forbidden']);
  });

  test('goes to the pod with the flow, and with the binding', () => {
    const path = pod.registered({ ...PHONE });
    const [binding] = pod.bindings();
    if (!binding) throw new Error('not registered');
    pod.pod.registrations.save({ ...binding, pod: 'b' });
    pod.mesh.setAlive('b');
    pod.mesh.lose('u', 'b');
    pod.pod.shards.replace([SHARD, 'u'].map((shard) => ({ shard, group: NO_GROUP })));
    pod.call(path);
    const { message } = pod.mesh.sent.at(-1) ?? {};
    if (message?.kind !== 'handle') throw new Error('not forwarded');
    expect(decodeBinding(message.binding ?? new Uint8Array())).toMatchObject({ id: binding.id, pod: 'b' });
  });

  test.each([PHONE, OVER_TCP])(
    'is sent through the pod with the flow if that pod has no shard for a call',
    (flow) => {
      pod.mesh.setAlive('b');
      pod.call(pod.registered({ ...flow, via: 'b' }));
      expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'emit', flow } });
      expect(pod.bindings()).toMatchObject([{ flow, pod: 'b' }]);
    },
  );

  test('that another pod has sent with the binding is sent over the flow of this pod', () => {
    const path = pod.registered();
    const payload = pod.pod.records.read(SHARD, `phone:${pod.bindings()[0]?.id ?? ''}`);
    pod.mesh.setAlive('b');
    pod.mesh.owners.set('u', 'a');
    pod.mesh.own('u');
    pod.mesh.lose(SHARD, 'b');
    const text = requestText('MESSAGE', CONTACT).replace('Max-Forwards', `Route: <${path}>\r\nMax-Forwards`);
    const { dispatcher } = pod.pod;
    dispatcher.receiveForwarded(
      'b',
      text,
      { ...FROM_REGISTRAR, via: 'b' },
      payload ? { binding: payload } : {},
    );
    expect(pod.sentTo(PHONE.address, 'MESSAGE ')).toHaveLength(1);
  });

  test('goes back to the owner if it is a call, and this pod has just lost its last shard', () => {
    const path = pod.registered();
    const binding = pod.pod.records.read(SHARD, `phone:${pod.bindings()[0]?.id ?? ''}`);
    pod.mesh.setAlive('b');
    pod.mesh.lose(SHARD, 'b');
    const text = requestText('INVITE', CONTACT).replace('Max-Forwards', `Route: <${path}>\r\nMax-Forwards`);
    pod.pod.dispatcher.receiveForwarded('b', text, { ...FROM_REGISTRAR, via: 'b' }, { binding });
    pod.clock.advance(150);
    expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'handle', text } });
  });
});

describe('a phone whose flow has ended', () => {
  test('gets the call when it has registered again', () => {
    pod.connections.add('198.51.100.7:40000');
    const path = pod.registered(OVER_TCP);
    pod.connections.clear();
    pod.call(path);
    pod.clock.advance(5_000);
    expect(pod.sentTo(PHONE.address, 'INVITE ')).toEqual([]);
    pod.connections.add('198.51.100.8:40000');
    pod.registered({ ...OTHER, transport: 'TCP' });
    pod.clock.advance(100);
    expect(pod.sentTo(OTHER.address, 'INVITE ')).toHaveLength(1);
  });

  test('is given 10 s; then its caller gets 480', () => {
    const path = pod.registered(OVER_TCP);
    pod.call(path);
    pod.clock.advance(9_900);
    expect(pod.finals()).toEqual([]);
    pod.clock.advance(300);
    expect(pod.finals()).toEqual([480]);
  });

  // The pod that died may have had another name for the listener.
  test.each(['public', 'outside'])(
    'is called from here after the death of its pod, if it answers an OPTIONS from here (%s)',
    (listener) => {
      const path = pod.registered();
      const [binding] = pod.bindings();
      if (!binding) throw new Error('not registered');
      pod.pod.registrations.save({ ...binding, pod: 'dead', flow: { ...binding.flow, listener } });
      pod.call(path);
      expect(pod.sentTo(PHONE.address, 'INVITE ')).toEqual([]);
      const probe = pod.lastTo(PHONE.address, 'OPTIONS');
      pod.receive(buildResponse(probe, 200, { toTag: 'p' }), PHONE);
      pod.clock.advance(100);
      expect(pod.sentTo(PHONE.address, 'INVITE ')).toHaveLength(1);
    },
  );

  test('is reported to the owner of its registration, which waits for the phone', () => {
    const path = pod.registered(OVER_TCP);
    const [binding] = pod.bindings();
    if (!binding) throw new Error('not registered');
    pod.mesh.setAlive('b');
    pod.pod.registrations.save({ ...binding, pod: 'b' });
    const payload = pod.pod.records.read(SHARD, `phone:${binding.id}`);
    const text = requestText('INVITE', CONTACT).replace('Max-Forwards', `Route: <${path}>\r\nMax-Forwards`);
    const { dispatcher, held } = pod.pod;
    dispatcher.receiveForwarded(
      'b',
      text,
      { ...FROM_REGISTRAR, via: 'b' },
      payload ? { binding: payload } : {},
    );
    expect(pod.bindings()[0]?.pod).toBe('');
    expect(held.size).toBe(1);
  });
});

describe('the bindings of a shard', () => {
  test('come with it after the death of its owner, and go with it', () => {
    pod.registered();
    const [binding] = pod.bindings();
    const bytes = pod.pod.records.read(SHARD, `phone:${binding?.id ?? ''}`) ?? new Uint8Array();
    const copy = { shard: SHARD, id: `phone:${binding?.id ?? ''}`, epoch: EPOCH, version: 1, bytes };
    const next = newPhonePod();
    next.events.dispatch(takenOver([copy], { reason: 'dead' }));
    expect(next.pod.registrations.ofAor('alice@example.com')).toEqual([binding]);
    next.mesh.owners.set(SHARD, 'b');
    next.events.dispatch({
      kind: 'lost',
      shard: SHARD,
      epoch: EPOCH,
      owner: { pod: 'b', epoch: EPOCH, boot: 'x' },
    });
    expect(next.pod.registrations.size).toBe(0);
  });
});

describe('with a registrar that does not know Path', () => {
  beforeEach(() => {
    pod = newPhonePod({ header: 'Contact', address: 'sip.example.com:5070' });
  });

  test('the Contact names the pod there, and the phone itself in the response', () => {
    pod.register(PHONE, { contact: `"Alice" <${CONTACT}>;q=0.5` });
    const relayed = pod.lastTo(REGISTRAR, 'REGISTER');
    expect(relayed.get(H.Contact)).toMatch(
      /^"Alice" <sip:alice@sip\.example\.com:5070;user=ip;rh=[0-9a-f]{43}c>;q=0\.5$/,
    );
    expect(relayed.get(H.Path)).toBeUndefined();
    pod.registrarAnswers(200, `<sip:alice@other>;expires=5, ${relayed.get(H.Contact) ?? ''};expires=60`);
    const [response] = pod.sentTo(PHONE.address, 'SIP/2.0 200');
    expect(response?.list(H.Contact)).toEqual([
      '<sip:alice@other>;expires=5',
      `"Alice" <${CONTACT}>;q=0.5;expires=60`,
    ]);
  });

  test('calls to that Contact reach the phone', () => {
    pod.register();
    const relayed = pod.lastTo(REGISTRAR, 'REGISTER');
    pod.registrarAnswers(200);
    pod.receive(requestText('INVITE', uriOf(relayed.get(H.Contact) ?? '')), FROM_REGISTRAR);
    expect(pod.sentTo(PHONE.address, `INVITE ${CONTACT} `)).toHaveLength(1);
  });
});
