import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { memberId } from '../../../src/schema/base/member-id.ts';
import type { SocketAddress } from '../../../workbench/phones/phone-address.ts';
import { until } from '../../../workbench/until.ts';
import { Fleet, hangUp, requestThrough } from '../../sipp/fleet.ts';
import { Steering, withControl, type Steered } from '../../sipp/steering.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 60_000;
const SHARDS = ['one', 'two', 'three'];

/** A key file for tokens. */
function keysOf(...ids: readonly string[]): string {
  return ids.map((id) => `${id} the-secret-of-${id}-with-32-bytes-at-least\n`).join('');
}

/** The uid of a pod as Kubernetes creates it. */
function uidOf(pod: string): string {
  return `${pod.slice(-1).repeat(8)}-0000-4000-8000-000000000000`;
}

describe('managed pods', () => {
  let fleet: Fleet | undefined;
  let steering: Steering | undefined;

  afterEach(async () => {
    steering?.close();
    await fleet?.stop();
  });

  test(
    'carry calls as soon as they have roster, peers and shards, also after a restart without an operator',
    async () => {
      const pods: Steered[] = [];
      const keyFiles: string[] = [];
      const starting = Fleet.start({
        configure: (config, place) => {
          withControl(config, place);
          pods.push({ name: memberId(place.pod, uidOf(place.pod)), place });
          const keyFile = join(String(config['dataDir']), 'tokens');
          mkdirSync(String(config['dataDir']), { recursive: true });
          writeFileSync(keyFile, keysOf('t1'));
          keyFiles.push(keyFile);
          Object.assign(config, {
            tokens: { keyFile },
            managed: true,
            podUid: uidOf(place.pod),
            shards: [],
            failover: { suspectAfter: '4s' },
            routes: [],
            targets: [],
          });
          config['listeners'] = (config['listeners'] as object[]).map((listener) => ({
            ...listener,
            advertise: { fromOperator: true },
          }));
          config['roster'] = { number: 0, members: [] };
          config['mesh'] = {
            ...(config['mesh'] as object),
            bind: `${place.mesh.address}:${String(place.mesh.port)}`,
          };
        },
        callee: { port: 5060 },
      });
      await until(() => pods.length === 3, WITHIN_MS, 'the config files');
      const [first] = pods;
      if (first === undefined) throw new Error('no pod');
      const callees = first.place.public.address.replace(/\.\d+$/, '.2:5060');
      const placement = pods.map(({ name }) => name);
      const shards = SHARDS.map((shard) => ({ shard, group: '', placement }));
      steering = new Steering(pods, shards, callees);
      const { shared } = steering;
      const closed = await steering.firstReport(first, WITHIN_MS);
      expect(closed.status.reason).toBe('no address: waiting for the operator to assign public, internal');
      expect(await isOpen(first.place.public)).toBe(false);
      for (const keyFile of keyFiles) writeFileSync(keyFile, keysOf('t2', 't1'));
      await until(
        async () => String((await steering?.report(first))?.keys?.tokens) === 't2,t1',
        WITHIN_MS,
        'the pod has read the new keys',
      );
      await until(
        async () => (await sendStates(pods, steering)).every(Boolean),
        WITHIN_MS,
        'all pods to accept their state',
      );
      fleet = await starting;
      const report = await steering.report(first);
      expect(report).toMatchObject({
        term: 1,
        status: { pod: first.name, ready: true, roster: { number: 1 } },
      });
      expect(shared.roster.members).toContainEqual(expect.objectContaining({ pod: first.name }));
      await steering.gather(first);
      const [call] = await fleet.hold(1, fleet.pod(1));
      if (call === undefined) throw new Error('no call');
      expect(call.caller.farContact).toBe(fleet.contactOf(fleet.pod(0), 'caller'));

      // The process restarts while there is no operator.
      await fleet.pod(0).kill();
      await fleet.allRehomed([{ ...call, pod: fleet.pod(0) }]);
      fleet.pod(0).start();
      await until(() => fleet?.pod(0).ready() ?? false, WITHIN_MS, 'the pod to be ready again');
      expect(await requestThrough(call, 'caller', fleet.pod(0))).toBe(200);
      expect(await fleet.ring(fleet.pod(0)).established).toBe(200);
      await hangUp(call, 'callee');
    },
    TIMEOUT_MS,
  );
});

/** Whether a TCP listener exists. */
async function isOpen({ address, port }: SocketAddress): Promise<boolean> {
  const socket = connect(port, address);
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/** Sends its desired state to each pod as soon as it listens. */
async function sendStates(pods: readonly Steered[], steering: Steering | undefined): Promise<boolean[]> {
  return Promise.all(
    pods.map(async (pod) => {
      const { internal } = pod.place;
      const addresses = { public: pod.place.public, internal };
      const report = await steering?.tell(pod, { addresses }).catch(() => undefined);
      return report !== undefined;
    }),
  );
}
