import type { Opinion, Survey } from '../../reach/comparison.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { lacksTable } from '../../schema/routing/number-settings.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { NewCallPlacement } from '../cluster/placement.ts';
import type { PodInbox } from '../cluster/pod-inbox.ts';
import { REACH_LEVEL, type Path, type PodMessage } from '../cluster/pod-message.ts';
import type { Reachability } from '../cluster/reachability.ts';
import type { PathTrials } from './path-trials.ts';

/** How long the pod that asks waits for a response, in ms. The others wait less, so that a slow peer does not look like a broken path. */
export const SURVEY_MS = 2_500;
const OPINION_MS = 1_400;
/** A pod tries so many paths for others at a time. */
const MAX_TRIALS = 500;

export interface SurveysParts {
  readonly config: ProxyConfig;
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly placement: NewCallPlacement;
  readonly reachability: Reachability;
  readonly trials: PathTrials;
}

/** Has several pods try one path at the same moment. */
export class Surveys {
  readonly #parts: SurveysParts;
  /** The opinions so far, by the number of the question. */
  readonly #open = new Map<number, Opinion[]>();
  /** For each path that this pod is trying for others, their questions. A dead server makes all pods ask at once. */
  readonly #askers = new Map<string, Map<string, number>>();
  #lastQuestion = 0;

  constructor(parts: SurveysParts) {
    this.#parts = parts;
    parts.inbox.on('reachQuestion', this.#answer.bind(this));
    parts.inbox.on('reach', (pod, { question, reaches, takesCalls }) => {
      this.#open.get(question)?.push({ pod, reaches, takesCalls });
    });
  }

  /** The pods with which this one can compare itself. Other sites have other networks. */
  get neighbours(): string[] {
    const { mesh, peers, reachability } = this.#parts;
    return mesh.alivePods().filter((pod) => reachability.isNear(pod) && !peers.isOutdated(pod, REACH_LEVEL));
  }

  take(path: Path, pods: readonly string[], use: (survey: Survey) => void): void {
    const question = ++this.#lastQuestion;
    const opinions: Opinion[] = [];
    this.#open.set(question, opinions);
    for (const pod of pods) this.#parts.peers.send(pod, { kind: 'reachQuestion', question, path });
    this.#parts.trials.try(path, SURVEY_MS, (reaches) => {
      this.#open.delete(question);
      use({ reaches, opinions });
    });
  }

  #answer(asker: string, { path, question }: PodMessage & { kind: 'reachQuestion' }): void {
    const { config, peers, placement, trials } = this.#parts;
    const key = JSON.stringify(path);
    if (this.#askers.get(key)?.set(asker, question) ?? this.#askers.size >= MAX_TRIALS) return;
    const askers = new Map([[asker, question]]);
    this.#askers.set(key, askers);
    trials.try(path, OPINION_MS, (reaches) => {
      const takesCalls = placement.isStaying && !config.routes.some(lacksTable);
      this.#askers.delete(key);
      for (const [pod, asked] of askers)
        peers.send(pod, { kind: 'reach', question: asked, reaches, takesCalls });
    });
  }
}
