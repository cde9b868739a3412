import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { afterEach, expect, test } from '@jest/globals';
import { H } from '../../src/sip/index.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp } from './fleet.ts';
import { testNetwork } from './network.ts';
import { specOfRecipe, targetOfRecipe } from '../recipe-files.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;

const closing: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
}, TIMEOUT_MS);

/** Stands for a Service: passes datagrams on between the agent and a pod. */
async function openService(service: SocketAddress, agent: SocketAddress, pod: SocketAddress): Promise<void> {
  const socket = createSocket('udp4');
  socket.on('message', (datagram, from) => {
    const to = from.address === agent.address ? pod : agent;
    socket.send(datagram, to.port, to.address);
  });
  socket.bind(service.port, service.address);
  await once(socket, 'listening');
  closing.push(() => socket.close());
}

test(
  'an agent that sends its BYE to the first Contact hangs up after kill -9 of that pod',
  async () => {
    const network = await testNetwork();
    const service = at(network, 3, 5070);
    const { probe } = targetOfRecipe('voice-agents', 'servers');
    expect(specOfRecipe('voice-agents').listeners[1]?.contact).toBe('Service');
    const fleet = await Fleet.start({
      network,
      configure: (config) => {
        const [target] = config['targets'] as object[];
        config['targets'] = [{ ...target, probe }];
        const [outside, inside] = config['listeners'] as object[];
        config['listeners'] = [outside, { ...inside, contact: hostPort(service) }];
      },
    });
    closing.push(() => fleet.stop());
    await openService(service, fleet.callees.local, fleet.pod(2).place.internal);
    const [call] = await fleet.hold(1, fleet.pod(0));
    if (!call) throw new Error('there is no call');
    const agent = call.callee;
    const shown: (string | undefined)[] = [];
    agent.refreshTarget = (reinvite) => shown.push(reinvite.get(H.Contact));

    await fleet.pod(0).kill();
    await fleet.rehomed(call, 'caller');
    await until(() => shown.length > 0, WITHIN_MS, 'a re-INVITE to the agent');
    expect([agent.farContact, shown]).toEqual([hostPort(service), [`<${agent.dialog.remoteTarget}>`]]);
    await hangUp(call, 'callee');
  },
  TIMEOUT_MS,
);
