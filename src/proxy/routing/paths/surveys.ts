import type { Opinion, Survey } from '../../../policy/reach/comparison.ts';
import type { Finding } from '../../../policy/reach/entry.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { lacksTable } from '../../../schema/routing/number-settings.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { NewCallPlacement } from '../../cluster/placement.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import { type Dependency, type PodMessage, type SurveyPurpose } from '../../cluster/pod-message.ts';
import { Questions, type Question } from '../../cluster/questions.ts';
import { type ReachTable } from '../../cluster/reach/reach-table.ts';
import { CHECK_MS } from '../targets/probe-request.ts';
import type { PathTests } from './path-tests.ts';

/** How long the pod that asks waits for a response, in ms. The others wait less, so that a slow peer does not look like a broken path. */
export const SURVEY_MS: number = CHECK_MS;
const OPINION_MS = 1_400;
/** A pod tries so many paths for others at a time. */
const MAX_TESTS = 500;

/** What a survey tries, and why. */
export interface SurveyQuestion {
  readonly dependency: Dependency;
  readonly purpose: SurveyPurpose;
}

interface OpenSurvey extends Question {
  readonly opinions: Opinion[];
  readonly own: () => Finding;
  readonly use: (survey: Survey) => void;
}

export interface SurveysParts {
  readonly config: ProxyConfig;
  readonly inbox: PodInbox;
  readonly messenger: PodMessenger;
  readonly placement: NewCallPlacement;
  readonly reach: ReachTable;
  readonly pathTests: PathTests;
  readonly runtime: Runtime;
}

/** Has several pods try one path at the same moment. */
export class Surveys {
  readonly #parts: SurveysParts;
  readonly #open: Questions<number, OpenSurvey>;
  /**
   * The questions of other pods, by the path that this pod is testing for them. They share one test, as all may ask at
   * once.
   */
  readonly #askers = new Map<string, Map<string, number>>();
  #lastQuestion = 0;

  constructor(parts: SurveysParts) {
    this.#parts = parts;
    this.#open = new Questions(parts.runtime.wheel, {
      expired: ({ opinions, own, use }) => {
        use({ own: own(), opinions });
      },
      runtime: parts.runtime,
    });
    parts.inbox.on('reachQuestion', this.#try.bind(this));
    parts.inbox.on('reach', (pod, { question, reaches, status = 0, takesCalls }) => {
      this.#open
        .get(question)
        ?.opinions.push({ pod, state: reaches ? 'reached' : 'silent', status, takesCalls });
    });
  }

  take(asked: SurveyQuestion, pods: readonly string[], use: (survey: Survey) => void): void {
    const question = this.ask(asked, pods);
    const own = this.#parts.pathTests.start(asked.dependency);
    this.#open.open(question, { limitMs: SURVEY_MS, opinions: [], own, use });
  }

  /** Has other pods try a path, which brings their entries up to date. Returns the number of the question. */
  ask({ dependency, purpose }: SurveyQuestion, pods: readonly string[]): number {
    const { messenger } = this.#parts;
    const question = ++this.#lastQuestion;
    for (const pod of pods)
      messenger.send(pod, { kind: 'reachQuestion', question, path: dependency, purpose });
    return question;
  }

  #try(asker: string, { path, purpose, question }: PodMessage & { kind: 'reachQuestion' }): void {
    const { reach, pathTests } = this.#parts;
    const row = path.flow && reach.listedAt(path.flow);
    // The server gets no further OPTIONS for what the table already knows.
    if (
      row &&
      purpose !== 'drill' &&
      (purpose === 'repair' || reach.isBroken(row) || row.entry.state === 'refused')
    ) {
      this.#answer(asker, question, row.entry);
      return;
    }
    const key = JSON.stringify([path, purpose]);
    if (this.#askers.get(key)?.set(asker, question) ?? this.#askers.size >= MAX_TESTS) return;
    const askers = new Map([[asker, question]]);
    this.#askers.set(key, askers);
    pathTests.try(path, OPINION_MS, (finding) => {
      this.#askers.delete(key);
      for (const [pod, asked] of askers) this.#answer(pod, asked, finding);
    });
  }

  #answer(asker: string, question: number, { state, status }: Finding): void {
    const { config, messenger, placement } = this.#parts;
    const takesCalls = placement.isStaying && !config.routes.some(lacksTable);
    messenger.send(asker, { kind: 'reach', question, reaches: state === 'reached', status, takesCalls });
  }
}
