import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { parseProxyHeader } from '../../../../src/proxy/transport/proxy-header.ts';

const IPV4 = 'c0000201 cb007101 9c40 13c4';
const IPV6 = `20010db8${'0'.repeat(22)}07 ${'0'.repeat(31)}1 9c40 13c4`;

function line(text: string): Buffer {
  return Buffer.from(`PROXY ${text}\r\n`);
}

/** A header of version 2, from its command and protocol and its block, both in hex. */
function binary(kind: string, block = ''): Buffer {
  const hex = block.replaceAll(' ', '');
  const length = (hex.length / 2).toString(16).padStart(4, '0');
  return Buffer.from(`0d0a0d0a000d0a515549540a${kind}${length}${hex}`, 'hex');
}

it.each([
  ['a line for IPv4', line('TCP4 192.0.2.1 203.0.113.1 40000 5060'), '192.0.2.1'],
  ['a line for IPv6', line('TCP6 2001:0DB8:0:0:0:0:0:7 ::1 40000 5060'), '2001:db8::7'],
  ['a line with a mapped address', line('TCP6 ::ffff:192.0.2.1 ::1 40000 5060'), '192.0.2.1'],
  ['UNKNOWN', line('UNKNOWN'), undefined],
  ['UNKNOWN with addresses', line('UNKNOWN ::1 ::1 1 1'), undefined],
  ['a binary header for IPv4', binary('2111', IPV4), '192.0.2.1'],
  ['a binary header for IPv6', binary('2121', IPV6), '2001:db8::7'],
  ['a binary header with TLVs', binary('2111', `${IPV4} 020003736970 040000`), '192.0.2.1'],
  ['LOCAL', binary('2000'), undefined],
  ['LOCAL with addresses', binary('2011', IPV4), undefined],
  ['an unspecified protocol', binary('2100'), undefined],
  ['a UNIX socket', binary('2131', '00'.repeat(216)), undefined],
])('%s is read as soon as it is complete, and nothing after it', (_, header, address) => {
  for (let length = 1; length < header.length; length++)
    expect(parseProxyHeader(header.subarray(0, length))).toBeUndefined();
  const expected = { length: header.length, client: address && { address, port: 40_000 } };
  expect(parseProxyHeader(header)).toEqual(expected);
  expect(parseProxyHeader(Buffer.concat([header, Buffer.from('INVITE\r\n')]))).toEqual(expected);
});

it.each([
  ['a request without a header', Buffer.from('INVITE')],
  ['a keep-alive without a header', Buffer.from('\r\n\r\n\r\n')],
  ['a line without an end', Buffer.from('PROXY UNKNOWN '.padEnd(107, 'x'))],
  ['an unknown protocol', line('UDP4 192.0.2.1 203.0.113.1 1 1')],
  ['an address of the other family', line('TCP4 ::1 ::1 1 1')],
  ['a name', line('TCP4 a.example 203.0.113.1 1 1')],
  ['a leading zero', line('TCP4 192.0.2.01 203.0.113.1 1 1')],
  ['a port that is too high', line('TCP4 192.0.2.1 203.0.113.1 65536 1')],
  ['a missing port', line('TCP4 192.0.2.1 203.0.113.1 1')],
  ['version 3', binary('3111', IPV4)],
  ['an unknown command', binary('2211', IPV4)],
  ['an unknown family', binary('2141', IPV4)],
  ['a block that is too short', binary('2121', IPV4)],
  ['the start of a header of 5,000 bytes', binary('2111', '00'.repeat(5_000)).subarray(0, 16)],
])('%s is refused', (_, bytes) => {
  expect(parseProxyHeader(bytes)).toBeInstanceOf(Error);
});

it('no change of a byte makes the parser throw', () => {
  const headers = fc.constantFrom(line('TCP6 ::ffff:192.0.2.1 ::1 40000 5060'), binary('2121', IPV6));
  fc.assert(
    fc.property(headers, fc.nat(50), fc.nat(255), (header, at, byte) => {
      const changed = Buffer.from(header);
      changed[at] = byte;
      expect(() => parseProxyHeader(changed)).not.toThrow();
    }),
    { numRuns: 1_000 },
  );
});
