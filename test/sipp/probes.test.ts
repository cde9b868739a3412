import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp } from './fleet.ts';
import { testNetwork } from './network.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 300_000;
const NOTICED_WITHIN_MS = 60_000;
const PROBE = { intervalSeconds: 1, timeoutSeconds: 1, failureThreshold: 2 };

let fleet: Fleet | undefined;
let first: Phone | undefined;
let deaf: Socket | undefined;

afterEach(async () => {
  deaf?.close();
  await fleet?.stop();
  await first?.close();
  [fleet, first, deaf] = [undefined, undefined, undefined];
});

/** Binds an address that never responds; returns the methods of the requests that it receives. */
async function beDeaf({ address, port }: SocketAddress): Promise<string[]> {
  const methods: string[] = [];
  const socket = createSocket('udp4');
  deaf = socket;
  socket.on('message', (bytes) => {
    methods.push(bytes.toString('latin1').split(' ', 1)[0] ?? '');
  });
  socket.bind(port, address);
  await once(socket, 'listening');
  return methods;
}

test(
  'calls avoid a target address that does not respond to probes, and use it again when it does',
  async () => {
    const network = await testNetwork();
    const place = at(network, 3, 5060);
    first = await Phone.open(place);
    const addresses = [hostPort(place), hostPort(at(network, 2, 5060))];
    const running = await Fleet.start({
      network,
      pods: 1,
      configure: (config) => {
        config['targets'] = [{ name: 'callees', addresses, probe: PROBE }];
      },
    });
    fleet = running;
    const pod = running.pod(0);
    const turns = (up: number): Promise<void> => {
      const isSo = async (): Promise<boolean> =>
        (await metricOf(pod, 'rehome_target_up', hostPort(place))) === up;
      return until(isSo, NOTICED_WITHIN_MS, `the first address to be ${up === 1 ? 'up' : 'down'}`);
    };
    const reached = async (phone: Phone, calls: number): Promise<void> => {
      const caller = running.ring(pod);
      expect(await caller.established).toBe(200);
      expect(phone.calls).toHaveLength(calls);
      await hangUp({ caller, callee: phone.calls.at(-1) ?? caller, pod }, 'caller');
    };
    await turns(1);
    await reached(first, 1);

    await first.close();
    const methods = await beDeaf(place);
    await turns(0);
    await reached(running.callees, 1);
    expect(new Set(methods)).toEqual(new Set(['OPTIONS']));
    expect(await metricOf(pod, 'rehome_target_up')).toBe(1);

    deaf?.close();
    deaf = undefined;
    first = await Phone.open(place);
    await turns(1);
    await reached(first, 1);

    // Each probe leaves a transaction for half of its interval. If the two addresses take turns, the pod always has one.
    const config = JSON.parse(readFileSync(pod.files.config, 'utf8'));
    writeFileSync(pod.files.config, JSON.stringify({ ...config, targets: [{ name: 'callees', addresses }] }));
    pod.signal('SIGHUP');
    await running.leaks.passed(running.pods);
  },
  TIMEOUT_MS,
);
