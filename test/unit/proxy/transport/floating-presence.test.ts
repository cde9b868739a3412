import { expect, test } from '@jest/globals';
import { holdsFloating } from '../../../../src/proxy/transport/floating-presence.ts';

function machine(interfaces) {
  const entriesOf = ([name, cidrs]) => [
    name,
    cidrs.map((cidr) => ({ cidr, address: cidr.split('/')[0], internal: name === 'lo' })),
  ];
  return () => Object.fromEntries(Object.entries({ lo: ['127.0.0.1/8'], ...interfaces }).map(entriesOf));
}

test.each([
  ['that keepalived has added', { eth0: ['10.0.0.11/24', '10.0.0.10/32'] }, true],
  ['with the mask of its subnet', { eth0: ['10.0.0.11/24', '10.0.0.10/24'] }, true],
  ['with a label', { eth0: ['10.0.0.11/24'], 'eth0:1': ['10.0.0.10/32'] }, true],
  ['on the interface of a virtual MAC', { eth0: ['10.0.0.11/24'], 'vrrp.10': ['10.0.0.10/32'] }, true],
  ['of its subnet that is elsewhere', { eth0: ['10.0.0.11/24'] }, false],
  ['of another subnet', { eth0: ['10.1.0.11/24'] }, undefined],
  ['that a hoster routes to it', { eth0: ['10.1.0.11/24', '10.0.0.10/32'] }, undefined],
  ['on loopback, for direct routing', { eth0: ['10.0.0.11/24'], lo: ['10.0.0.10/32'] }, undefined],
  ['on a dummy interface', { eth0: ['10.0.0.11/24'], dummy0: ['10.0.0.10/32'] }, undefined],
])('a machine holds an address %s: %j gives %s', (_title, interfaces, expected) => {
  expect(holdsFloating('10.0.0.10', machine(interfaces))).toBe(expected);
});

test('a machine says nothing about a floating address if its interfaces cannot be read', () => {
  const failing = () => {
    throw new Error('EMFILE');
  };
  expect(holdsFloating('10.0.0.10', failing)).toBeUndefined();
});
