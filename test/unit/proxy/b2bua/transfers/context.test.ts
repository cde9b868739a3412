import { expect, test } from '@jest/globals';
import { H, type HeaderLine } from '../../../../../src/sip/index.ts';
import { ONE, takingCalls } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';
import { CARRIER, DESK, TransferringPod } from './transferring-pod.ts';

const OF_CALLER: HeaderLine[] = [['User-to-User', '0a;encoding=hex']];
const FIRST_CALLED = { rewrite: { diversion: { copyFrom: 'FirstCalled', domain: 'carrier.example' } } };

function ringing(): TransferringPod {
  const pod = new TransferringPod();
  pod.behaviours.set(DESK, takingCalls({ status: 180 }));
  pod.talk();
  return pod;
}

test('the headers of a REFER reach the new party, unless Refer-To has them too', () => {
  const pod = new TransferringPod();
  pod.talk();
  const headers: HeaderLine[] = [
    ['X-Ticket', '4711'],
    ['x-topic', 'other'],
    ['X-Rehome-State', 'forged'],
    ['X-Long', 'x'.repeat(2_100)],
    [H.Diversion, '<sip:100@example.com>;reason=deflection'],
    [H.PAssertedIdentity, '<sip:forged@example.com>'],
    [H.ReferredBy, '<sip:agent@example.com>;cid="1@example.com"'],
  ];
  pod.refer('<sip:200@example.com?X-Topic=billing>', { headers });
  const { text } = pod.callsAt(DESK)[0];
  expect(text.match(/^(?:x-|diversion|p-|referred).*/gim).sort()).toEqual([
    'Diversion: <sip:100@example.com>;reason=deflection',
    'Referred-By: <sip:agent@example.com>',
    'X-Ticket: 4711',
    'X-Topic: billing',
  ]);
});

test.each([
  ['is passed on', {}, [], ['0a;encoding=hex']],
  ['gives way to that of the REFER', {}, [['User-to-User', '0b']], ['0b']],
  ['stays removed', { rewrite: { removeHeaders: ['User-to-User'] } }, [], []],
  ['stays replaced', { rewrite: { setHeaders: [{ name: 'User-to-User', value: '0c' }] } }, [], []],
])("the caller's User-to-User %s", (_, inbound, headers, expected) => {
  const pod = new TransferringPod({ inbound });
  pod.talk({ headers: OF_CALLER });
  pod.restoreFromCopy();
  pod.refer('200', { headers: headers as [] });
  expect(pod.callsAt(DESK)[0].text.match(/(?<=^User-to-User: ).*/gm) ?? []).toEqual(expected);
});

test('a carrier gets the number that was first called, also in a second transfer', () => {
  const pod = new TransferringPod({ carrier: FIRST_CALLED });
  pod.talk();
  pod.refer('200');
  pod.refer('0301234', {}, DESK);
  expect(pod.callsAt(CARRIER)[0].list(H.Diversion)).toEqual(['<sip:100@carrier.example>']);
});

test('a call that is no transfer gets no such Diversion', () => {
  const pod = new TransferringPod({ agents: FIRST_CALLED });
  pod.talk();
  expect(pod.callsAt(ONE)[0].list(H.Diversion)).toEqual([]);
});

test('the headers of a REFER show an untrusted carrier nothing that is withheld', () => {
  const pod = new TransferringPod();
  pod.talk({
    headers: [
      [H.Privacy, 'id'],
      [H.PAssertedIdentity, '<sip:+15550111@b>'],
      ['User-to-User', '+15550111'],
    ],
  });
  pod.refer('0301234', {
    headers: [
      ['X-Caller', '+15550111'],
      [H.Diversion, '<sip:+15550100@b>;privacy=full'],
    ],
  });
  expect(pod.callsAt(CARRIER)[0].text).not.toContain('+155501');
});

test.each([
  [5, 202, ['100', '408']],
  [90, 202, ['100']],
  [0, 400, []],
  ['soon', 400, []],
])(
  'with Expires %s in Refer-To, the REFER gets %i, and after 70 s the agent knows %j',
  (seconds, status, told) => {
    const pod = ringing();
    expect(pod.refer(`<sip:200@example.com?Expires=${seconds}>`)).toBe(status);
    pod.run(seconds === 5 ? 5_000 : 70_000);
    expect([pod.told, pod.sentTo(DESK, 'CANCEL').length]).toEqual([told, Number(seconds === 5)]);
  },
);

test.each(['foo', 'nosub'])('a REFER that requires %s gets 420', (tag) => {
  const pod = ringing();
  expect(pod.refer('200', { headers: [[H.Require, `norefersub, ${tag}`]] })).toBe(420);
  expect(pod.sentTo(ONE, 'SIP/2.0').at(-1).get(H.Unsupported)).toBe(tag);
});

test('the pod is the notifier of its REFER', () => {
  const pod = ringing();
  const subscribe = (seconds: number, event = 'refer') => {
    const status = pod.serverSends(ONE, 'SUBSCRIBE', {
      headers: [
        [H.Event, event],
        [H.Expires, String(seconds)],
      ],
    });
    pod.run(100);
    return status;
  };
  pod.refer('200');
  expect(pod.sentTo(ONE, 'SIP/2.0')[0].contact.uri).toBe(pod.callsAt(ONE)[0].contact.uri);
  expect([subscribe(60), subscribe(60, 'refer;id=1'), subscribe(0), subscribe(60)]).toEqual([
    200, 403, 200, 403,
  ]);
  pod.pickUp();
  expect(pod.sentTo(ONE, 'NOTIFY').map((each) => each.get(H.SubscriptionState))).toEqual([
    'active;expires=600',
    'active;expires=60',
    'terminated;reason=timeout',
  ]);
  expect([pod.sentTo(CALLER.address, 'SUBSCRIBE'), pod.told.at(-1)]).toEqual([[], 'BYE']);
});

test('a party whom the caller refuses is told so', () => {
  const pod = new TransferringPod();
  pod.talk();
  pod.behaviours.set(CALLER.address, () => ({ status: 488 }));
  pod.refer('200');
  expect(pod.sentTo(DESK, 'BYE')[0].get(H.Reason)).toContain('cause=488');
});
