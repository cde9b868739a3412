import { streamOf } from '../random.ts';
import { CallWorld } from './call-world.ts';
import { pick } from './endpoints/pick.ts';

const STALLS_MS = [1_400, 200, 2_500, 1_200, 4_500, 700, 1_800, 3_500];
const ACTS = 11;

/** Plays the course of `test/sipp/stalls.test.ts` on pods that all take `messageMs` for a message. The calls are about to end then. */
export async function playSaturatedStalls(seed: number, messageMs: number): Promise<CallWorld> {
  const random = streamOf(seed, 'stalls');
  const between = (low: number, high: number): number => low + random() * (high - low);
  const run = new CallWorld(seed);
  const { people, pods, sip } = run;
  await run.run(4_000);
  for (const pod of pods) run.proxy(pod).loop.messageMs = messageMs;
  for (const stallMs of STALLS_MS) {
    for (let act = 0; act < ACTS; act++) {
      people.act();
      await run.run(between(0, 100));
    }
    const pod = random() < 0.7 ? sip.servicePod : pick(pods, random());
    const others = pods.filter((each) => each !== pod);
    const noticedMs = between(100, 1_000);
    run.proxy(pod).loop.stop(stallMs);
    await run.run(noticedMs);
    if (sip.servicePod === pod) sip.servicePod = pick(others, random());
    await run.run(Math.max(0, stallMs - noticedMs) + between(500, 1_500));
  }
  people.areLeaving = true;
  return run;
}
