import type { LegIndex } from '../../../dialog/record/record.ts';
import type { Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { Answer } from '../liveness/cross-check.ts';
import type { DialogChecks } from '../liveness/dialog-checks.ts';
import { peersOf, type Pacer, type Turn } from '../pacer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';

export interface CounterCheckParts {
  readonly dialogChecks: DialogChecks;
  readonly mesh: MeshView;
  readonly pacer: Pacer;
  readonly writer: CallWriter;
}

/** A leg whose re-home has got 481 or no response. */
export interface FailedLeg {
  readonly call: Call;
  readonly leg: LegIndex;
  readonly isDenied: boolean;
  /** The pod that has handed the call over; undefined after a failover. */
  readonly formerPod: string | undefined;
}

/** Finds out whether the endpoint was still in its call, by asking it from the address of the former pod if that pod is up (protocol §5). */
export function counterCheck(
  parts: CounterCheckParts,
  failed: FailedLeg,
  done: (wasAlive: boolean) => void,
): void {
  const { dialogChecks, mesh, pacer, writer } = parts;
  const { call, formerPod, isDenied, leg } = failed;
  const through = formerPod !== undefined && mesh.isUp(formerPod) ? formerPod : undefined;
  const answered = (answer: Answer): void => {
    if (formerPod === undefined) done(answer === 'known');
    // After a handover, an endpoint that ignores the check counts as alive if it has answered the re-home, even with
    // 481.
    else done(answer === 'silent' ? isDenied : answer !== 'gone');
  };
  const run = (): Turn => {
    const isUp = call.phase.name === 'up' && mesh.mayAct(call.record.shard);
    if (!isDenied && (!isUp || through === undefined)) {
      done(false);
      return 'needless';
    }
    if (isUp && !writer.prepareCSeq(call, leg)) return 'later';
    dialogChecks.crossCheck(call, leg, { through, done: answered });
    return 'sent';
  };
  pacer.add({ priority: 'retry', peers: peersOf(call.record, [leg]), run });
}
