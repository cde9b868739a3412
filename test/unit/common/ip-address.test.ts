import { SocketAddress } from 'node:net';
import { expect, test } from '@jest/globals';
import {
  canonicalHost,
  isIPv4,
  isIPv6,
  isLocalAddress,
  isPrivateAddress,
  subscriberOf,
} from '../../../src/common/ip-address.ts';

test.each([
  '::',
  '::1',
  '1::',
  '2001:db8::9:1',
  '1:2:3:4:5:6:7:8',
  '::ffff:192.0.2.1',
  '1:2:3:4:5:6:192.0.2.1',
  '2001:db8::192.0.2.1',
  '1:2:3:4:5:6:7::',
])('%s is an IPv6 address', (text) => {
  expect(isIPv6(text)).toBe(true);
});

test.each([
  '',
  ':',
  ':::',
  '1',
  '1:2:3:4:5:6:7',
  '1:2:3:4:5:6:7:8:9',
  '1::2::3',
  '2001:db8:::1',
  'g::1',
  '12345::1',
  '192.0.2.1',
  '192.0.2.1::1',
  '::192.0.2.256',
  '1:2:3:4:5:6:7:192.0.2.1',
  '::1%eth0',
])('%j is not an IPv6 address', (text) => {
  expect(isIPv6(text)).toBe(false);
});

test.each(['192.0.2.1', '0.0.0.0', '255.255.255.255'])('%s is an IPv4 address', (text) => {
  expect(isIPv4(text)).toBe(true);
});

test.each(['256.0.0.1', '192.0.2.01', '1.2.3', '1.2.3.', '1.2.3.4.', '1.2.3.4.5', 'a.b.c.d', ''])(
  '%j is not an IPv4 address',
  (text) => {
    expect(isIPv4(text)).toBe(false);
  },
);

test.each([
  '10.0.0.5',
  '172.16.0.1',
  '172.31.255.1',
  '192.168.178.20',
  '100.64.0.1',
  '100.127.9.9',
  '169.254.1.1',
  'fd00::5',
  'fe80::1',
])('%s is a private address', (text) => {
  expect(isPrivateAddress(text)).toBe(true);
});

test.each([
  '127.0.0.1',
  '172.32.0.1',
  '100.128.0.1',
  '192.0.2.1',
  '10.example.com',
  'fd.example.com',
  '2001:db8::1',
  '::1',
])('%s is not a private address', (text) => {
  expect(isPrivateAddress(text)).toBe(false);
});

test.each([
  ['127.0.0.1', true],
  ['0.0.0.0', true],
  ['169.254.169.254', true],
  ['::1', true],
  ['::', true],
  ['fe80::1', true],
  ['10.0.0.1', false],
  ['192.0.2.127', false],
  ['2001:db8::1', false],
  ['::1:2', false],
  ['127.example.com', false],
])('%s is a local address: %s', (text, isLocal) => {
  expect(isLocalAddress(text)).toBe(isLocal);
});

test.each([
  ['192.0.2.1', '192.0.2.1'],
  ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2'],
  ['2001:db8:1:2::6', '2001:db8:1:2'],
  ['2001:db8::6', '2001:db8:0:0'],
  ['2001::3:4:5:6:7:8', '2001:0:3:4'],
  ['::1', '0:0:0:0'],
  ['fe80::1%eth0', 'fe80:0:0:0'],
])('%s belongs to the subscriber %s', (address, subscriber) => {
  expect(subscriberOf(address)).toBe(subscriber);
});

test('canonicalHost spells an IPv6 address as sockets do, wherever its zeros are', () => {
  // The first group stays, since sockets write some addresses that begin with zeros in dotted decimal.
  for (let zeros = 0; zeros < 128; zeros++) {
    const groups = Array.from({ length: 7 }, (_, at) => ((zeros >> at) & 1 ? '0000' : '0A00'));
    const address = ['FD00', ...groups].join(':');
    expect(canonicalHost(address)).toBe(new SocketAddress({ address, family: 'ipv6' }).address);
  }
});

test.each([
  ['0:0:0:0:0:0:0:1', '::1'],
  ['0:0:0:0:0:0:0:0', '::'],
  ['::FFFF:c000:201', '192.0.2.1'],
  ['192.0.2.1', '192.0.2.1'],
  ['pbx.example', 'pbx.example'],
])('canonicalHost makes %s into %s', (host, canonical) => {
  expect(canonicalHost(host)).toBe(canonical);
});
