import { expect, it } from '@jest/globals';
import { BlockList } from 'node:net';
import { NetworkList } from '../../../src/runtime/network-list.ts';
import fc from '../../fast-check.ts';

const near = fc.tuple(fc.nat(3), fc.nat(255));
const ipv4 = near.map(([high, low]) => `10.0.${String(high)}.${String(low)}`);
const ipv6 = near.map(([high, low]) => `2001:DB8::${String(high)}:${low.toString(16)}`);
const address = fc.oneof(
  ipv4,
  ipv6,
  ipv4.map((each) => `::ffff:${each}`),
);
const familyOf = (text: string): 'ipv4' | 'ipv6' => (text.includes(':') ? 'ipv6' : 'ipv4');

it('overlapping networks of both families contain the same addresses as in a BlockList of Node', () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(address, fc.nat(9))), fc.array(address), (networks, addresses) => {
      const expected = new BlockList();
      const written = networks.map(([first, hostBits]) => {
        const prefix = (first.includes(':') ? 128 : 32) - hostBits;
        expected.addSubnet(first, prefix, familyOf(first));
        return hostBits === 0 ? first : `${first}/${String(prefix)}`;
      });
      const list = new NetworkList(written);
      for (const each of [...addresses, ...networks.map(([first]) => first)])
        expect(list.has(each)).toBe(expected.check(each, familyOf(each)));
    }),
  );
});

it('0.0.0.0/0 contains every IPv4 address, and neither an IPv6 address nor a name', () => {
  const list = new NetworkList(['0.0.0.0/0']);
  const found = ['0.0.0.0', '255.255.255.255', '2001:db8::1', 'pbx.example', ''].map((each) =>
    list.has(each),
  );
  expect(found).toEqual([true, true, false, false, false]);
});
