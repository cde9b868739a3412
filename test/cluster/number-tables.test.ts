import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { SipCluster } from '../../src/schema/resources/sip-cluster.ts';
import { podAt } from '../../workbench/demo/demo-view.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { PUBLIC_PORT } from '../sipp/local/local-fleet.ts';
import { spreadsheet } from '../unit/numbers/tables.ts';
import { ClusterFleet } from './cluster-fleet.ts';

const TIMEOUT_MS = 240_000;
const WITHIN_MS = 60_000;
const ROWS = 20_000;
const OPTIONS = { replicas: 1, shards: 2, nodes: 2 };
const ROUTES = `  routes:
    - { from: public, numbers: { configMaps: [main, more] }, via: internal }
    - { from: public, reject: { status: 410 } }`;

nightlyDescribe('a number table in two ConfigMaps', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-numbers-'));
  let fleet: ClusterFleet;
  let placed = 0;

  beforeAll(async () => {
    fleet = await ClusterFleet.start(OPTIONS);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await fleet.stop();
    rmSync(folder, { recursive: true });
  });

  /** With the command of docs/configure/routing.md; resolves to the resourceVersion. */
  async function write(name: string, content: string | Buffer): Promise<string> {
    const file = join(folder, 'numbers.csv');
    writeFileSync(file, content);
    const create = ['create', 'configmap', name, `--from-file=${file}`, '--dry-run=client', '-o', 'yaml'];
    const apply = ['apply', '--server-side', '-f', '-', '-o', 'jsonpath={.metadata.resourceVersion}'];
    return fleet.kubectlWith(await fleet.kubectl(...create), ...apply);
  }

  const more = (number: string): Buffer =>
    Buffer.from(`\u{feff}number\ttarget\n${number}\tphones\n`, 'utf16le');

  /** The final status of a call through the last pod. */
  async function call(number: string): Promise<number> {
    const [last] = (await fleet.pods()).slice(-1);
    const at = podAt(last, PUBLIC_PORT);
    const caller = fleet.phones.callers.place(at, `call-${++placed}`, {
      uri: `sip:${number}@${hostPort(at)}`,
    });
    const status = await caller.established;
    if (status === 200) await caller.bye();
    return status;
  }

  function untilCall(number: string, status: number): Promise<void> {
    return until(async () => (await call(number)) === status, WITHIN_MS, `${status} for ${number}`);
  }

  /** Waits until a condition has this reason, and returns its message. */
  async function untilCondition(type: string, reason: string): Promise<string | undefined> {
    let message: string | undefined;
    const hasReason = async (): Promise<boolean> => {
      const { status } = JSON.parse(
        await fleet.kubectl('get', 'sipcluster/edge', '-o', 'json'),
      ) as SipCluster;
      message = status?.conditions.find((each) => each.type === type && each.reason === reason)?.message;
      return message !== undefined;
    };
    await until(hasReason, WITHIN_MS, `${type} to be ${reason}`);
    return message;
  }

  test(
    'comes into force with its route when both exist, and changes without a new pod',
    async () => {
      const uids = async (): Promise<unknown[]> => (await fleet.pods()).map(({ metadata }) => metadata.uid);
      const before = await uids();
      await write(
        'main',
        spreadsheet(ROWS, () => 'phones'),
      );
      await fleet.apply({ ...OPTIONS, spec: ROUTES });
      expect(await untilCondition('Accepted', 'SpecInvalid')).toContain('ConfigMap more does not exist');
      expect(await call('7')).toBe(200);
      await write('more', more('8'));
      await untilCall('7', 410);
      expect([await call('8'), await call('+49301019999')]).toEqual([200, 200]);
      const version = await write('more', more('7'));
      await fleet.kubectl(
        'wait',
        'sipcluster/edge',
        `--for=jsonpath={.status.appliedConfigMaps.more}=${version}`,
      );
      expect(await call('7')).toBe(200);
      expect([await call('8'), await uids()]).toEqual([410, before]);
    },
    TIMEOUT_MS,
  );

  test(
    'that is refused shows in a condition and an Event, and a new operator gives a new pod the last good one',
    async () => {
      await write('more', more('+49 30 1000000'));
      const why = 'more/numbers.csv:2: +49301000000 is a duplicate of main/numbers.csv:4';
      expect(await untilCondition('ReferencesFound', 'NumberTableRefused')).toBe(why);
      expect(await untilCondition('Applied', 'NumberTableRefused')).toBe(why);
      expect(await fleet.kubectl('get', 'sipcluster/edge')).toMatch(/Ready +False/);
      await fleet.replaceOperator();
      expect(await fleet.kubectl('get', 'events', '--field-selector=reason=NumberTableRefused')).toContain(
        why,
      );
      await fleet.apply({ ...OPTIONS, replicas: 2, spec: ROUTES });
      await fleet.settled(2);
      expect([await call('7'), await call('8')]).toEqual([200, 410]);
      await write('more', more('8'));
      await untilCondition('ReferencesFound', 'AsDesired');
      await untilCondition('Applied', 'AsDesired');
      expect(await call('8')).toBe(200);
      expect(fleet.operatorLog()).not.toContain('"level":"error"');
    },
    TIMEOUT_MS,
  );
});
