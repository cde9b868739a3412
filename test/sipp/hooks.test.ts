import { afterEach, describe, expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { Fleet, hangUp, holdAndResume } from './fleet.ts';
import { Kamailio, kamailioThere } from './kamailio.ts';
import { testNetwork } from './network.ts';

const TIMEOUT_MS = 120_000;
const EXAMPLE = join(import.meta.dirname, '../../examples/hook-service.mjs');
const IDENTITY = 'a.b.c;info=<https://cert.example/a>;alg=ES256;ppt=shaken';

const stops: (() => unknown)[] = [];
let fleet: Fleet;

afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

async function startFleet(route: object, options = {}, targets: object[] = []): Promise<void> {
  fleet = await Fleet.start({
    ...options,
    configure: (config) => {
      Object.assign(config.routes[0], route);
      config.targets.push({ ...config.targets[0], name: 'agents' }, ...targets);
    },
  });
  stops.push(() => fleet.stop());
}

/** A hook whose responses the test writes. */
async function startHook(): Promise<{ url: string; waiting: ServerResponse[]; stop: () => void }> {
  const waiting: ServerResponse[] = [];
  const server = createServer((_request, response) => waiting.push(response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const stop = (): void => {
    server.close().closeAllConnections();
  };
  stops.push(stop);
  return { url: `http://127.0.0.1:${server.address().port}/`, waiting, stop };
}

/** The INVITEs of new calls that the callees have got. */
function invites(): string[] {
  return fleet.callees.calls.map(({ ledger }) => ledger.entries[0].text);
}

async function copiesAt(index: number): Promise<number | undefined> {
  return (await fleet.pod(index).status())?.shards.reduce((sum, { copies }) => sum + copies, 0);
}

describe('a call that waits for its hook', () => {
  test(
    'goes on when its pod is killed, and calls that are up ask nobody',
    async () => {
      const { url, waiting } = await startHook();
      await startFleet({ hook: { url, timeout: '10s', onFailure: 'Reject' } });
      const holding = fleet.hold(1, fleet.pod(0));
      await until(() => waiting.length === 1, TIMEOUT_MS, 'the first question');
      waiting[0].end('{}');
      const held = await holding;
      const caller = fleet.ring(fleet.pod(0));
      await until(() => waiting.length === 2, TIMEOUT_MS, 'the second question');
      // The question does not wait for the copy.
      await until(async () => (await copiesAt(1)) === 2, TIMEOUT_MS, 'the copies of both calls');
      await fleet.pod(0).kill();
      await until(() => waiting.length === 3, TIMEOUT_MS, 'another pod to ask');
      waiting[2].end('{ "targets": ["agents"] }');
      const call = await fleet.answered(caller, fleet.pod(0));
      await fleet.allRehomed(held);
      for (const each of [call, ...held]) await hangUp(each, 'callee');
      expect([waiting.length, caller.ledger.errors]).toEqual([3, []]);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'is finished by a pod that has handed over its shards meanwhile, and outlives it',
    async () => {
      const { url, waiting } = await startHook();
      await startFleet({ hook: { url, timeout: '10s', onFailure: 'Reject' } });
      const caller = fleet.ring(fleet.pod(0));
      await until(() => waiting.length === 1, TIMEOUT_MS, 'the question');
      fleet.pod(0).signal('SIGTERM');
      const hasNoShard = async (): Promise<boolean> =>
        (await fleet.pod(0).status())?.shards.every(({ role }) => role !== 'owner') === true;
      await until(hasNoShard, TIMEOUT_MS, 'the handover');
      waiting[0].end('{}');
      const call = await fleet.answered(caller, fleet.pod(0));
      await fleet.allRehomed([call]);
      expect(await fleet.pod(0).ended()).toBe(0);
      await holdAndResume(call, 'caller');
      await hangUp(call, 'callee');
      expect(waiting).toHaveLength(1);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'can be cancelled, and gets 503 if the hook is slow, wrong or down',
    async () => {
      const { stop, url, waiting } = await startHook();
      await startFleet({ hook: { url, timeout: '3s', onFailure: 'Reject' } }, { pods: 1 });
      const outcomes = [];
      for (const act of [
        (caller) => caller.cancel(),
        () => waiting.at(-1).write('{'),
        () => waiting.at(-1).end('<html>'),
        stop,
      ]) {
        const caller = fleet.ring(fleet.pod(0));
        await until(() => waiting.length > outcomes.length, TIMEOUT_MS, 'the question');
        act(caller);
        outcomes.push(await caller.established);
      }
      outcomes.push(await fleet.ring(fleet.pod(0)).established);
      expect([outcomes, invites()]).toEqual([[487, 503, 503, 503, 503], []]);
    },
    TIMEOUT_MS,
  );
});

(kamailioThere() ? describe : describe.skip)('with a hook and a redirect server', () => {
  test(
    'the example service routes and blocks calls, and Kamailio signs the number that it has chosen',
    async () => {
      const example = spawn(process.execPath, [EXAMPLE, '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
      stops.push(() => example.kill());
      const [listening] = await once(example.stdout, 'data');
      const network = await testNetwork();
      const signer = at(network, 3, 5060);
      const kamailio = new Kamailio(signer, signingScript(hostPort(signer)));
      stops.push(() => kamailio.stop());
      const patient = { timeout: '10s', onFailure: 'Reject' };
      const route = {
        hook: { url: `http://${String(listening).trim().split(' ').at(-1)}/route`, ...patient },
        ask: { target: 'signer', copyHeaders: ['X-Signed'], ...patient },
      };
      await startFleet(route, { network, pods: 1 }, [{ name: 'signer', addresses: [hostPort(signer)] }]);
      const uri = `sip:+493012345@${hostPort(fleet.pod(0).place.public)}`;
      expect(await fleet.ring(fleet.pod(0), { uri, from: '<sip:+4990012345@a.example>' }).established).toBe(
        603,
      );
      expect(await fleet.ring(fleet.pod(0), { uri }).established).toBe(200);
      for (const part of ['INVITE sip:100@', 'X-Tenant: acme', 'X-Signed: 100', `Identity: ${IDENTITY}`])
        expect(invites()).toEqual([expect.stringContaining(part)]);
    },
    TIMEOUT_MS,
  );
});

function signingScript(address: string): string {
  return `#!KAMAILIO
children=1
disable_tcp=yes
auto_aliases=no
listen=udp:${address}
${['sl', 'pv', 'textops'].map((name) => `loadmodule "${name}.so"`).join('\n')}
request_route {
  if (!is_method("INVITE")) exit;
  append_to_reply("Identity: ${IDENTITY}\\r\\nX-Signed: $rU\\r\\nContact: <$ru>\\r\\n");
  sl_send_reply("302", "Moved Temporarily");
}
`;
}
