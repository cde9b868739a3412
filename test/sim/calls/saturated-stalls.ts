import { streamOf } from '../random.ts';
import { CallWorld } from './call-world.ts';
import { pick } from './endpoints/pick.ts';
import type { Violation } from './judge.ts';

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

/** Lets all calls end, and judges them. Refused calls need no CDR beyond the limit of ten in a second, at which the pods count them instead. */
export async function finishUnderLoad(run: CallWorld): Promise<Violation[]> {
  const violations = await run.finish();
  let counted = 0;
  for (const pod of run.pods) {
    const metrics = await run.proxy(pod).pod.runtime.metrics.text();
    counted += Number(/reason="cdr_limit"\} (\d+)/.exec(metrics)?.[1] ?? 0);
  }
  const refusals = run.sip.wire.filter(({ message }) => message.isInitial && message.status === 503);
  const uncharged = violations
    .filter(
      ({ call, rule }) => rule === 'a call has one CDR' && !run.cdrs.some(({ callId }) => callId === call),
    )
    .filter(({ call }) => refusals.some(({ message }) => message.call === call))
    .slice(0, counted);
  return violations.filter((each) => !uncharged.includes(each));
}
