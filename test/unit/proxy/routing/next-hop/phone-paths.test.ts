import { beforeEach, describe, expect, test } from '@jest/globals';
import { buildCancel } from '../../../../../src/dialog/messages/cancel.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { AccountPod, AGENT, CARRIER, TABLE, tableOf, textOf } from '../../b2bua/registrar/account-pod.ts';
import { message, requestText } from '../../test-pod.ts';
import { CONTACT, FROM_REGISTRAR, newPhonePod, PHONE } from '../location/phone-pod.ts';

const INSTANCE = ';+sip.instance="<urn:uuid:1>"';
const NEXT_PORT = 41_000;

/** A pod that is the registrar of the phone. */
async function withAccount() {
  const pod = new AccountPod(await tableOf(TABLE));
  return {
    pod,
    caller: CARRIER,
    register: (flow, { instance = INSTANCE, isOtherAccount = false } = {}) =>
      pod.register({ flow, contact: `<${CONTACT}>${instance}` }, isOtherAccount ? AGENT : undefined),
    invite: () => textOf({ user: 'office', flow: CARRIER }),
  };
}

/** A pod between the phone and its registrar. */
function withPath() {
  const pod = newPhonePod();
  let path;
  return {
    pod,
    caller: FROM_REGISTRAR,
    register: (flow, { instance = INSTANCE, isOtherAccount = false } = {}) => {
      const account = isOtherAccount ? 'bob@example.com' : undefined;
      const own = pod.registered(flow, { account, contact: `<${CONTACT}>${instance}` });
      path ??= own;
    },
    invite: () => requestText('INVITE', CONTACT).replace('Max-Forwards', `Route: <${path}>\r\n$&`),
  };
}

describe.each([
  ['an account', 'TCP', withAccount],
  ['an account', 'UDP', withAccount],
  ['a Path', 'TCP', withPath],
  ['a Path', 'UDP', withPath],
])('a call to a phone with %s over %s whose flow is silent', (_kind, transport, start) => {
  const former = { ...PHONE, address: '198.51.100.77', transport };
  const next = { ...former, port: NEXT_PORT };
  let pod, caller, register, invite;

  /** What has left for a port of the phone, through any pod, without retransmissions. */
  function sentTo(port, method) {
    const all = [
      ...pod.sent,
      ...pod.mesh.sent.map((each) => each.message).filter(({ kind }) => kind === 'emit'),
    ];
    const texts = all.filter(({ flow, text }) => flow.port === port && text.startsWith(`${method} `));
    return [...new Set(texts.map(({ text }) => text))].map(message);
  }

  function registerAgain(flow = next, options?) {
    pod.connections.add(`${flow.address}:${flow.port}`);
    register(flow, options);
    pod.clock.advance(300);
  }

  function phoneSays(status, flow) {
    const headers = [['Contact', `<${CONTACT}>`]];
    pod.receive(buildResponse(sentTo(flow.port, 'INVITE')[0], status, { toTag: 'p', headers }), flow);
  }

  const callerCancels = () => pod.receive(buildCancel(message(invite), []), caller);
  const callerGot = () =>
    pod
      .sentTo(caller.address, 'SIP/2.0 ')
      .flatMap(({ method, status }) => (method === 'INVITE' && status > 100 ? [status] : []));

  beforeEach(async () => {
    const scene = await start();
    ({ pod, caller, register } = scene);
    registerAgain(former);
    invite = scene.invite();
    pod.receive(invite, caller);
    pod.clock.advance(5_000);
  });

  test('reaches it in the same transaction when it registers again', () => {
    registerAgain();
    expect(sentTo(NEXT_PORT, 'INVITE').map(({ branch }) => branch)).toEqual([
      sentTo(former.port, 'INVITE')[0].branch,
    ]);
    phoneSays(200, next);
    expect(callerGot()).toEqual([200]);
  });

  test('reaches it when it registers at another pod', () => {
    pod.mesh.setAlive('b');
    pod.pod.inbox.deliver('b', {
      kind: 'reconnected',
      aor: pod.pod.registrations.all[0].aor,
      from: { ...former, via: 'a' },
      to: { ...next, via: 'b' },
    });
    pod.clock.advance(300);
    expect(pod.mesh.sent).toContainEqual({
      pod: 'b',
      message: expect.objectContaining({ kind: 'emit', text: sentTo(former.port, 'INVITE')[0].text }),
    });
  });

  test.each([
    ['another device of its account', { instance: ';+sip.instance="<urn:uuid:2>"' }],
    ['another account with its instance', { isOtherAccount: true }],
  ])('does not go to %s', (_who, options) => {
    registerAgain(next, options);
    pod.clock.advance(5_000);
    expect(sentTo(NEXT_PORT, 'INVITE')).toEqual([]);
  });

  test('does not ring after the caller has given up', () => {
    callerCancels();
    registerAgain();
    expect([callerGot(), sentTo(NEXT_PORT, 'INVITE')]).toEqual([[487], []]);
  });

  test('is not sent again once the phone rings, but its CANCEL follows the phone', () => {
    phoneSays(180, former);
    registerAgain();
    callerCancels();
    pod.clock.advance(300);
    expect([sentTo(NEXT_PORT, 'INVITE').length, sentTo(NEXT_PORT, 'CANCEL').length]).toEqual([0, 1]);
  });
});

describe('a call whose INVITE finds the connection of its phone broken', () => {
  const former = { ...PHONE, address: '198.51.100.77', transport: 'TCP' };

  async function call(...others) {
    const scene = await withAccount();
    const { pod } = scene;
    for (const flow of [...others, former]) {
      pod.connections.add(`${flow.address}:${flow.port}`);
      scene.register(flow, flow === former ? {} : { instance: '' });
      pod.clock.advance(1_000);
    }
    pod.refusing.add(`${former.address}:${former.port}`);
    pod.receive(scene.invite(), CARRIER);
    pod.clock.advance(2_000);
    return scene;
  }

  const portsCalled = (pod) =>
    pod.sent.filter(({ text }) => text.startsWith('INVITE')).map(({ flow }) => flow.port);

  test('waits for the phone to register again', async () => {
    const { pod, register } = await call();
    register({ ...former, port: NEXT_PORT });
    pod.clock.advance(300);
    expect(portsCalled(pod)).toEqual([NEXT_PORT]);
  });

  test('gets 480 if the phone stays away', async () => {
    const { pod } = await call();
    pod.clock.advance(9_000);
    expect(pod.finalStatuses.at(-1)).toBe('480');
  });

  test('goes to another device of the account without waiting', async () => {
    const { pod } = await call({ ...former, port: 42_000 });
    expect(portsCalled(pod)).toEqual([42_000]);
  });
});
