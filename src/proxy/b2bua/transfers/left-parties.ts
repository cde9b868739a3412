import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import { SUCCESSOR_MS } from '../../calls/ringing/invite-attempt.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PartyReport, PodMessage } from '../../cluster/pod-message.ts';
import { Questions, type Question } from '../../cluster/questions.ts';

const ASK_EVERY_MS = 200;
/** After this time without a report, the owner stops waiting, and asks the party itself, in ms. */
const REPORT_LIMIT_MS = 1_600;

export interface LeftPartiesParts {
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
}

/** A party whose INVITE this pod has sent, for a call that has left since. */
export interface LeftParty {
  /** How the party's INVITE stands; undefined while the party has not responded. */
  report(): PartyReport | undefined;
  /** Called when no owner asks for the party any more. */
  forget(): void;
}

interface Followed extends Question {
  readonly id: string;
  readonly pod: string;
  readonly use: (report: PartyReport | undefined) => void;
}

/**
 * Lets the party of a transfer ring on when its call changes pods. The responses still reach the pod that has dialled.
 * That pod only reports them, and the owner acts on them (protocol §10).
 */
export class LeftParties {
  readonly #parts: LeftPartiesParts;
  readonly #left = new Map<string, { party: LeftParty; silence: SilenceTimer }>();
  readonly #followed: Questions<string, Followed>;

  constructor(parts: LeftPartiesParts) {
    this.#parts = parts;
    this.#followed = new Questions(parts.runtime.wheel, {
      repeat: { everyMs: ASK_EVERY_MS, ask: this.#ask.bind(this) },
      expired: ({ use }) => {
        use(undefined);
      },
    });
  }

  /** Keeps a party, by the id of its record, as long as an owner asks for it. */
  add(id: string, party: LeftParty): void {
    this.#left.get(id)?.silence.stop();
    const silence = new SilenceTimer(this.#parts.runtime, SUCCESSOR_MS, () => {
      this.#left.delete(id);
      party.forget();
    });
    this.#left.set(id, { party, silence });
  }

  /** Gives `use` each report of the pod that has dialled a party, up to the first with a status; or else undefined, if there are no more. */
  follow(id: string, pod: string, use: Followed['use']): void {
    const question = { id, limitMs: REPORT_LIMIT_MS, pod, use };
    this.#followed.open(id, question);
    this.#ask(question);
  }

  unfollow(id: string): void {
    this.#followed.close(id);
  }

  asked(from: string, { id }: PodMessage & { kind: 'partyQuestion' }): void {
    const party = this.#left.get(id)?.party;
    const report = party?.report();
    if (party && !report) return;
    if (party) this.add(id, party);
    const message = { kind: 'partyReport', id, ...(report && { report }) } as const;
    if (from === this.#parts.mesh.pod) this.reported(from, message);
    else this.#parts.messenger.send(from, message);
  }

  reported(from: string, { id, report }: PodMessage & { kind: 'partyReport' }): void {
    const question = this.#followed.get(id);
    if (question?.pod !== from) return;
    question.ageMs = 0;
    if (report?.status !== 0) this.#followed.close(id);
    question.use(report);
  }

  #ask({ id, pod }: Followed): void {
    const { mesh, messenger } = this.#parts;
    const question = { kind: 'partyQuestion', id } as const;
    if (pod === mesh.pod) this.asked(pod, question);
    else if (mesh.isAlive(pod)) messenger.send(pod, question);
    else this.#followed.close(id)?.use(undefined);
  }
}
