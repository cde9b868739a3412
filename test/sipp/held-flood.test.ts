import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { buildRequest, H, MAGIC_COOKIE } from '../../src/sip/index.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { openUdp, type PhoneSocket } from '../../workbench/phones/phone-socket.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, requestThrough } from './fleet.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 20_000;
const HELD_MESSAGES = 40;
const OWNER_DIED = '"message":"peer is dead","peer":"edge-0"';

describe('a flood of requests with a valid token, while no pod can act for their shard', () => {
  let fleet: Fleet;
  let stranger: PhoneSocket;

  beforeEach(async () => {
    fleet = await Fleet.start({
      caller: { transport: 'TCP', timing: { t1Ms: 500, t2Ms: 4000 } },
      configure: (config) => {
        config['limits'] = { heldMessages: HELD_MESSAGES };
      },
    });
    const ignore = (): void => undefined;
    stranger = await openUdp({ ...fleet.callers.local, port: 0 }, { receive: ignore, failed: ignore });
  }, TIMEOUT_MS);

  afterEach(async () => {
    await stranger.close();
    await fleet.stop();
  });

  function strayRequest(uri: string, serial: number): string {
    const headers = [
      [H.Via, `SIP/2.0/UDP ${hostPort(stranger.local)};branch=${MAGIC_COOKIE}${String(serial)}`],
      [H.MaxForwards, '70'],
      [H.From, '<sip:a@example.com>;tag=1'],
      [H.To, '<sip:b@example.com>;tag=2'],
      [H.CallId, `flood-${String(serial)}`],
      [H.CSeq, '1 INFO'],
    ] as const;
    return buildRequest({ method: 'INFO', uri, headers });
  }

  test(
    'leaves room for the request of another call, whose sender does not retransmit',
    async () => {
      const [abused, call] = await fleet.hold(2, fleet.pod(0));
      if (!abused || !call) throw new Error('no calls');
      const pod = fleet.pod(2);
      const dropped = (): Promise<number> => metricOf(pod, 'rehome_drops_total', 'held_');
      const logged = (): string => readFileSync(pod.files.log, 'utf8');
      const { length } = logged();
      // Without a majority, nobody takes the calls over.
      fleet.pod(1).signal('SIGSTOP');
      fleet.pod(0).signal('SIGKILL');
      await until(() => logged().includes(OWNER_DIED, length), WITHIN_MS, 'the pod to notice the death');
      for (let serial = 0; serial < 2 * HELD_MESSAGES; serial++)
        stranger.send(strayRequest(abused.caller.dialog.remoteTarget, serial), pod.place.public);
      await until(async () => (await dropped()) >= HELD_MESSAGES, WITHIN_MS, 'a full table');
      const status = requestThrough(call, 'caller', pod);
      await until(async () => (await dropped()) > HELD_MESSAGES, WITHIN_MS, 'the request to arrive');
      fleet.pod(1).signal('SIGCONT');
      expect(await status).toBe(200);
    },
    TIMEOUT_MS,
  );
});
