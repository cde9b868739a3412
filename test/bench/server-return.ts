import { readFileSync } from 'node:fs';
import type { PodDetails } from '../../src/schema/reports/pod-report.ts';
import type { AgentCaller } from '../../workbench/agents/agent-caller.ts';
import { AgentFarm } from '../../workbench/agents/agent-farm.ts';
import { freeNetwork } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause, until } from '../../workbench/until.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import { mustBeZero, type Figure } from './figure.ts';
import { placeAll } from './place-all.ts';

const FIRST_NETWORK = 60;
/** Few packets, so that one process can speak in all calls. No conversation gets to its payment. */
const PACE = { packetMs: 500, stepSeconds: 3600 };
const TALK_MS = 2000;
const WITHIN_MS = 30_000;
const BAR_SECONDS = { atMost: 3.5, aim: 1 };

/** Options of the benchmark. */
export interface ServerReturnOptions {
  calls: number;
  hasRelay: boolean;
}

/** Time from the detection of a killed server until its callers hear the other one. One pod has all calls. */
export async function benchServerReturn({ calls, hasRelay }: ServerReturnOptions): Promise<Figure[]> {
  const network = await freeNetwork(FIRST_NETWORK);
  const relays = hasRelay ? startRelays(network) : [];
  const farm = new AgentFarm({
    ...PACE,
    network,
    configure: (config) => {
      if (hasRelay) useRelays(config, relays);
    },
  });
  try {
    const [victim, spare] = await farm.start();
    // It would get the calls that the first server is slow to answer.
    await spare.stop();
    await placeAll(calls, (count) => farm.place(count, farm.pods.slice(0, 1)), report);
    await farm.untilHeard(1);
    await farm.startAgent(spare.at);
    await until(() => areServersUp(farm.pods), WITHIN_MS, 'both servers to be up');
    await pause(TALK_MS);
    const killedAtMs = wallClockMs();
    await victim.stop();
    await farm.untilHeard(2);
    const kept = farm.callers.filter(({ call }) => call.state === 'answered');
    if (!hasRelay) await until(() => kept.every(wasReinvited), WITHIN_MS, 'the re-INVITEs');
    const detectedAtMs = detectionsOf(farm.pods, killedAtMs);
    const seconds = kept.map(
      (caller) => (connectedAtMs(caller) - (detectedAtMs.get(caller.call.farContact) ?? NaN)) / 1000,
    );
    const what = `kill -9 of a server with ${String(calls)} calls${hasRelay ? ' and relays' : ''}`;
    return [
      {
        name: `${what}: detected`,
        value: (Math.min(...detectedAtMs.values()) - killedAtMs) / 1000,
        unit: 's',
      },
      { name: `${what}: from then until the first caller hears`, value: Math.min(...seconds), unit: 's' },
      {
        name: `${what}: from then until the last caller hears`,
        value: Math.max(...seconds),
        unit: 's',
        bar: BAR_SECONDS,
      },
      mustBeZero(`${what}: calls lost`, calls - (await farm.finish())),
    ];
  } finally {
    await farm.stop();
    for (const relay of relays) await relay.kill();
  }
}

function report(text: string): void {
  process.stderr.write(`${text}\n`);
}

async function areServersUp(pods: readonly StaticPod[]): Promise<boolean> {
  const reports = (await Promise.all(pods.map((pod) => pod.status()))) as (PodDetails | undefined)[];
  return reports.every((report) => report?.targets?.every(({ state }) => state === 'up'));
}

function wasReinvited({ call }: AgentCaller): boolean {
  return call.ledger.reinvites().length > 0;
}

/** A phone may ignore packets from an address that no description has named yet, so its re-INVITE counts, too. */
function connectedAtMs({ call, heardSinceMs }: AgentCaller): number {
  return Math.max(heardSinceMs, ...call.ledger.reinvites().map(({ atMs }) => atMs));
}

/** When each pod has first logged a lost server since then, by the host:port that callers know it by. */
function detectionsOf(pods: readonly StaticPod[], sinceMs: number): Map<string, number> {
  const detections = new Map<string, number>();
  for (const { files, place } of pods) {
    const atMs = (readFileSync(files.log, 'utf8').match(/^.*"SERVER_LOST".*$/gm) ?? [])
      .map((line) => Date.parse((JSON.parse(line) as { timestamp: string }).timestamp))
      .find((loggedAtMs) => loggedAtMs >= sinceMs);
    if (atMs !== undefined) detections.set(hostPort(place.public), atMs);
  }
  return detections;
}
