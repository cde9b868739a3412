import { expect, test } from '@jest/globals';
import { observeFiles } from '../../../src/cli/plan/observe-files.ts';
import { ClusterTables } from '../../../src/operator/cluster-tables.ts';
import type { Observed } from '../../../src/reconcile/views/observed.ts';
import { HEADER } from '../numbers/tables.ts';

function specWith(route: object, ...targets: string[]): object {
  return {
    listeners: [{ name: 'public' }],
    routes: [{ from: 'public', via: 'public', ...route }],
    targets: targets.map((name) => ({ name, addresses: ['192.0.2.9:5060'] })),
  };
}

const PLAIN = specWith({ to: 'a' }, 'a');
const BY_TABLE = { numbers: { configMaps: ['dids'] } };

/** An operator whose ConfigMap `dids` a test writes. */
class Tables {
  #wasRead = (): void => undefined;
  readonly #tables = new ClusterTables(() => this.#wasRead());
  #objects: object[] = [];

  observe(spec: object, accepted: object = spec): Observed | undefined {
    const status = { specInForce: { generation: 1, json: JSON.stringify(accepted) } };
    const cluster = {
      apiVersion: 'sip.rehome.dev/v1alpha1',
      kind: 'SipCluster',
      metadata: { name: 'edge' },
      spec,
      status,
    };
    const [observed] = observeFiles([cluster], { objects: [], reports: [] });
    return this.#tables.addTo(observed, () => ({ objects: this.#objects, hasSynced: true }));
  }

  /** What is observed while the new rows are read, and afterwards. */
  async write(rows: string, spec: object, accepted = spec): Promise<(Observed | undefined)[]> {
    this.#objects = [{ metadata: { resourceVersion: rows }, data: { 'n.csv': HEADER + rows } }];
    const read = new Promise<void>((resolve) => (this.#wasRead = resolve));
    const during = this.observe(spec, accepted);
    await read;
    return [during, this.observe(spec, accepted)];
  }
}

test('a spec with a new table waits until that is read, and is invalid until it is good', async () => {
  const tables = new Tables();
  const [during, refused] = await tables.write('1,b', specWith(BY_TABLE, 'a'), PLAIN);
  expect([during, refused?.cluster.spec, refused?.numberTables]).toEqual([undefined, undefined, []]);
  expect(refused?.cluster.problems).toMatchObject([
    {
      path: 'spec.routes[0].numbers',
      message: expect.stringContaining('dids/n.csv:2: there is no target "b"'),
    },
  ]);
  const [, accepted] = await tables.write('1,a', specWith(BY_TABLE, 'a'), PLAIN);
  expect(accepted?.cluster.problems).toEqual([]);
  expect(accepted?.numberTables).toEqual([{ source: 'ConfigMap dids', digest: expect.any(String) }]);
});

test('pods keep the last good table until the spec has the target of a new one', async () => {
  const tables = new Tables();
  const spec = specWith(BY_TABLE, 'a');
  const [, first] = await tables.write('1,a', spec);
  const digest = first?.numberTables?.[0].digest;
  const [during, refused] = await tables.write('1,b', spec);
  expect(during?.numberTables).toEqual(first?.numberTables);
  expect(refused?.numberTables).toMatchObject([
    { digest, problem: expect.stringContaining('no target "b"') },
  ]);
  expect(tables.observe(specWith(BY_TABLE, 'b'), spec)?.numberTables).toEqual([
    { source: 'ConfigMap dids', digest: expect.not.stringMatching(digest) },
  ]);
});

test('the version of a ConfigMap is observed at once, and its table is unread until it has been read', async () => {
  expect(await new Tables().write('1,a', specWith(BY_TABLE, 'a'))).toMatchObject([
    { tableVersions: { dids: '1,a' }, unreadTables: ['ConfigMap dids'] },
    { tableVersions: { dids: '1,a' }, unreadTables: [] },
  ]);
});

test.each(['+49 89 4711-80,a', '0301234500-509,a\n0301234500-519,a', '447 448*,a'])(
  'the rows %j, which a release has accepted, come into force',
  async (rows) => {
    const [, observed] = await new Tables().write(rows, specWith(BY_TABLE, 'a'), PLAIN);
    expect(observed?.numberTables).toEqual([{ source: 'ConfigMap dids', digest: expect.any(String) }]);
  },
);

test('a spec with a table on a volume comes into force without any ConfigMap', () => {
  const observed = new Tables().observe(
    specWith({ numbers: { claimName: 'decks', file: 'n.csv' } }, 'a'),
    PLAIN,
  );
  expect([observed.cluster.problems, observed.numberTables]).toEqual([
    [],
    [{ source: 'volume decks: n.csv' }],
  ]);
});
