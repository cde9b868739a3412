import type { Leg, LegIndex } from '../../../dialog/record/record.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import { mayBeSilent } from '../../../dialog/sdp/may-be-silent.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { AudioChecks, Receptions } from '../../media/audio-checks.ts';
import type { Call } from '../call.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { Liveness } from '../liveness/liveness.ts';

/** An agent counts as silent in the check of long calls if its relay gets no RTP from it for this long, in ms. */
const LISTEN_MS = 10_000;

/** What is known of one agent. */
interface Agent {
  /** When the pod has last listened to it, by the wall clock; Infinity while it does. */
  listenedMs: number;
  /** The relay's count of its packets when it was asked. It is asked once in each silence. */
  askedAt: number | undefined;
}

export interface SilentAgentsParts {
  readonly audioChecks: AudioChecks;
  readonly liveness: Liveness;
  readonly lostCalls: LostCalls;
  readonly runtime: Runtime;
}

/** Finds the calls that an agent has lost. An agent takes no checks, so its RTP is what shows that it is in its call. */
export class SilentAgents {
  readonly #parts: SilentAgentsParts;
  readonly #agents = new WeakMap<Leg, Agent>();

  constructor(parts: SilentAgentsParts) {
    this.#parts = parts;
  }

  listenedMs(leg: Leg): number {
    return this.#agents.get(leg)?.listenedMs ?? -Infinity;
  }

  /** Takes the place of the check of a long call. Only an agent that is silent outside a hold gets a request. */
  check(call: Call, index: LegIndex): void {
    const { audioChecks, liveness, runtime } = this.#parts;
    const { record } = call;
    const leg = record.legs[index];
    const [agent, beganMs] = [this.#agentOf(leg), runtime.wallMs()];
    agent.listenedMs = record.media ? Infinity : beganMs;
    if (!record.media) return;
    const mayPause = mayBeSilent(record);
    const heard = (receptions: Receptions): void => {
      const reception = receptions?.[index];
      agent.listenedMs = runtime.wallMs();
      call.noteChange();
      if (!reception || call.record.legs[index] !== leg || !call.may('act')) return;
      if (reception.gets !== 'nothing') liveness.noteProof(call, index, beganMs);
      else if (!mayPause && !mayBeSilent(record)) this.#ask(call, index, reception.packets);
    };
    audioChecks.listen(record, relayOf(record.media), heard, LISTEN_MS);
  }

  /** The RTP of an agent has stopped for `calls.mediaTimeout`. Without `whenServerLost`, only the agent's own word ends the call. */
  timedOut(call: Call, index: LegIndex, packets: number): void {
    if (!this.#parts.lostCalls.forgotten(call, index, 'mute')) this.#ask(call, index, packets);
  }

  #ask(call: Call, index: LegIndex, packets: number): void {
    const agent = this.#agentOf(call.record.legs[index]);
    if (agent.askedAt === packets) return;
    agent.askedAt = packets;
    this.#parts.liveness.ask(call, index, 'silentAgent', {
      done: (answer) => {
        // An agent that has not responded may be restarting, and answers 481 to the next check.
        if (answer === undefined || answer === 'silent') agent.askedAt = undefined;
      },
    });
  }

  #agentOf(leg: Leg): Agent {
    const agent = this.#agents.get(leg) ?? { listenedMs: -Infinity, askedAt: undefined };
    this.#agents.set(leg, agent);
    return agent;
  }
}
