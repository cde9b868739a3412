import { afterEach, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp } from './fleet.ts';
import { testNetwork } from './network.ts';
import { targetOfRecipe } from '../recipe-files.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const CALLS = 12;

const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
}, TIMEOUT_MS);

test(
  'PBXs share the calls, which go on when a pod dies, and new calls avoid a PBX that has died',
  async () => {
    const network = await testNetwork();
    const [first, second] = [at(network, 2, 5060), at(network, 3, 5060)];
    const other = await Phone.open({ ...second, keepMessages: true });
    const fleet = await Fleet.start({
      network,
      targets: [first, second].map(hostPort),
      configure: (config) => {
        const [target, ...others] = config['targets'] as { addresses: string[] }[];
        const { balance, probe } = targetOfRecipe('pbx-farm', 'servers');
        config['targets'] = [{ ...target, balance, probe }, ...others];
      },
    });
    closing.push(() => fleet.stop());
    const place = async (): Promise<void> => {
      const callers = Array.from({ length: CALLS }, () => fleet.ring(fleet.pod(1)));
      expect(await Promise.all(callers.map((caller) => caller.established))).toEqual(callers.map(() => 200));
    };
    await place();
    await until(() => other.calls.length + fleet.callees.calls.length === CALLS, WITHIN_MS, 'all calls');
    expect(other.calls.length).toBeGreaterThan(0);
    expect(fleet.callees.calls.length).toBeGreaterThan(0);
    await other.close();
    await place();
    expect(fleet.callees.calls.length).toBeGreaterThan(CALLS);
    const [call] = await fleet.hold(1, fleet.pod(0));
    await fleet.pod(0).kill();
    if (call) {
      await fleet.allRehomed([call]);
      await hangUp(call, 'caller');
    }
  },
  TIMEOUT_MS,
);
