import { describe, expect, test } from '@jest/globals';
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
  readonly recover = this.#tables.recover.bind(this.#tables);
  readonly #appliedConfigMaps;

  constructor(appliedConfigMaps?: object) {
    this.#appliedConfigMaps = appliedConfigMaps;
  }

  observe(spec: object, accepted: object = spec): Observed | undefined {
    const status = {
      specInForce: { generation: 1, json: JSON.stringify(accepted) },
      appliedConfigMaps: this.#appliedConfigMaps,
    };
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

describe('a content that a former operator has put in force', () => {
  const spec = specWith(BY_TABLE, 'a');
  const source = 'ConfigMap dids';

  test('is still sent to pods if only a check refuses it, and counts as refused until it is corrected', async () => {
    const tables = new Tables({ dids: '1,b' });
    expect((await tables.write('1,b', spec))[1]).toMatchObject({
      numberTables: [{ digest: expect.any(String), problem: expect.stringContaining('no target "b"') }],
      refusedTables: [source],
    });
    expect((await tables.write('1,c', spec))[1].refusedTables).toEqual([source]);
    expect((await tables.write('1,a', spec))[1].refusedTables).toEqual([]);
    expect((await tables.write('1,b', spec))[1].refusedTables).toEqual([]);
  });

  test('is not sent without the rows that cannot be read, but as a pod has it', async () => {
    const rows = '1,a\n+49 89 4711-80,a';
    const tables = new Tables({ dids: rows });
    const [, observed] = await tables.write(rows, spec);
    expect([observed.numberTables, observed.refusedTables]).toEqual([
      [{ source, problem: expect.stringContaining('n.csv:3') }],
      [source],
    ]);
    tables.recover(source, { digest: 'of a pod' });
    expect(tables.observe(spec)).toMatchObject({
      numberTables: [{ digest: 'of a pod' }],
      refusedTables: [source],
    });
  });

  test('does not make a later content good', async () => {
    const [, observed] = await new Tables({ dids: '1,a' }).write('1,b', spec);
    expect([observed.numberTables[0].digest, observed.refusedTables]).toEqual([undefined, []]);
  });
});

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
