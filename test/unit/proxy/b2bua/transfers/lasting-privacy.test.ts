import { describe, expect, test } from '@jest/globals';
import { H, type HeaderLine, type SipMessage } from '../../../../../src/sip/index.ts';
import { ONE, sdpAt, takingCalls, TWO } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER } from '../../test-pod.ts';
import { CARRIER, DESK, HOOK, TransferringPod } from './transferring-pod.ts';

const NUMBER = '+4940654321';
const ADDRESS = `<sip:${NUMBER}@b>`;
const ASSERTED: HeaderLine = [H.PAssertedIdentity, ADDRESS];
const TOLD: HeaderLine[] = [ASSERTED, [H.PPreferredIdentity, ADDRESS], ['X-Caller', NUMBER]];
const PRIVACY = { setHeaders: [{ name: 'Privacy', value: 'id' }] };
const GOSSIP = `<sip:030123456@x?X-About=${NUMBER}>`;
const REFERRED_BY = { headers: [[H.ReferredBy, ADDRESS]] };

function showingNumber(messages: SipMessage[]): string[] {
  return messages.flatMap(({ text }) => text.split('\r\n')).filter((line) => line.includes('654321'));
}

/** After a failover, the caller repeats who it is, and the pod refreshes the leg. */
function goOn(pod: TransferringPod, answer: SipMessage): void {
  pod.restoreFromCopy();
  pod.callerSends('UPDATE', answer, { headers: TOLD });
  pod.run(100);
  expect(pod.pod.rehoming.refresh(pod.call, 1, {})).toBe(true);
  pod.run(200);
}

describe.each([
  ['the route', { inbound: { rewrite: PRIVACY } }],
  ['the target', { agents: { rewrite: PRIVACY } }],
  ['the rewrite of a hook', { inbound: { hook: HOOK }, answer: () => ({ rewrite: PRIVACY }) }],
  ['the headers of a hook', { inbound: { hook: HOOK }, answer: () => ({ headers: { privacy: 'id' } }) }],
])('a number that is withheld by %s', (_, setup) => {
  test.each([1, 2])('is in no message to an untrusted party after %d transfers', (count) => {
    const pod = new TransferringPod(setup);
    const answer = pod.talk({ headers: TOLD });
    pod.restoreFromCopy();
    if (count === 2) pod.refer('200');
    pod.refer(GOSSIP, REFERRED_BY, count === 2 ? DESK : ONE);
    goOn(pod, answer);
    expect(pod.callsAt(CARRIER)[0].from).toContain('anonymous.invalid');
    expect(pod.sentTo(CARRIER).length).toBeGreaterThan(3);
    expect(showingNumber(pod.sentTo(CARRIER))).toEqual([]);
  });

  test.each([
    ['a desk', DESK, (pod) => pod.refer('200')],
    ['the next server', TWO, (pod) => pod.kill(ONE)],
  ])('reaches %s only with Privacy', (_, address, change) => {
    const pod = new TransferringPod(setup);
    const answer = pod.talk({ headers: TOLD });
    pod.restoreFromCopy();
    change(pod);
    goOn(pod, answer);
    const shown = pod.sentTo(address).filter((each) => each.has(H.PAssertedIdentity));
    expect(shown.map((each) => each.get(H.Privacy))).toEqual(['id', 'id', 'id']);
  });
});

test.each([
  ['removes', { removeHeaders: ['P-*', 'X-Caller'] }, undefined],
  [
    'replaces',
    {
      preferredIdentity: { user: 'hidden' },
      setHeaders: [
        { name: 'P-Asserted-Identity', value: '<sip:office@b>' },
        { name: 'X-Caller', value: 'none' },
      ],
    },
    '<sip:office@b>',
  ],
])('what a route %s does not return after two transfers', (_, rewrite, identity) => {
  const pod = new TransferringPod({ inbound: { rewrite }, outbound: { via: 'trunk' } });
  const answer = pod.talk({ headers: TOLD });
  pod.refer('200');
  pod.refer('<sip:030123456@x?X-Caller=gold>', {}, DESK);
  goOn(pod, answer);
  const [invite] = pod.callsAt(CARRIER);
  expect([invite.get(H.PAssertedIdentity), invite.named('X-Caller')]).toEqual([identity, 'gold']);
  expect(pod.sentTo(CARRIER, 'UPDATE')).not.toEqual([]);
  expect(showingNumber([...pod.sentTo(DESK), ...pod.sentTo(CARRIER)])).toEqual([]);
});

test('a number that the caller has only in P-Preferred-Identity is found in the headers of the agent', () => {
  const pod = new TransferringPod();
  pod.talk({ headers: [TOLD[1], [H.Privacy, 'id']] });
  pod.restoreFromCopy();
  pod.refer(GOSSIP, REFERRED_BY);
  expect([pod.callsAt(CARRIER).length, showingNumber(pod.sentTo(CARRIER))]).toEqual([1, []]);
});

test('it is also found in the headers that an untrusted new server gets again', () => {
  const agents = { replacement: { calls: 'All', keepHeaders: ['X-Caller', 'P-Preferred-Identity'] } };
  const pod = new TransferringPod({ agents, inbound: { via: 'untrusted', rewrite: PRIVACY } });
  pod.talk({ headers: TOLD.slice(1) });
  pod.kill(ONE);
  expect([pod.callsAt(TWO).length, showingNumber(pod.sentTo(TWO))]).toEqual([1, []]);
});

test.each([[{ removeHeaders: ['Privacy'] }], [{ setHeaders: [{ name: 'Privacy', value: 'none' }] }]])(
  'a rule that has lifted Privacy for the agent does not do so for the desk (%j)',
  (rewrite) => {
    const pod = new TransferringPod({ agents: { rewrite } });
    const headers: HeaderLine[] = [ASSERTED, [H.Privacy, 'id']];
    const answer = pod.talk({ headers });
    pod.refer('200');
    pod.callerSends('UPDATE', answer, { headers });
    expect([pod.callsAt(DESK)[0], ...pod.sentTo(DESK, 'UPDATE')].map((each) => each.get(H.Privacy))).toEqual([
      'id',
      'id',
    ]);
  },
);

test('a number that nobody withholds reaches the new party', () => {
  const pod = new TransferringPod();
  pod.talk({ headers: TOLD });
  pod.refer(GOSSIP, REFERRED_BY);
  expect(showingNumber(pod.callsAt(CARRIER))).toHaveLength(3);
});

describe('an attended transfer that joins two callers', () => {
  function join(pod: TransferringPod): SipMessage {
    pod.behaviours.set(
      CALLER.address,
      takingCalls({ status: 200, sdp: sdpAt('192.0.2.77'), headers: [ASSERTED] }),
    );
    pod.talk();
    pod.talk();
    const [{ callId, fromTag }] = pod.callsAt(ONE);
    pod.refer(`<sip:0900123456@x?Replaces=${callId}%3Bto-tag%3D${fromTag}%3Bfrom-tag%3Dfar>`);
    return pod.callsAt(CALLER.address)[0];
  }

  test('does not put Refer-To into the INVITE', () => {
    const invite = join(new TransferringPod());
    expect([invite.to, invite.text.includes('0900123456')]).toEqual(['<sip:a@b>', false]);
  });

  test('withholds a number from one who knows no Replaces, too', () => {
    const pod = new TransferringPod({ outside: { trusted: false } });
    pod.behaviours.set(CALLER.address, takingCalls({ status: 420 }));
    pod.talk();
    pod.talk({ headers: [ASSERTED, [H.Privacy, 'id']] });
    const [{ callId, fromTag }] = pod.callsAt(ONE);
    pod.refer(`<sip:x@x?Replaces=${callId}%3Bto-tag%3D${fromTag}%3Bfrom-tag%3Dfar>`);
    const joining = pod
      .sentTo(CALLER.address, 'INVITE')
      .filter((each) => each.callId === 'call-1' && each.toTag !== '');
    expect([pod.told.includes('200'), joining.length > 0, showingNumber(joining)]).toEqual([true, true, []]);
  });

  test('withholds from one what the route has withheld of the other', () => {
    const pod = new TransferringPod({ inbound: { rewrite: PRIVACY } });
    join(pod);
    const reinvite = pod.sentTo(CALLER.address, 'INVITE').findLast(({ toTag }) => toTag !== '');
    expect([reinvite.get(H.PAssertedIdentity), reinvite.get(H.Privacy)]).toEqual([ADDRESS, 'id']);
  });
});
