import { afterEach, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { openUdp } from '../../workbench/phones/phone-socket.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp } from './fleet.ts';
import { testNetwork } from './network.ts';
import { untilReplicated } from './replication.ts';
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

test(
  'a PBX whose Contact is out of reach gets its ACK, and follows its call to another pod',
  async () => {
    const network = await testNetwork();
    const [own, shown] = [at(network, 3, 5060), at(network, 4, 5060)];
    const openSocket = async (place, events) => {
      const socket = await openUdp(place, events);
      const send = socket.send.bind(socket);
      const withPublicContact = (text) =>
        text.replace(/^Contact: .*/m, (line) => line.replace(own.address, shown.address));
      return Object.assign(socket, { send: (text, ...rest) => send(withPublicContact(text), ...rest) });
    };
    const pbx = await Phone.open({ ...own, openSocket, keepMessages: true });
    const fleet = await Fleet.start({ network, targets: [hostPort(own)] });
    closing.push(
      () => pbx.close(),
      () => fleet.stop(),
    );
    const pod = fleet.pod(0);
    const caller = fleet.ring(pod);
    expect(await caller.established).toBe(200);
    const [callee] = pbx.calls;
    const acks = () => callee.ledger.entries.filter(({ text }) => text.startsWith('ACK ')).length;
    await until(() => acks() > 0, WITHIN_MS, 'the ACK');
    await untilReplicated(fleet.pods);
    await pod.kill();
    const call = { caller, callee, pod };
    await fleet.allRehomed([call]);
    await hangUp(call, 'caller');
  },
  TIMEOUT_MS,
);
