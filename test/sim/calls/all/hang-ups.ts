import { hangUpKey } from '../../../../src/proxy/failover/orders/hang-ups.ts';
import type { Stage } from './stage.ts';
import { firstCallerOf } from '../../../../src/dialog/record/either-leg.ts';
import type { DialogRecord } from '../../../../src/dialog/record/record.ts';

const ROUND_MS = 500;

/** Somebody runs `rehome hangup` a few times, whatever else happens. Returns when each call was named. */
export function orderHangUps(stage: Stage, withinMs: number): Map<string, number> {
  const { network, run } = stage;
  const orderedMs = new Map<string, number>();
  const proxies = () => run.pods.filter((pod) => stage.isUp(pod)).map((pod) => run.proxy(pod));
  const listed = () =>
    proxies()
      .flatMap(({ pod }) => [...pod.calls.values()])
      .filter(({ phase, record }) => phase.name !== 'relayed' && !record.subscription && !isDialled(record));
  const request = (key: string): void => {
    for (const { loop, pod } of proxies()) loop.timer(() => pod.hangUps.request([key], 'simulation'));
    network.after(ROUND_MS, () => request(key));
  };
  const order = (): void => {
    if (listed().length === 0) return;
    const { record } = stage.pick(listed());
    const { callId } = firstCallerOf(record);
    if (orderedMs.has(callId)) return;
    orderedMs.set(callId, network.nowMs);
    request(hangUpKey(record));
  };
  if (stage.scenario.traits.has('hangUps'))
    for (let count = 0; count < 3; count++) network.after(stage.between(0, withinMs), order);
  return orderedMs;
}

/** To end the call to a new party only makes its transfer fail. */
function isDialled({ state, legs }: DialogRecord): boolean {
  return state === 'early' && legs[0].local.includes('desk.test');
}
