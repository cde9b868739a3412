import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { requestText } from '../../proxy/test-pod.ts';
import { TestCluster, type Ran } from '../cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-plan-tables-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const TARGETS = ['pbx', 'agents', 'carrier'].map((name) => ({ name, addresses: ['192.0.2.9:5060'] }));
const INVITE = file('invite.txt', requestText('INVITE', 'sip:+493012345677@example.com'));

function file(name: string, content: unknown): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

function run(...argv: string[]): Promise<Ran> {
  return new TestCluster().run('plan', (line, output) => runPlan(line, output, 0), argv);
}

describe('rehome plan for a SipCluster with a number table', () => {
  const clusterWith = (numbers: object): string =>
    file('cluster.yaml', {
      apiVersion: 'sip.rehome.dev/v1alpha1',
      kind: 'SipCluster',
      metadata: { name: 'edge' },
      spec: {
        listeners: [{ name: 'public' }],
        routes: [{ from: 'public', numbers, via: 'public' }],
        targets: TARGETS,
      },
    });
  const runWith = (rows: string, ...argv: string[]): Promise<Ran> => {
    const data = { 'n.csv': `number,target\n${rows}` };
    const configMap = file('map.yaml', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'dids' },
      data,
    });
    return run('-f', clusterWith({ configMaps: ['dids'] }), '-f', configMap, ...argv);
  };

  test('shows the row that chooses the target', async () => {
    const { stdout } = await runWith('1,pbx\n+49 30*,agents', '--message', INVITE);
    expect(stdout).toContain('target agents gets');
    expect(stdout).toContain('+4930* in line 3 of dids/n.csv');
  });

  test('shows how the table is read', async () => {
    expect((await runWith('1,pbx')).stdout).toContain('dids/n.csv: 1 of 1 row in force');
  });

  test('lists the problems of the table', async () => {
    const { code, stderr } = await runWith('4.93E+11,pbx\n1,pxb2');
    expect(code).toBe(2);
    expect(stderr.match(/dids\/n.csv:\d/g)).toEqual(['dids/n.csv:2', 'dids/n.csv:3']);
  });

  test('warns of a ConfigMap that it does not have', async () => {
    const { code, stderr } = await run('-f', clusterWith({ configMaps: ['dids'] }));
    expect([code, stderr]).toEqual([0, expect.stringContaining('ConfigMap dids was not found')]);
  });

  test.each([
    [{ file: 'rates/a.csv' }, 0, 'only pods can read volume decks'],
    [{ file: '../keys/a.csv' }, 2, 'must be a path within the volume'],
    [{ decks: [{ target: 'pbx', file: '/a.csv' }] }, 2, 'must be a path within the volume'],
    [{ decks: [{ target: 'pbx', configMap: 'a' }] }, 2, 'cannot be combined with numbers.claimName'],
  ])('with a volume and %j ends with %d', async (numbers, status, message) => {
    const { code, stderr } = await run('-f', clusterWith({ claimName: 'decks', ...numbers }));
    expect([code, stderr]).toEqual([status, expect.stringContaining(message)]);
  });

  test('refuses a file', async () => {
    const { code, stderr } = await run('-f', clusterWith({ file: 'n.csv' }));
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining('is only for a config file, or with numbers.claimName: use configMaps'),
    ]);
  });
});

describe('rehome plan for a config file with a number table', () => {
  const configWith = (table: string, route: object = {}): string =>
    file('edge.yaml', {
      cluster: 'edge',
      pod: 'a',
      dataDir: folder,
      roster: { number: 1, members: [{ pod: 'a', mesh: '127.0.0.1:7400' }] },
      mesh: { keys: [{ id: 'k', secret: 'x'.repeat(32) }] },
      listeners: [{ name: 'public', bind: '127.0.0.1' }],
      routes: [{ from: 'public', numbers: { file: table }, via: 'public', ...route }],
      targets: TARGETS,
    });

  test('finds the example beside the config, and shows its row', async () => {
    copyFileSync('examples/numbers.csv', join(folder, 'numbers.csv'));
    const { stderr, stdout } = await run('-f', configWith('numbers.csv'), '--message', INVITE);
    expect([stderr, stdout]).toEqual(['', expect.stringContaining('+4930123456* in line 3 of numbers.csv')]);
  });

  const withDeck = (text: string, route: object, columns?: object): string => {
    file('deck.csv', text);
    file('flat.csv', 'prefix,rate\n49,0.1');
    const decks = [
      { target: 'carrier', file: 'deck.csv', columns },
      { target: 'agents', file: 'flat.csv' },
    ];
    return configWith('', { numbers: { decks, international: true }, ...route });
  };

  test('shows the meaning of each column, the rows in force and how the first are read, but not within JSON', async () => {
    const config = withDeck(
      'Country,Dial,Rate,Valid from,Fee\nDE,49,0.3,2099-01-01,1\nDE,49,0.2,2020-01-01,1',
      {},
      { prefix: 'Dial', ignore: [5] },
    );
    expect((await run('-f', config)).stdout.split('\n').slice(0, 7)).toEqual([
      'deck.csv: 1 of 2 rows in force',
      '  column 1 "country": not read',
      '  column 2 "dial": prefix',
      '  column 3 "rate": rate',
      '  column 4 "valid from": first day',
      '  column 5 "fee": ignored, as the config says',
      '  line 3: 49* (+49*) goes to carrier, rate 0.2, since 2020-01-01T00:00Z',
    ]);
    expect(JSON.parse((await run('-f', config, '-o', 'json')).stdout)).toHaveLength(1);
  });

  test.each([
    [{ prefix: 0 }, 'its position from 1'],
    [{ prefix: 1, rate: 1 }, 'names the same column as prefix'],
    [{ prefix: 1, number: 2 }, 'cannot be combined with prefix'],
    [{ target: 1 }, 'columns.target'],
  ])('refuses the columns %j', async (columns, why) => {
    expect((await run('-f', withDeck('', {}, columns))).stderr).toContain(why);
  });

  test.each([
    ['+33123456789', 'carrier'],
    ['33123456789', 'carrier'],
    ['3312345678', 'agents'],
    ['+81312345678', 'agents'],
  ])('prices a call whose caller is rewritten to %s by that number', async (user, target) => {
    const config = withDeck('prefix,rate,origination prefixes\n49,0.2,\n49,0.01,33', {
      rewrite: { from: { user } },
    });
    expect((await run('-f', config, '--message', INVITE)).stdout).toContain(`target ${target} gets`);
  });

  test('leaves out a target in overflow whose deck blocks the number', async () => {
    const config = withDeck('prefix,rate,status\n49,0.01,\n4930,0,blocked', { overflow: ['carrier', 'pbx'] });
    const { stdout } = await run('-f', config, '--message', INVITE);
    expect(stdout.match(/target \w+ is tried/g)).toEqual(['target pbx is tried']);
  });

  test('says where it has looked for a missing file', async () => {
    const { code, stderr } = await run('-f', configWith('none.csv'));
    expect([code, stderr]).toEqual([2, expect.stringContaining(`${folder}/none.csv does not exist`)]);
  });
});
