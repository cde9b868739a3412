import { expect, test } from '@jest/globals';
import { SimulatedCluster } from '../world.ts';

type Named = { name: string; formerNames?: string[] }[];

/** Former names by listener, in the config of the pods after each of these changes. */
function after(...changes: object[][]): Record<string, string[] | undefined> {
  const [first, ...others] = changes;
  const cluster = new SimulatedCluster({ shards: 3, listeners: first });
  cluster.settle();
  for (const listeners of others) {
    cluster.change({ listeners });
    cluster.settle();
  }
  expect(cluster.plan().steps).toEqual([]);
  const { listeners } = JSON.parse(cluster.configMap?.data['config.yaml'] ?? '{}') as { listeners: Named };
  return Object.fromEntries(listeners.map(({ name, formerNames }) => [name, formerNames]));
}

const [a, b] = [{ name: 'a' }, { name: 'b', port: 5070 }];

test('renamed listeners keep their former names, by which live calls know them', () => {
  expect(after([a, b])).toEqual({});
  expect(after([a, b], [{ name: 'x' }, { ...b, name: 'y' }])).toEqual({ x: ['a'], y: ['b'] });
  expect(after([a, b], [{ name: 'x' }, b], [{ name: 'y' }, b])).toEqual({ y: ['x', 'a'] });
  expect(after([a, b], [{ name: 'x' }, b], [{ name: 'x', port: 5080 }, b])).toEqual({ x: ['a'] });
});

test('a name belongs to the listener that has it now', () => {
  expect(after([a, b], [{ name: 'x' }, b], [a, b])).toEqual({ a: ['x'] });
  expect(
    after(
      [a, b],
      [
        { ...a, port: 5070 },
        { ...b, port: 5060 },
      ],
    ),
  ).toEqual({});
  expect(after([a, b], [a, { name: 'c', port: 5080 }])).toEqual({});
  expect(after([a], [{ name: 'c', transports: ['TCP'] }])).toEqual({});
});

test('pods learn the new names, because calls may come back to those that started before', () => {
  const cluster = new SimulatedCluster({ shards: 3, listeners: [a, b] });
  cluster.settle();
  cluster.change({ listeners: [{ name: 'x' }, b] });
  const sent = cluster
    .plan()
    .steps.flatMap((step) => (step.type === 'sendState' ? [step.state.renamedListeners] : []));
  expect(sent.length).toBeGreaterThan(0);
  expect(new Set(sent.map((each) => JSON.stringify(each)))).toEqual(
    new Set(['[{"name":"x","formerNames":["a"]}]']),
  );
});
