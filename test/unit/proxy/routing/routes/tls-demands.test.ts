import { expect, test } from '@jest/globals';
import { AccountPod, CARRIER as TRUNK, TABLE, tableOf } from '../../b2bua/registrar/account-pod.ts';
import { CALLER, requestText } from '../../test-pod.ts';
import { CARRIER, HOOK, TransferringPod } from '../../b2bua/transfers/transferring-pod.ts';
import { called, configOf, inviteTo } from './dialling-ways.ts';

const SECURE = `sip:100@${CARRIER};transport=tls`;

function invited(pod, address = CARRIER) {
  const sent = pod.sent.filter(({ flow, text }) => text.startsWith('INVITE') && flow.address === address);
  return sent.map(({ flow }) => `${flow.transport} ${flow.port}`).at(0);
}

test('a Request-URI that asks for TLS at a server gets there unencrypted only if it has come over TLS', () => {
  const invite = requestText('INVITE', SECURE);
  const [refused, passed] = [invite, invite.replace('/UDP', '/TLS')].map((each) =>
    called(configOf({ blocked: [] }), each),
  );
  expect([invited(refused), refused.finalStatuses, invited(passed)]).toEqual([
    undefined,
    ['503'],
    'UDP 5060',
  ]);
});

test.each([
  ['transport=tls', undefined],
  ['user=phone', 'UDP 5060'],
])('a call to which a hook adds %s reaches a target without TLS at %s', (parameter, way) => {
  const answer = { rewrite: { requestUri: { setParameters: [parameter] } } };
  expect(
    invited(called(configOf({ blocked: [] }, { to: 'carrier', hook: HOOK }), inviteTo('100'), answer)),
  ).toBe(way);
});

test.each([SECURE, `sips:100@${CARRIER}`])('a transfer to %s takes the address with TLS', (uri) => {
  const pod = new TransferringPod({
    carrier: { addresses: [CARRIER, `${CARRIER}:5061;transport=tls`] },
    routes: [{ from: 'trunk', to: 'carrier', via: 'untrusted' }],
  });
  pod.talk();
  pod.refer(`<${uri}>`);
  expect(invited(pod)).toBe('TLS 5061');
});

test('a Contact that was registered over UDP and asks for TLS is called over TLS', async () => {
  const pod = new AccountPod(await tableOf(TABLE));
  pod.register({ contact: `<sip:pbx@${CALLER.address}:5071;transport=tls>` });
  pod.send({ user: 'office', flow: TRUNK });
  expect(invited(pod, CALLER.address)).toBe('TLS 5071');
});
