import { describe, expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { SimulatedCluster } from '../world.ts';

const LISTENERS = [{ name: 'sip', port: 5060 }];
const USUAL = { mesh: 7946, control: 7947, http: 9090 };
const UNCOMMON = { mesh: 7613, control: 7614, http: 8757 };
const NAMES = Object.keys(USUAL);

/** The different sets of ports in the config of the pods, in the three pods and in their probes. */
function portsOf(cluster: SimulatedCluster): object[] {
  const config = JSON.parse(cluster.observed().cluster.configMap.data['config.yaml']);
  const bound = Object.fromEntries(NAMES.map((name) => [name, Number(config[name].bind.split(':')[1])]));
  const ofPods = [0, 1, 2].flatMap((index) => {
    const { manifest, metadata } = cluster.pods[index];
    const [{ ports, readinessProbe }] = manifest.spec.containers;
    const offset = Number(metadata.name.split('-').at(-1)) * cluster.spec.portStep;
    const own = ports.filter(({ name }) => NAMES.includes(name));
    const declared = Object.fromEntries(own.map((each) => [each.name, each.containerPort - offset]));
    return [declared, { ...declared, http: readinessProbe.httpGet.port - offset }];
  });
  return [...new Map([bound, ...ofPods].map((each) => [JSON.stringify(each), each])).values()];
}

function settled(spec: object): SimulatedCluster {
  const cluster = new SimulatedCluster({ listeners: LISTENERS, ...spec }, ['n1', 'n2', 'n3', 'n4']);
  cluster.settle();
  return cluster;
}

/** A cluster with `hostNetwork` as release 0.8 has created it: with the usual ports, which its spec does not name. */
function existing(spec = {}): SimulatedCluster {
  const unnamed = settled({ hostNetwork: true, ...spec });
  const cluster = settled({ hostNetwork: true, ...spec, ports: USUAL });
  for (const { metadata } of cluster.pods) metadata.annotations = unnamed.pods[0].metadata.annotations;
  cluster.change({ ports: undefined });
  cluster.status = undefined;
  return cluster;
}

function rollOut(cluster: SimulatedCluster, change: object): void {
  const before = [...cluster.pods];
  cluster.change(change);
  cluster.run(200);
  expect(cluster.pods.filter((pod) => before.includes(pod))).toEqual([]);
}

describe('a new cluster', () => {
  test.each([
    [{}, USUAL],
    [{ hostNetwork: true }, UNCOMMON],
    [{ hostNetwork: true, portStep: 100 }, UNCOMMON],
    [
      { hostNetwork: true, ports: { http: 9090 } },
      { ...UNCOMMON, http: 9090 },
    ],
    [{ ports: { mesh: 7000 } }, { ...USUAL, mesh: 7000 }],
  ])('with %j has the ports %j', (spec, ports) => {
    expect(portsOf(settled(spec))).toEqual([ports]);
  });

  test('gets the uncommon ports when it changes to hostNetwork, and the usual ones when it changes back', () => {
    const cluster = settled({});
    rollOut(cluster, { hostNetwork: true });
    expect(portsOf(cluster)).toEqual([UNCOMMON]);
    rollOut(cluster, { hostNetwork: false });
    expect(portsOf(cluster)).toEqual([USUAL]);
  });

  test('returns to its ports when a usual port that did not work is removed from the spec', () => {
    const cluster = settled({ hostNetwork: true });
    cluster.breaks = { trouble: 'its container exited with code 1', failed: false };
    cluster.change({ ports: { http: 9090 } });
    cluster.run(20);
    cluster.breaks = undefined;
    cluster.change({ ports: undefined });
    cluster.settle();
    rollOut(cluster, { image: 'rehome:next' });
    expect(portsOf(cluster)).toEqual([UNCOMMON]);
  });
});

describe('a cluster with hostNetwork, the usual ports and no status', () => {
  test.each([{}, { portStep: 100 }])('keeps its pods, and its ports in a rollout, with %j', (spec) => {
    const cluster = existing(spec);
    const before = [...cluster.pods];
    cluster.run(60);
    expect(cluster.pods).toEqual(before);
    rollOut(cluster, { image: 'rehome:next' });
    expect(portsOf(cluster)).toEqual([USUAL]);
  });

  test('keeps its ports when it loses all pods', () => {
    const cluster = existing();
    for (const name of cluster.podNames) cluster.kill(name);
    cluster.run(30);
    expect(portsOf(cluster)).toEqual([USUAL]);
  });

  test('moves only the port that is set', () => {
    const cluster = existing();
    cluster.run(30);
    rollOut(cluster, { ports: { mesh: 7000 } });
    expect(portsOf(cluster)).toEqual([{ ...USUAL, mesh: 7000 }]);
  });
});

test.each([
  [{ ports: { mesh: 9090 } }, 'spec.ports'],
  [{ hostNetwork: true, ports: { http: 7614 } }, 'spec.ports'],
  [{ ports: { http: 80 } }, 'spec.ports.http'],
  [{ ports: { mesh: 5060 } }, 'spec.listeners[0].port'],
  [{ hostNetwork: true, listeners: [{ name: 'sip', port: 7613 }] }, 'spec.listeners[0].port'],
  [{ ports: { mesh: 5160 }, portStep: 100 }, 'spec.portStep'],
])('%j is refused at %s', (spec, path) => {
  expect(parseSipClusterSpec({ listeners: LISTENERS, ...spec }).problems).toMatchObject([{ path }]);
});
