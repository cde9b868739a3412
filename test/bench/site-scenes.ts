import { freeNetwork } from '../../workbench/free-network.ts';
import type { TalkCall } from '../../workbench/phones/talk.ts';
import { pause } from '../../workbench/until.ts';
import { wallClockMs } from '../../workbench/wall-clock.ts';
import { Scene, type SceneResult } from '../wan/scene.ts';
import { podDies, shortOutage, siteDies, siteIsCutOff, siteIsDrained } from '../wan/scenes.ts';
import { DELAY_MS } from '../wan/wan.ts';
import { WanFleet } from '../wan/wan-fleet.ts';
import { type Figure, mustBeZero } from './figure.ts';
import { benchSetUp, benchWanTraffic } from './site-costs.ts';

const FIRST_NETWORK = 60;
/** The default of the pods. */
const TAKEOVER_AFTER_MS = 5000;
const LAST_LEG_BAR = { atMost: TAKEOVER_AFTER_MS / 1000 + 3 };
const TALK_EVERY_MS = 4000;
/** New calls are placed at this interval, and for this long, until the site dies. */
const LATE_CALLS = { everyMs: 10, forMs: 1000 };

/** Costs, failures and a drain of a site that has all calls. A short run has few calls, and only the death of the site. */
export async function benchSites(calls: number, short: boolean): Promise<Figure[]> {
  const fleet = await WanFleet.start({ network: await freeNetwork(FIRST_NETWORK) });
  const begin = (): Promise<Scene> =>
    Scene.begin(fleet, { calls, takeoverAfterMs: TAKEOVER_AFTER_MS, talkEveryMs: TALK_EVERY_MS });
  const figures: Figure[] = [];
  const what = `sites, ${String(calls)} calls`;
  try {
    await fleet.settle();
    figures.push(...(await benchWanTraffic(fleet, calls, short ? 1 : 10)));
    figures.push(...(await benchSetUp(fleet, calls, await freeNetwork(FIRST_NETWORK))));
    if (!short) {
      figures.push(...figuresOf(`${what}, a pod dies`, await podDies(await begin())));
      figures.push(...figuresOf(`${what}, short outage`, await shortOutage(await begin())));
      figures.push(...figuresOf(`${what}, partitioned`, await siteIsCutOff(await begin()), LAST_LEG_BAR));
      figures.push(...figuresOf(`${what}, drained`, await siteIsDrained(await begin())));
    }
    return [...figures, ...(await benchDeath(`${what}, the site dies`, await begin()))];
  } finally {
    await fleet.stop();
  }
}

/** The site dies while it answers new calls. */
async function benchDeath(what: string, scene: Scene): Promise<Figure[]> {
  const { fleet } = scene;
  const [pod] = fleet.podsIn('fra');
  const late: { call: TalkCall; answeredAtMs: number }[] = [];
  const placing = setInterval(() => {
    void fleet.phones
      .call(pod.place.public)
      .then((call) => call && late.push({ call, answeredAtMs: wallClockMs() }));
  }, LATE_CALLS.everyMs);
  await pause(LATE_CALLS.forMs);
  clearInterval(placing);
  const diedAtMs = wallClockMs();
  const result = await siteDies(scene);
  const lost = late.filter(({ call }) => fleet.podOf(call) === undefined);
  const agesMs = lost.map(({ answeredAtMs }) => diedAtMs - answeredAtMs);
  const older = agesMs.filter((ageMs) => ageMs > 2 * DELAY_MS).length;
  return [
    ...figuresOf(what, result, LAST_LEG_BAR),
    mustBeZero(`${what}: new calls lost that were answered over a round trip before`, older),
    {
      name: `${what}: new calls lost that were answered later`,
      value: lost.length - older,
      unit: '',
      note: `of ${String(late.length)}; the oldest by ${Math.max(0, ...agesMs).toFixed(0)} ms`,
    },
  ];
}

function figuresOf(what: string, { faults, lastLegMs }: SceneResult, bar?: Figure['bar']): Figure[] {
  const counts = Object.entries(faults).map(([name, lines]) => ({
    ...mustBeZero(`${what}: ${name}`, lines.length),
    note: lines.at(0) ?? '',
  }));
  if (lastLegMs === undefined) return counts;
  return [
    { name: `${what}: last leg moved`, value: lastLegMs / 1000, unit: 's', ...(bar && { bar }) },
    ...counts,
  ];
}
