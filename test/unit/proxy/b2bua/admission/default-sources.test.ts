import { expect, test } from '@jest/globals';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const TARGETS = { pbx: '10.0.0.9', trunk: '192.0.2.1', second: '192.0.2.2', inbound: '192.0.2.3' };
const IN = { from: 'outside', to: 'pbx', via: 'inside' };
const OUT = { from: 'inside', to: 'trunk', overflow: ['second'], via: 'outside' };

/** The targets that may call at each listener. No route leads to `inbound`. */
function callersOf(routes, { outside = {}, trunk = {} } = {}) {
  const listeners = [
    { name: 'outside', bind: '203.0.113.1', ...outside },
    { name: 'inside', bind: '10.0.0.1' },
  ];
  const targets = Object.entries(TARGETS).map(([name, address]) => ({
    name,
    addresses: [address],
    ...(name === 'trunk' && trunk),
  }));
  const { sources } = new TestPod(proxyConfig({ listeners, routes, targets })).pod;
  const at = (listener) =>
    Object.keys(TARGETS).filter((name) => sources.admits({ listener, address: TARGETS[name] }));
  return { inside: at('inside'), outside: at('outside') };
}

test('a target may call only on its own side, so that no carrier calls out through a trunk', () => {
  expect(callersOf([IN, OUT])).toEqual({
    inside: ['pbx', 'inbound'],
    outside: ['trunk', 'second', 'inbound'],
  });
});

test('a target that only calls in does not reach a trunk with credentials', () => {
  expect(callersOf([IN, OUT], { trunk: { credentials: { directory: 'trunk' } } })).toEqual({
    inside: ['pbx'],
    outside: ['trunk', 'second', 'inbound'],
  });
});

test('a target that only calls in stays at the listener that lists it', () => {
  expect(callersOf([IN, OUT], { outside: { sources: ['192.0.2.0/24'] } }).inside).toEqual(['pbx']);
});

test('a PBX that only calls out reaches its trunk, and a listener without routes admits all targets', () => {
  expect(callersOf([OUT], { trunk: { credentials: { directory: 'trunk' } } })).toEqual({
    inside: ['pbx', 'inbound'],
    outside: Object.keys(TARGETS),
  });
});

test('a listener that sends all its calls itself admits all targets', () => {
  expect(callersOf([{ ...IN, via: 'outside' }]).outside).toEqual(Object.keys(TARGETS));
});
