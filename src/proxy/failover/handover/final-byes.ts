import type { LegIndex } from '../../../dialog/record/record.ts';
import { formatReason } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser, Ending } from '../../calls/ending/call-closer.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Pacer, Turn } from '../../calls/pacer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';

/** The cause and the Reason header (RFC 3326) of the calls that a shutdown ends. */
const SHUTDOWN: Ending = {
  cause: 'shutdown',
  reason: formatReason({ protocol: 'SIP', cause: 503, text: 'Service Unavailable' }),
};

export interface FinalByesParts {
  readonly closer: CallCloser;
  readonly mesh: MeshView;
  readonly pacer: Pacer;
  readonly runtime: Runtime;
}

/** Sends BYE to both sides of calls that no pod can continue. */
export class FinalByes {
  /** The number of calls whose BYEs are not over. */
  left = 0;
  /** How many of the calls in `left` have not been sent their BYEs yet. */
  unsent = 0;
  /** When a BYE was last sent or answered, in ms of the monotonic clock. */
  progressMs: number;
  /** Once this is set, no further call is ended. */
  isStopped = false;
  readonly #parts: FinalByesParts;

  constructor(parts: FinalByesParts) {
    this.#parts = parts;
    this.progressMs = parts.runtime.monotonicMs();
  }

  add(call: Call): void {
    const { closer, mesh, pacer, runtime } = this.#parts;
    const [{ peer: caller }, { peer: callee }] = call.record.legs;
    let open = BOTH_LEGS.length;
    const answered = (leg: LegIndex): void => {
      pacer.release(leg === 0 ? caller : callee);
      this.progressMs = runtime.monotonicMs();
      if (--open === 0) this.left--;
    };
    const run = (): Turn => {
      if (this.isStopped || call.phase.name === 'ended' || !mesh.owns(call.record.shard)) {
        this.left--;
        this.unsent--;
        return 'needless';
      }
      if (!closer.mayHangUp(call, SHUTDOWN)) return 'later';
      this.progressMs = runtime.monotonicMs();
      this.unsent--;
      closer.hangUp(call, SHUTDOWN, answered);
      return 'sent';
    };
    this.left++;
    this.unsent++;
    pacer.add({ priority: 'hangUp', peers: [caller, callee], isCounted: true, run });
  }
}
