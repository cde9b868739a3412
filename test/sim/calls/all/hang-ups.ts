import { hangUpKey } from '../../../../src/proxy/steering/hang-ups.ts';
import type { Stage } from './stage.ts';

const ROUND_MS = 500;

/** Somebody runs `rehome hangup` a few times, whatever else happens. Returns when each call was named. */
export function orderHangUps(stage: Stage, withinMs: number): Map<string, number> {
  const { network, run } = stage;
  const orderedMs = new Map<string, number>();
  const proxies = () => run.pods.filter((pod) => stage.isUp(pod)).map((pod) => run.proxy(pod));
  const listed = () =>
    proxies()
      .flatMap(({ pod }) => [...pod.calls.values()])
      .filter(({ phase, record }) => phase.name !== 'relayed' && !record.subscription);
  const request = (key: string): void => {
    for (const { loop, pod } of proxies()) loop.timer(() => pod.hangUps.request([key], 'simulation'));
    network.after(ROUND_MS, () => request(key));
  };
  const order = (): void => {
    if (listed().length === 0) return;
    const { record } = stage.pick(listed());
    const [{ callId }] = record.legs;
    if (orderedMs.has(callId)) return;
    orderedMs.set(callId, network.nowMs);
    request(hangUpKey(record));
  };
  if (stage.scenario.traits.has('hangUps'))
    for (let count = 0; count < 3; count++) network.after(stage.between(0, withinMs), order);
  return orderedMs;
}
