import { OUTAGES } from './outages.ts';
import type { SingleFault } from './scenario.ts';
import type { Servers } from './servers.ts';
import type { Stage } from './stage.ts';
import { leaveServiceSoon, TROUBLES } from './troubles.ts';

/** An operator gives a new pod its shards when it has been ready for so long. */
const READY_MS = 3_000;

/** The pod that joins has been away since before the first call. */
export function prepareSingleFault(stage: Stage): void {
  const { run, scenario } = stage;
  if (scenario.only !== 'join') return;
  run.world.node(run.pods[1]).crash();
  leaveServiceSoon(stage, run.pods[1], 1);
}

/** Begins the one failure of a run. */
export function beginSingleFault(stage: Stage, kind: SingleFault, pod: string, servers: Servers): void {
  if (kind === 'join') join(stage, stage.run.pods[1]);
  else if (kind in OUTAGES) OUTAGES[kind](stage, pod);
  else if (kind !== 'none') TROUBLES[kind](stage, pod, servers);
}

function join(stage: Stage, pod: string): void {
  const { network, run } = stage;
  const { world } = run;
  const giveShards = (): void => {
    if (!stage.isReady(pod)) {
      network.after(READY_MS, giveShards);
      return;
    }
    stage.note('join', pod);
    if (stage.chance(0.5)) run.sip.servicePod = pod;
    for (const shard of world.shards.filter((each) => each.startsWith(pod))) {
      const from = world.actor(shard);
      if (from !== undefined && from !== pod)
        world.node(from).call((mesh, nowMs) => mesh.handOver(shard, pod, nowMs));
    }
  };
  stage.note('join', pod, READY_MS);
  stage.start(pod, true);
  network.after(READY_MS, giveShards);
}
