import { describe, expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { proxyConfig } from '../../proxy/fakes.ts';

const TO_AGENTS = { from: 'outside', to: 'agents', via: 'inside' };

/** The `contact` as it was read, or the problems of the spec. */
function read(contact: string, changes: object = {}): string | undefined {
  const parsed = parseSipClusterSpec({
    listeners: [
      { name: 'outside', port: 5060 },
      { name: 'inside', port: 5070 },
    ],
    routes: [TO_AGENTS],
    targets: [
      { name: 'agents', addresses: ['10.0.0.9'], contact },
      { name: 'other', addresses: ['10.0.0.8'] },
    ],
    ...changes,
  });
  return parsed.ok ? parsed.value.targets[0]?.contact : parsed.problems.map(({ message }) => message).join();
}

describe('the contact of a target', () => {
  test.each([
    ['service', 'Service'],
    ['sip:Edge.Example:5070', 'edge.example:5070'],
    ['[2001:db8::1]:5070', '[2001:db8::1]:5070'],
  ])('may be written as %s', (given, contact) => {
    expect(read(given)).toBe(contact);
  });

  test.each(['edge.example', '0.0.0.0:5070', '10.0.0.1:0', 'a@edge.example:5070', 'edge:5070;transport=tcp'])(
    'must not be %s',
    (given) => {
      expect(read(given)).toMatch(/^must be Service, or host:port/);
    },
  );

  test.each([
    [{ service: { enabled: false } }, 'service.enabled is false'],
    [{ service: { listeners: ['outside'] } }, 'service.listeners lacks inside'],
    [{ routes: [{ ...TO_AGENTS, to: 'other' }] }, 'no route leads to the target'],
    [{ routes: [TO_AGENTS, { from: 'inside', to: 'agents', via: 'outside' }] }, 'several listeners'],
  ])('cannot be the Service with %j', (changes, problem) => {
    expect(read('Service', changes)).toContain(problem);
  });

  test('can be the Service for an overflow target', () => {
    expect(read('Service', { routes: [{ ...TO_AGENTS, to: 'other', overflow: ['agents'] }] })).toBe(
      'Service',
    );
  });

  test('cannot be the Service in a config file', () => {
    const targets = [{ name: 'pbx', addresses: ['10.0.0.9'], contact: 'Service' }];
    expect(() => proxyConfig({ targets })).toThrow('must be host:port');
  });
});

describe('the contact of a listener', () => {
  function readListener(listener: object, changes: object = {}): string | undefined {
    const parsed = parseSipClusterSpec({
      listeners: [{ name: 'inside', transports: ['UDP', 'TCP'], contact: 'Service', ...listener }],
      routes: [{ from: 'inside', to: 'pbx', via: 'inside' }],
      targets: [{ name: 'pbx', addresses: ['10.0.0.9'] }],
      ...changes,
    });
    if (parsed.ok) return parsed.value.listeners[0]?.contact;
    return parsed.problems.map(({ message }) => message).join();
  }

  test.each([
    [{ contact: 'sip:Edge.Example:5070' }, {}, 'edge.example:5070'],
    [{}, {}, 'Service'],
    [{}, { service: { enabled: false }, services: [{ name: 'pbx' }] }, 'Service'],
    [{ transports: ['UDP'] }, { service: { protocols: ['UDP'] } }, 'Service'],
  ])('may be %j with %j', (listener, changes, contact) => {
    expect(readListener(listener, changes)).toBe(contact);
  });

  test.each([
    [{}, { service: { enabled: false } }, 'no Service exposes the listener'],
    [{}, { service: { protocols: ['UDP'] } }, 'with all its transports'],
    [{ hostPort: true, advertise: { from: 'NodeExternalIP' } }, {}, 'host:port of the load balancer'],
  ])('cannot be the Service with %j and %j', (listener, changes, problem) => {
    expect(readListener(listener, changes)).toContain(problem);
  });
});
