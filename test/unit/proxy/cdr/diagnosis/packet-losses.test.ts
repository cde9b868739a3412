import { expect, test } from '@jest/globals';
import { PacketLosses } from '../../../../../src/proxy/cdr/diagnosis/packet-losses.ts';

type Percent = (at: { call: number; peer: string; relay: number; second: number }) => number;

/** What is named after a minute with a call every other second, from one of two carriers to a PBX. */
function namedFor(percent: Percent, relays = 2): string[] {
  let second = 0;
  const losses = new PacketLosses({
    monotonicMs: () => 1_000 * second,
    metrics: { targetPackets: { inc: () => 0 } },
  });
  for (let call = 0; call < 30; call++, second += 2) {
    const [peers, relay] = [[call % 4 < 2 ? 'north' : 'south', 'pbx'], call % relays];
    const media = { relay: { address: `10.0.0.${relay}`, port: 2223 } };
    const record = { id: String(call), legs: peers.map((target) => ({ target })), media };
    for (const [leg, peer] of peers.entries())
      losses.add(record, leg, { sent: 100, lost: percent({ call, peer, relay, second }) });
  }
  return losses.lasting.map(({ name }) => name);
}

test.each<[string, Percent, string[]]>([
  ['a carrier', ({ peer }) => (peer === 'north' ? 6 : 0), ['target north']],
  ['a relay', ({ relay }) => (relay === 1 ? 6 : 0), ['10.0.0.1:2223']],
  [
    'the outer side of a relay',
    ({ peer, relay }) => (relay === 1 && peer !== 'pbx' ? 20 : 0),
    ['10.0.0.1:2223'],
  ],
  ['one call', ({ call }) => (call === 3 ? 50 : 0), []],
  ['a few seconds', ({ second }) => (second > 50 ? 50 : 0), []],
  ['one packet in a hundred', () => 1, []],
])('loss that hits %s', (_what, percent, named) => {
  expect(namedFor(percent)).toEqual(named);
});

test('the only relay is named if all its peers have loss, and otherwise the peer', () => {
  expect(namedFor(() => 10, 1)).toEqual(['10.0.0.0:2223']);
  expect(namedFor(({ peer }) => (peer === 'pbx' ? 10 : 0), 1)).toEqual(['target pbx']);
});
