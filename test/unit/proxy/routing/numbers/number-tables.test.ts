import { OperatorTables } from '../../../../../src/proxy/admin/control/operator-tables.ts';
import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../../../src/numbers/read-table.ts';
import { volumeTable } from '../../../../../src/operator/volume-tables.ts';
import { deckProblems } from '../../../../../src/proxy/admin/problems/setting-problems.ts';
import { NumberTables } from '../../../../../src/proxy/routing/numbers/number-tables.ts';
import type { RouteConfig } from '../../../../../src/schema/config/proxy-config.ts';
import { HEADER, tableOf } from '../../../numbers/tables.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const BY_TABLE: RouteConfig = { from: 'public', numbers: { file: 'n.csv' }, via: 'trunk' };
const TO_REST: RouteConfig = { from: 'public', to: 'rest', via: 'trunk' };
const HOSTS = { a: '10.0.1.1', b: '10.0.1.2', c: '10.0.1.3', rest: '10.0.1.9' };

function targets(...names: (keyof typeof HOSTS)[]): object[] {
  return names.map((name) => ({ name, addresses: [`${HOSTS[name]}:5060`] }));
}

/** A pod whose table `n.csv` the test writes. */
class TablePod extends TestPod {
  readonly tables: NumberTables;
  #calls = 0;

  constructor(settings: object = {}, maxBytes = 1000) {
    super(proxyConfig({ routes: [BY_TABLE, TO_REST], targets: targets('a', 'b', 'rest'), ...settings }));
    const nothing = (): void => undefined;
    const parts = { maxBytes, onSources: nothing, saved: { replace: nothing }, touchReport: nothing };
    this.tables = new NumberTables(this.config, this.runtime, parts);
    this.tables.follow(this.pod.live);
  }

  async write(rows: string): Promise<this> {
    this.tables.named('n.csv')?.offer(await tableOf(HEADER + rows));
    this.tables.settle();
    return this;
  }

  /** Replaces the sections that `settings` has. */
  configure(settings: object): void {
    const parsed = proxyConfig({ routes: [], ...settings });
    const sections = Object.entries(parsed).filter(([name]) => name in settings);
    this.pod.live.replace({ ...this.pod.config, ...Object.fromEntries(sections) });
  }

  /** The target that gets a call, or else the status that the caller gets. */
  call(uri: string): string | number | undefined {
    this.sent.length = 0;
    const id = String(++this.#calls);
    this.receive(requestText('INVITE', uri).replace(/(Call-ID: |branch=z9hG4bK)/g, `$1${id}`));
    const [name] = Object.entries(HOSTS).find(([, host]) => this.sentTo(host, 'INVITE').length > 0) ?? [];
    return name ?? this.sentTo(CALLER.address).at(-1)?.status;
  }
}

describe('a route with numbers', () => {
  test('sends a call to the target of its row, and leaves others to the next route', async () => {
    const pod = await new TablePod().write('+4930*,a\n+4930123456,b');
    const uris = [
      'sip:+49301@x',
      'tel:+49-30-123456;ext=1',
      'sip:%2B4930123456;npdi@x;user=phone',
      'sip:1@x',
    ];
    expect(uris.map((uri) => pod.call(uri))).toEqual(['a', 'b', 'b', 'rest']);
  });

  test('names the row in the CDR and the trace', async () => {
    const pod = await new TablePod().write('1,b\n+49 30*,a');
    const decisions: string[] = [];
    const note = (_about, _code, text) => decisions.push(text);
    pod.runtime.decisions.tap = { aboutRequest: note, aboutCall: note };
    pod.call('sip:+49301@x');
    pod.answer(pod.sentTo(HOSTS.a, 'INVITE')[0], 486);
    expect(pod.cdrs).toMatchObject([{ chosenBy: 'routes[0] (from public): +4930* in line 3 of n.csv' }]);
    expect(decisions.join()).toContain('+4930* in line 3 of n.csv leads to target a');
  });

  test('has limits of its own beside a route with the same conditions', async () => {
    const routes = [BY_TABLE, TO_REST].map((route) => ({ ...route, maxCalls: 1 }));
    const pod = await new TablePod({ routes }).write('1,a');
    expect(['1', '2', '1'].map((number) => pod.call(`sip:${number}@x`))).toEqual(['a', 'rest', 503]);
  });

  test('goes to its overflow when the target of the row is full', async () => {
    const limited = targets('a', 'b').map((target) => ({ ...target, maxCalls: 1 }));
    const pod = await new TablePod({ routes: [{ ...BY_TABLE, overflow: ['b'] }], targets: limited }).write(
      '1,a',
    );
    expect([pod.call('sip:1@x'), pod.call('sip:1@x')]).toEqual(['a', 'b']);
  });

  test('has the targets of its rows probed', async () => {
    const probed = targets('a', 'b').map((target) => ({ ...target, probe: { intervalSeconds: 1 } }));
    const pod = await new TablePod({ routes: [BY_TABLE], targets: probed }).write('1,b');
    pod.clock.advance(1100);
    expect([HOSTS.a, HOSTS.b].map((host) => pod.sentTo(host, 'OPTIONS').length > 0)).toEqual([false, true]);
  });

  test('refuses a call that has waited in vain for the table', () => {
    const pod = new TablePod();
    expect([pod.call('sip:1@x'), pod.tables.missing.length]).toEqual([undefined, 1]);
    pod.clock.advance(8_200);
    expect(pod.sentTo(CALLER.address).map(({ status }) => status)).toEqual([503]);
  });
});

describe('a change of a table', () => {
  test('that is refused leaves the old one in force, and shows in the status and the metrics', async () => {
    const pod = await new TablePod().write('1,a');
    await pod.write('1,b\n1,b');
    expect(pod.call('sip:1@x')).toBe('a');
    expect(pod.tables.statuses).toMatchObject([
      { numbers: 1, problem: 'n.csv:3: 1 is a duplicate of line 2' },
    ]);
    expect(await pod.metric('rehome_number_table_refused{table="n.csv"}')).toBe(1);
    await pod.write('1,b');
    expect(pod.call('sip:1@x')).toBe('b');
    expect(await pod.metric('rehome_number_table_refused{table="n.csv"}')).toBe(0);
  });

  test('is refused if the memory for tables is too small', async () => {
    const pod = await new TablePod().write('1,a');
    await pod.write(Array.from({ length: 100 }, (_, number) => `${number},b\n`).join(''));
    expect([pod.call('sip:1@x'), pod.tables.statuses[0].problem]).toEqual([
      'a',
      expect.stringContaining('memory'),
    ]);
  });

  test('that needs a new target comes into force with it', async () => {
    const pod = await new TablePod().write('1,a');
    await pod.write('1,c');
    expect(pod.call('sip:1@x')).toBe('a');
    pod.configure({ targets: targets('c', 'rest') });
    expect([pod.call('sip:1@x'), pod.tables.statuses[0].problem]).toEqual(['c', undefined]);
  });

  test('may follow the config that replaces its target', async () => {
    const pod = await new TablePod().write('1,a');
    pod.configure({ targets: targets('c', 'rest') });
    expect([pod.call('sip:1@x'), pod.tables.statuses[0].problem]).toEqual([
      'a',
      expect.stringContaining('no target'),
    ]);
    await pod.write('1,c');
    expect([pod.call('sip:1@x'), pod.pod.config.targets.length]).toEqual(['c', 2]);
  });

  test('puts in force the routes that have waited for it, whatever has changed since', async () => {
    const pod = new TablePod({ routes: [TO_REST] });
    pod.configure({ routes: [BY_TABLE], targets: targets('a') });
    await pod.write('4.93E+11,a');
    pod.configure({ log: { level: 'warn' } });
    expect([pod.call('sip:1@x'), pod.tables.missing]).toEqual(['rest', []]);
    await pod.write('1,a');
    expect([pod.call('sip:1@x'), pod.call('sip:2@x')]).toEqual(['a', 404]);
  });
});

test('a pod asks its operator for a table once, and takes only the bytes with that digest', async () => {
  const pod = new TablePod();
  const tables = new OperatorTables(pod.tables);
  const { digest, table } = await tableOf(`${HEADER}1,b`);
  tables.expect([{ source: 'n.csv', digest }]);
  expect(await tables.put(digest, table.bytes.subarray(1))).toMatchObject({ status: 400 });
  expect([tables.wanted, pod.call('sip:1@x')]).toEqual([[digest], undefined]);
  await tables.put(digest, table.bytes);
  tables.expect([{ source: 'n.csv', problem: 'a duplicate' }]);
  expect([tables.wanted, pod.call('sip:1@x'), tables.get(digest)]).toEqual([[], 'b', table.bytes]);
  expect(pod.tables.statuses).toEqual([{ source: 'n.csv', numbers: 1, digest, problem: 'a duplicate' }]);
});

describe('a call at a pod that waits for its first table', () => {
  test('goes on when the table arrives', async () => {
    const pod = new TablePod();
    pod.call('sip:1@x');
    pod.clock.advance(5_000);
    await pod.write('1,a');
    pod.clock.advance(200);
    expect(pod.sentTo(HOSTS.a, 'INVITE')).toHaveLength(1);
  });

  test('can be cancelled', async () => {
    const pod = new TablePod();
    for (const method of ['INVITE', 'CANCEL']) pod.receive(requestText(method, 'sip:1@x', { branch: '1' }));
    pod.clock.advance(1_000);
    await pod.write('1,a');
    pod.clock.advance(200);
    expect(pod.sentTo(CALLER.address).map(({ status }) => status)).toEqual([100, 200, 487]);
  });

  test('also waits if the pod has started without routes, and the pod is not ready', () => {
    const pod = new TablePod({ routes: [] });
    pod.configure({ routes: [BY_TABLE], targets: targets('a') });
    expect(pod.call('sip:1@x')).toBeUndefined();
    expect(pod.tables.missing).toHaveLength(1);
  });
});

test('a deck that expires while a pod runs is a problem until it is replaced', async () => {
  const { tables } = new TablePod();
  const write = async (lastDay: string): Promise<void> => {
    const bytes = Buffer.from(`prefix,rate,end date\n+49,0.1,${lastDay}`);
    tables.named('n.csv').offer(await readTable([{ name: 'n.csv', target: 'a', bytes }], 'Rate'));
    tables.settle();
  };
  const kindsAt = async (time: string): Promise<string[]> => {
    await tables.survey(Date.parse(time));
    return deckProblems(tables, Date.parse(time)).map(({ kind }) => kind);
  };
  await write('2027-01-31');
  expect(await kindsAt('2027-01-31T23:59Z')).toEqual([]);
  expect(await kindsAt('2027-02-01T00:00Z')).toEqual(['DeckNotInForce']);
  expect(tables.statuses[0].warning).toContain('"+49*" has no row in force');
  await write('2027-02-28');
  expect(await kindsAt('2027-02-01T00:01Z')).toEqual([]);
});

test('a pod that refuses the file on its volume takes the table of another pod, unless it has its own', async () => {
  const pods = [await new TablePod().write('1,a'), await new TablePod().write('1,b'), new TablePod()];
  const desired = (): object =>
    volumeTable(
      'n.csv',
      pods.map(({ tables }) => ({ report: { status: { numberTables: tables.statuses } } })),
    );
  for (const pod of pods) await pod.write('x,a');
  const links = pods.map(({ tables }) => new OperatorTables(tables));
  for (const link of links) link.expect([desired()]);
  const [{ digest }] = pods[0].tables.statuses;
  expect(links.map(({ wanted }) => wanted)).toEqual([[], [], [digest]]);
  await links[2].put(digest, links[0].get(digest));
  expect(pods.map((pod) => pod.call('sip:1@x'))).toEqual(['a', 'b', 'a']);
  for (const { tables } of pods) expect(tables.statuses[0].problem).toContain('"x" is neither');
  expect(desired()).toEqual({ source: 'n.csv' });
});
