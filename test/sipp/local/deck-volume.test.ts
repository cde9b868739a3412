import { mkdirSync, renameSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { podAt } from '../../../workbench/demo/demo-view.ts';
import { hostPort } from '../../../workbench/phones/phone-address.ts';
import { until } from '../../../workbench/until.ts';
import { nightlyTest } from '../../nightly.ts';
import { LocalFleet, PUBLIC_PORT } from './local-fleet.ts';

const TIMEOUT_MS = 400_000;
const WITHIN_MS = 120_000;
const OPTIONS = { replicas: 1, shards: 2, nodes: 2 };
const ROUTES = `  routes:
    - { from: public, numbers: { claimName: decks, international: true, decks: [{ target: phones, file: a.csv }] }, via: internal }
    - { from: public, reject: { status: 410 } }`;

nightlyTest(
  'a deck on a volume comes with new pods and follows its file, and a new pod gets the last good deck while the file is too large',
  async () => {
    const fleet = await LocalFleet.start(OPTIONS);
    const folder = join(fleet.cluster.folder, 'local/pods/claims/default/decks');
    const write = (prefix: string): void => {
      writeFileSync(join(folder, 'new'), `prefix,rate\n${prefix},0.01\n`);
      renameSync(join(folder, 'new'), join(folder, 'a.csv'));
    };
    const applied = async (): Promise<string> => {
      const [{ status }] = await fleet.cluster.list(SIP_CLUSTERS);
      const { message, observedGeneration, reason } = status.conditions.find(
        ({ type }) => type === 'Applied',
      );
      return `${observedGeneration} ${reason}: ${message}`;
    };
    const untilApplied = (start: string): Promise<void> =>
      until(async () => (await applied()).startsWith(start), WITHIN_MS, start).catch(async () => {
        throw new Error(`expected ${start}, but Applied is ${await applied()}`);
      });
    let placed = 0;
    /** The final statuses of a call through each pod. */
    const call = async (number: string): Promise<number[]> =>
      Promise.all(
        (await fleet.pods()).map(async (pod) => {
          const at = podAt(pod, PUBLIC_PORT);
          const caller = fleet.phones.callers.place(at, `call-${++placed}`, {
            uri: `sip:${number}@${hostPort(at)}`,
          });
          const status = await caller.established;
          if (status === 200) await caller.bye();
          return status;
        }),
      );
    try {
      mkdirSync(folder, { recursive: true });
      write('49');
      await fleet.apply({ ...OPTIONS, spec: ROUTES });
      await untilApplied('2 AsDesired');
      await fleet.settled(1);
      expect([await call('+4930123456'), await call('+33123456789')]).toEqual([[200], [410]]);
      write('33');
      await until(async () => (await call('+33123456789')).includes(200), WITHIN_MS, 'the new deck');
      truncateSync(join(folder, 'a.csv'), 40_000_000);
      await untilApplied('2 NumberTableRefused');
      await fleet.apply({ ...OPTIONS, replicas: 2, spec: ROUTES });
      await fleet.settled(2);
      expect(await call('+33123456789')).toEqual([200, 200]);
      expect(await applied()).toContain('a.csv is larger than 32 MiB');
      write('44');
      await untilApplied('3 AsDesired');
      expect(await call('+33123456789')).toEqual([410, 410]);
    } finally {
      await fleet.stop();
    }
  },
  TIMEOUT_MS,
);
