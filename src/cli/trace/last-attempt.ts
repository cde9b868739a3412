import type { DecisionCode } from '../../schema/reports/trace-report.ts';
import {
  isFirstRequest,
  messagesOf,
  type CallStory,
  type DecisionStep,
  type MessageStep,
  type Step,
} from './call-story.ts';

/**
 * The part of a story from its last initial request on. There may be several: a caller tries again after a challenge,
 * and a phone registers again and again.
 */
export class LastAttempt {
  /** The request as a pod has received it, or else as one has sent it; undefined if it is gone. */
  readonly request: MessageStep | undefined;
  readonly steps: readonly Step[];
  /** The initial request, and the requests that pods have sent on for it. */
  readonly #requests: readonly MessageStep[];

  constructor({ steps }: CallStory) {
    const requests = messagesOf(steps).filter(isFirstRequest);
    this.request = requests.findLast(({ direction }) => direction === 'received') ?? requests.at(-1);
    this.steps = steps.slice(this.request ? steps.indexOf(this.request) : 0);
    this.#requests = messagesOf(this.steps).filter(isFirstRequest);
  }

  /** The last request that a pod has sent to a server. */
  get forwarded(): MessageStep | undefined {
    return this.#requests.findLast(({ direction }) => direction === 'sent');
  }

  /** The response that counts: what the caller has got. */
  get response(): MessageStep | undefined {
    return this.final(this.request?.direction === 'sent' ? 'received' : 'sent');
  }

  /** The status of the final response to the initial request; 0 if there is none. */
  get status(): number {
    const { isAnswered, status = isAnswered ? 200 : 0 } =
      this.decision('takeover', 'ended', 'live')?.outline ?? {};
    return this.response?.sip?.status ?? status;
  }

  /** The last final response that a pod has sent to the caller, or received from a server. */
  final(direction: MessageStep['direction']): MessageStep | undefined {
    return messagesOf(this.steps).findLast(
      (step) =>
        step.direction === direction && (step.sip?.status ?? 0) >= 200 && this.requestOf(step) !== undefined,
    );
  }

  /** The initial request that a response belongs to. */
  requestOf({ direction, sip }: MessageStep): MessageStep | undefined {
    return this.#requests.find(
      (request) =>
        request.direction !== direction &&
        request.sip?.method === sip?.method &&
        request.sip?.via?.branch === sip?.via?.branch,
    );
  }

  /** The last decision with one of these codes. */
  decision(...codes: DecisionCode[]): DecisionStep | undefined {
    return this.steps.findLast(
      (step): step is DecisionStep => step.kind === 'decision' && codes.includes(step.code),
    );
  }

  isBefore(one: Step, other: Step): boolean {
    return this.steps.indexOf(one) < this.steps.indexOf(other);
  }
}
