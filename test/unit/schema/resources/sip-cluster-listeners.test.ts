import { describe, expect, test } from '@jest/globals';
import { checkSipClusterPods } from '../../../../src/schema/resources/sip-cluster.ts';
import { problemsIn, specOf } from '../spec-problems.ts';

const listeners = (...given: object[]): { listeners: object[]; routes: [] } => ({
  listeners: given,
  routes: [],
});

describe('listeners', () => {
  test('are required', () => {
    expect(problemsIn({ listeners: undefined })).toEqual(['spec.listeners CONFIG_REQUIRED']);
    expect(problemsIn(listeners())).toEqual(['spec.listeners CONFIG_VALUE']);
  });

  test('need unique names and sockets', () => {
    expect(problemsIn(listeners({ name: 'a' }, { name: 'a', transports: ['TCP', 'UDP'] }))).toEqual([
      'spec.listeners[1].name CONFIG_DUPLICATE',
      'spec.listeners[1].port CONFIG_DUPLICATE',
    ]);
  });

  test('cannot list a transport twice', () => {
    expect(problemsIn(listeners({ name: 'a', transports: ['UDP', 'UDP'] }))).toEqual([
      'spec.listeners[0].transports[1] CONFIG_DUPLICATE',
    ]);
  });

  test('can share a port with different transports', () => {
    expect(problemsIn(listeners({ name: 'a' }, { name: 'b', transports: ['TCP'] }))).toEqual([]);
  });

  test.each([
    [7946, 'UDP'],
    [7946, 'TCP'],
    [7947, 'TCP'],
    [9090, 'TCP'],
  ])('cannot use the reserved port %i over %s', (port, transport) => {
    expect(problemsIn(listeners({ name: 'a', port, transports: [transport] }))).toEqual([
      'spec.listeners[0].port CONFIG_DUPLICATE',
    ]);
  });
});

describe('listeners[].advertise', () => {
  const advertise = (given: object): string[] =>
    problemsIn({ replicas: 1, ...listeners({ name: 'a', advertise: given }) });

  test.each<[object]>([
    [{ from: 'HostIP', port: 5062 }],
    [{ from: 'NodeExternalIP' }],
    [{ from: 'Annotation', annotation: 'example.com/address' }],
    [
      {
        from: 'Map',
        map: { 'edge-0': '192.0.2.1', 'edge-1': 'sip.example:5070', 'edge-2': '[2001:db8::1]' },
      },
    ],
  ])('accepts %j', (given) => {
    expect(advertise(given)).toEqual([]);
  });

  test.each<[object, string]>([
    [{ from: 'Annotation' }, 'annotation CONFIG_REQUIRED'],
    [{ from: 'Map' }, 'map CONFIG_REQUIRED'],
    [{ from: 'Map', map: {} }, 'map CONFIG_CONFLICT'],
    [{ from: 'Map', map: { 'edge-0': 'sips:192.0.2.1' } }, 'map.edge-0 CONFIG_VALUE'],
    [{ from: 'Map', map: { 'edge-0': '2001:db8::1' } }, 'map.edge-0 CONFIG_VALUE'],
    [{ from: 'Map', map: 1 }, 'map CONFIG_TYPE'],
    [{ map: { 'edge-0': '192.0.2.1' } }, 'map CONFIG_CONFLICT'],
    [{ from: 'HostIP', annotation: 'a' }, 'annotation CONFIG_CONFLICT'],
    [{ from: 'Pod' }, 'from CONFIG_VALUE'],
  ])('rejects %j', (given, problem) => {
    expect(advertise(given)).toEqual([`spec.listeners[0].advertise.${problem}`]);
  });
});

describe('advertise.map', () => {
  const mapped = (pods: readonly string[], replicas: number): Record<string, unknown> => {
    const map = Object.fromEntries(pods.map((pod) => [pod, '192.0.2.1']));
    return { replicas, ...listeners({ name: 'a', advertise: { from: 'Map', map } }) };
  };

  test.each<[string, string[], number]>([
    ['can have one entry per pod', ['edge-0', 'edge-1'], 2],
    ['can have additional entries', ['edge-0', 'edge-7', 'edge-1', 'core-0', 'edge-2'], 3],
  ])('%s', (_what, pods, replicas) => {
    expect(checkSipClusterPods('edge', specOf(mapped(pods, replicas)))).toEqual([]);
  });

  test.each([
    [['core-0', 'core-1'], 'has no address for edge-0, edge-1'],
    [['edge-0', 'edge-01', 'edge-2'], 'has no address for edge-1'],
  ])('with entries for %j is incomplete for the cluster edge', (pods, message) => {
    expect(checkSipClusterPods('edge', specOf(mapped(pods, 2)))).toMatchObject([
      { path: 'spec.listeners[0].advertise.map', message: expect.stringContaining(message) },
    ]);
  });

  test('allows maxSurge: 1 only with an entry for an additional pod', () => {
    expect(specOf(mapped(['edge-0', 'edge-1'], 2)).rollout).toEqual({ maxSurge: 0 });
    expect(specOf(mapped(['edge-0', 'edge-1', 'edge-2'], 2)).rollout).toEqual({ maxSurge: 1 });
  });
});

describe('portStep', () => {
  test.each<[string, number, number, string]>([
    [
      'a listener of the next pod would use the port of another listener',
      3,
      10,
      'spec.portStep CONFIG_CONFLICT',
    ],
    [
      'a listener of a later pod would use the port of another listener',
      5,
      2,
      'spec.portStep CONFIG_CONFLICT',
    ],
    [
      'the mesh of one pod would use the port of the control API of another',
      3,
      1,
      'spec.portStep CONFIG_CONFLICT',
    ],
  ])('is rejected if %s', (_why, replicas, portStep, problem) => {
    expect(problemsIn({ replicas, portStep })).toEqual([problem]);
  });

  test('is accepted while all ports are unique and at most 65535', () => {
    const above = listeners({ name: 'a', port: 65000 });
    expect(problemsIn({ ...above, replicas: 5, portStep: 100 })).toEqual([]);
    expect(problemsIn({ ...above, replicas: 6, portStep: 100 })).toEqual(['spec.portStep CONFIG_CONFLICT']);
    expect(problemsIn({ replicas: 4, portStep: 2 })).toEqual([]);
    expect(problemsIn({ replicas: 3, portStep: 100, hostNetwork: true })).toEqual([]);
  });
});
