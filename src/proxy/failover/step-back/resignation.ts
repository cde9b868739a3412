import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type { MeshReport } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Core } from '../../calls/core.ts';
import { StuckStreams } from '../../cluster/stuck-streams.ts';

const ROUND_MS = 500;

type Parts = Pick<Core, 'calls' | 'mesh' | 'runtime' | 'sites'>;

/**
 * Makes this pod resign, so that other pods take over its shards, if it is to blame for stuck streams and so cannot
 * hand over (protocol §2). Calls without a copy then lose their signalling, so the pod resigns only if most of its
 * calls have lost their signalling anyway.
 */
export class Resignation {
  readonly #parts: Parts;
  #hasResigned = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  start(): void {
    const rounds = new RepeatedTask(this.#parts.runtime.wheel, ROUND_MS, this.#round.bind(this));
    this.#parts.mesh.onStream(() => {
      rounds.wake();
    });
  }

  /** Decides whether the pod resigns. Returns whether a stream is still stuck. */
  #round(): boolean {
    const { mesh, runtime, sites } = this.#parts;
    const report = mesh.report();
    const streams = new StuckStreams(report, sites);
    const resigns =
      streams.isOwnFault && canOthersElect(report) && (this.#hasResigned || this.#dependsOnOthers());
    if (resigns && !this.#hasResigned)
      runtime.log.warn('pod leaves its calls to the others', { code: 'STEPPED_BACK', why: streams.reason });
    this.#hasResigned = resigns;
    mesh.setResigned(resigns);
    return report.members.some(({ pod }) => mesh.isStuck(pod));
  }

  /** Whether most calls have an endpoint that sends to a Service, which no longer leads to this pod. */
  #dependsOnOthers(): boolean {
    let surplus = 0;
    for (const { record } of this.#parts.calls.values())
      surplus += record.legs.some((leg) => leg.transport === 'UDP' && hasStableContact(leg)) ? 1 : -1;
    return surplus > 0;
  }
}

function canOthersElect({ members, roster }: MeshReport): boolean {
  return members.filter(({ alive, voter }) => alive && voter).length >= roster.majority;
}
