import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import type { Pod } from '../../src/kube/objects.ts';
import { pause } from '../../workbench/until.ts';
import { removeTools, signalPod } from './node-tools.ts';
import type { SeenCall } from './programs/callers.ts';
import { mustRun } from './run-command.ts';
import { ServerFarm } from './server-farm.ts';
import { readSettings } from './settings.ts';

const TIMEOUT_MS = 400_000;
const COMING_AND_GOING = { lasting: 30, perSecond: 4, holdMs: 5000 };
const LASTING = { ...COMING_AND_GOING, perSecond: 0 };
/** A server without the hook would have ended by then. */
const STAYS_MS = 10_000;
/** A server tells the pods that it knows a call by answering an OPTIONS in it, once per probe interval. */
const ASKED_MS = 3000;

let farm: ServerFarm;

/** The calls that were refused or lost. */
function failed(calls: SeenCall[]): SeenCall[] {
  return calls.filter(({ losses, status }) => status !== 200 || losses.length > 0);
}

async function busyServer(isWanted: (server: Pod) => boolean = () => true): Promise<Pod> {
  for (const server of (await farm.servers()).filter(isWanted))
    if ((await farm.callsAt(server)).length > 0) return server;
  throw new Error('no such server has calls');
}

function untilEmpty(...servers: Pod[]): Promise<void> {
  return farm.until('servers without calls', async () => (await farm.callsAt(...servers)).length === 0);
}

function rehome(...args: string[]): Promise<string> {
  return mustRun('bin/rehome', [...args, '-n', farm.cluster.namespace], { timeoutMs: TIMEOUT_MS });
}

const DEATHS = Object.entries({
  'SIGKILL to a server, which restarts at its address': ({ metadata, spec }: Pod) =>
    signalPod({ uid: metadata.uid ?? '', node: spec.nodeName ?? '' }, 'SIGKILL', 'agent.mjs'),
  'kubectl delete pod --force': ({ metadata }: Pod) =>
    farm.kubectl('delete', 'pod', metadata.name, '--force'),
});

(readSettings().serverImage === '' ? describe.skip : describe)(
  'docs/configure/pbxs-and-voice-agents.md#rolling-updates-of-servers',
  () => {
    beforeAll(async () => {
      farm = await ServerFarm.start();
    }, TIMEOUT_MS);

    afterEach(async () => {
      await farm.stopCalls();
    }, TIMEOUT_MS);

    afterAll(async () => {
      await removeTools();
      await farm.stop();
    }, TIMEOUT_MS);

    test.each([
      ['a rollout', ['rollout', 'restart', 'deployment/agents']],
      ['scaling down', ['scale', 'deployment/agents', '--replicas=1']],
    ])(
      '%s with Wait: old servers stay until their last call has ended, and no call fails',
      async (_, command) => {
        await farm.reset({});
        await farm.startCalls(COMING_AND_GOING);
        await farm.kubectl(...command);
        await farm.kubectl('rollout', 'status', 'deployment/agents');
        await pause(STAYS_MS);
        const old = (await farm.servers()).filter(({ metadata }) => metadata.deletionTimestamp);
        const kinds = (await farm.callsAt(...old)).map(({ name }) => name.split('-')[0]);
        expect(new Set(kinds)).toEqual(new Set(['lasting']));
        expect(failed(await farm.stopCalls())).toEqual([]);
        await farm.settled();
      },
      TIMEOUT_MS,
    );

    test(
      'a rollout with Replace: old servers end while their calls go on, and no call fails',
      async () => {
        await farm.reset({ whenServerDrains: 'Replace' });
        const old = await farm.servers();
        await farm.startCalls(COMING_AND_GOING);
        await farm.kubectl('rollout', 'restart', 'deployment/agents');
        await farm.settled();
        expect(await farm.callsAt(...old)).toEqual([]);
        expect(failed(await farm.stopCalls())).toEqual([]);
      },
      TIMEOUT_MS,
    );

    test.each(DEATHS)(
      '%s, with HangUp: its callers get a BYE with a Reason, and no others',
      async (_, kill) => {
        await farm.reset({});
        await farm.startCalls(LASTING);
        await pause(ASKED_MS);
        const server = await busyServer();
        const names = (await farm.callsAt(server)).map(({ name }) => name);
        await kill(server);
        await untilEmpty(server);
        const losses = [expect.stringMatching(/^SIP;cause=(?:503|481)/)];
        expect(failed(await farm.stopCalls())).toMatchObject(names.map((name) => ({ name, losses })));
      },
      TIMEOUT_MS,
    );

    test.each(DEATHS)(
      '%s, with Replace: no call is lost',
      async (_, kill) => {
        await farm.reset({ whenServerLost: 'Replace' });
        await farm.startCalls(LASTING);
        await pause(ASKED_MS);
        const server = await busyServer();
        await kill(server);
        await farm.until('new servers', async () =>
          (await farm.callsAt(server)).every(({ servers }) => servers.length > 1),
        );
        expect(failed(await farm.stopCalls())).toEqual([]);
      },
      TIMEOUT_MS,
    );

    test(
      'rehome cordon and move-calls empty a server by hand',
      async () => {
        await farm.reset({ whenServerLost: 'Replace' });
        await farm.startCalls(COMING_AND_GOING);
        const server = await busyServer();
        const other = await busyServer(({ metadata }) => metadata.uid !== server.metadata.uid);
        const address = `${server.status?.podIP}:5060`;
        await rehome('cordon', address);
        await farm.until('the status to show the cordon', async () =>
          new RegExp(`${address}.* draining`).test(await rehome('status')),
        );
        await rehome(
          'move-calls',
          'edge',
          '--endpoint',
          server.status?.podIP ?? '',
          '--to-server',
          `${other.status?.podIP}:5060`,
        );
        await untilEmpty(server);
        await rehome('uncordon', address);
        expect(failed(await farm.stopCalls())).toEqual([]);
      },
      TIMEOUT_MS,
    );

    test(
      'kubectl drain of a node with a server and a proxy, with Replace: no call fails',
      async () => {
        await removeTools();
        await farm.reset({ whenServerDrains: 'Replace' });
        await farm.startCalls(COMING_AND_GOING);
        const server = await busyServer(({ spec }) => spec.nodeName !== farm.cluster.nodes[0]);
        const node = server.spec.nodeName ?? '';
        try {
          await farm.kubectl('cordon', node);
          await untilEmpty(server);
          await farm.kubectl('drain', node, '--ignore-daemonsets', '--delete-emptydir-data');
        } finally {
          await farm.kubectl('uncordon', node);
        }
        expect(failed(await farm.stopCalls())).toEqual([]);
      },
      TIMEOUT_MS,
    );
  },
);
