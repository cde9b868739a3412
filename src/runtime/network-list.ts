import { isIP } from 'node:net';
import { expandedIPv6 } from '../common/ip-address.ts';

/** IPv4 addresses count as the IPv6 addresses to which they are mapped (RFC 4291 §2.5.5.2). */
const MAPPED = 0xffffn << 32n;

interface Range {
  readonly first: bigint;
  last: bigint;
}

/** Networks and single addresses, as a config lists them. A look-up is a binary search. */
export class NetworkList {
  /** In ascending order, without overlaps. */
  readonly #ranges: Range[] = [];

  constructor(networks: readonly string[]) {
    for (const range of networks.map(rangeOf).sort((one, other) => Number(one.first - other.first))) {
      const before = this.#ranges.at(-1);
      if (before === undefined || before.last < range.first) this.#ranges.push(range);
      else if (before.last < range.last) before.last = range.last;
    }
  }

  has(address: string): boolean {
    const value = this.#ranges.length === 0 ? undefined : lastValueOf(address);
    if (value === undefined) return false;
    let [low, high] = [0, this.#ranges.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const range = this.#ranges[middle];
      if (range === undefined || value < range.first) high = middle;
      else if (value > range.last) low = middle + 1;
      else return true;
    }
    return false;
  }
}

/** The address of the last look-up: the source of one request is looked up in the lists of many routes. */
let last: { address: string; value: bigint | undefined } = { address: '', value: undefined };

function lastValueOf(address: string): bigint | undefined {
  if (last.address !== address) last = { address, value: isIP(address) === 0 ? undefined : valueOf(address) };
  return last.value;
}

function rangeOf(network: string): Range {
  const [address = '', prefix] = network.split('/');
  const bits = address.includes(':') ? 128 : 32;
  const hosts = (1n << BigInt(bits - Number(prefix ?? bits))) - 1n;
  const value = valueOf(address);
  return { first: value & ~hosts, last: value | hosts };
}

function valueOf(address: string): bigint {
  if (!address.includes(':'))
    return MAPPED | BigInt(address.split('.').reduce((value, byte) => value * 256 + Number(byte), 0));
  const groups = expandedIPv6(address.replace(/%.*/, '')).split(':');
  return BigInt(`0x${groups.map((group) => group.padStart(4, '0')).join('')}`);
}
