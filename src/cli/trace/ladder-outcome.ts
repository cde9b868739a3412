import { diagnosisIn } from '../../schema/reports/diagnoses.ts';
import type { LadderOutcome } from '../../schema/reports/ladder.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { DialogReport } from '../../schema/reports/pod-report.ts';
import {
  ackFault,
  diagnosisFindings,
  judgeEnded,
  judgeLive,
  verdictOf,
  type Finding,
  type Judgement,
} from '../calls/call-judgement.ts';
import { messagesOf, outlinedIn, type CallStory, type MessageStep } from './call-story.ts';
import { shown } from './decoded.ts';
import { hostPortOf, type LadderColumns } from './ladder-columns.ts';
import { LastAttempt } from './last-attempt.ts';
import { mediaHints } from './media-hints.ts';
import { labelOf } from './message-rows.ts';
import { ackProblem } from './missing-acks.ts';
import { refusalText } from './refusal-text.ts';

/** A request without a response counts as failed after this time, in ms (RFC 3261 §17.1.2.2). */
const TIMEOUT_MS = 32_000;

/** What the messages and decisions tell. The state counts only if there is neither a live call nor a CDR. */
type Told = Pick<LadderOutcome, 'state' | 'text'>;

const UNKNOWN: Finding = {
  level: 'doubt',
  brief: '',
  text: 'no pod that could be asked lists the call or has its CDR',
};

/** Finds the last line of a ladder: the judgement of its call, with the details that only messages have. */
export class Outcome {
  /** The status of the final response to the initial request; 0 if there is none. */
  readonly status: number;
  readonly #story: CallStory;
  readonly #columns: LadderColumns;
  readonly #isComplete: boolean;
  readonly #attempt: LastAttempt;
  /** The response that counts: what the caller has got. */
  readonly #final: MessageStep | undefined;

  /** `isComplete`: no pod with messages of the call is missing. */
  constructor(story: CallStory, columns: LadderColumns, isComplete: boolean) {
    this.#story = story;
    this.#columns = columns;
    this.#isComplete = isComplete;
    this.#attempt = new LastAttempt(story);
    this.#final = this.#attempt.response;
    this.status = this.#attempt.status;
  }

  of(method: string): LadderOutcome {
    const { cdr, dialog } = this.#story;
    const told = dialog ? this.#ofLiveCall(dialog) : this.#find(method);
    const isAnswered = method === 'INVITE' && this.#isAccepted;
    const ack = isAnswered ? ackProblem(this.#story, this.#columns, this.#isComplete) : undefined;
    const { findings, verdict } =
      (dialog && judgeLive(dialog)) ?? (cdr && judgeEnded(cdr)) ?? this.#judgeMessages(method, told, ack);
    const said = findings.filter(({ level }) => level === 'fault' || level === 'doubt');
    const text = [
      ...new Set(said.filter(({ isAboutAck }) => isAboutAck).map((finding) => ack ?? finding.text)),
      told.text,
      ...said.filter(({ isAboutAck }) => !isAboutAck).map((finding) => finding.text),
      ...packetsText(dialog),
    ].join('; ');
    return {
      ...verdict,
      text: shown(`${text.charAt(0).toUpperCase()}${text.slice(1)}.${this.#takeoverText()}`),
    };
  }

  get #isAccepted(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  /** The judgement of what is no live call and has no CDR, such as a registration, or a call whose CDR was lost with its pod. */
  #judgeMessages(method: string, { state }: Told, ack: string | undefined): Omit<Judgement, 'summary'> {
    const diagnosis = (method === 'INVITE' ? this.#diagnosis() : undefined) ?? 'normal';
    const findings = [
      ...(ack === undefined ? [] : [ackFault('', ack)]),
      ...(method === 'INVITE' && this.#isAccepted ? [UNKNOWN] : []),
      ...mediaHints(this.#story, this.#columns),
      ...diagnosisFindings(diagnosis, '', this.status >= 300),
    ];
    return { findings, verdict: verdictOf(state, findings, diagnosis) };
  }

  #ofLiveCall({ owner, state }: DialogReport): Told {
    const pod = podNameOf(owner) || (this.#attempt.decision('live')?.pod ?? '');
    const text =
      state === 'early'
        ? this.#withSilence(`the call is not answered yet on ${pod}`)
        : `the call is up on ${pod}`;
    return { state: 'open', text };
  }

  /** The diagnosis of the call. One that a pod has refused at once has no such decision, and gets `refused`. */
  #diagnosis(): string | undefined {
    const decision = this.#attempt.decision('diagnosis');
    if (decision) return diagnosisIn(decision.text);
    return this.status >= 400 && !this.#attempt.forwarded && this.#attempt.decision('refused')
      ? 'refused'
      : undefined;
  }

  /** The last change of pods and its reason, as a further sentence. */
  #takeoverText(): string {
    const takeover = outlinedIn(this.#story.steps).findLast(({ code }) => code === 'takeover');
    const former = takeover?.outline.formerPods.at(-1);
    if (!takeover || former === undefined) return '';
    const why = takeover.text.slice(takeover.text.indexOf(': '));
    return ` Pod ${takeover.pod} took it over from ${podNameOf(former)}${why}.`;
  }

  #find(method: string): Told {
    if (this.#final && this.status >= 300) return this.#ofFailure(this.#final);
    const ended = this.#attempt.decision('ended');
    if (ended && this.status >= 300)
      return { state: this.status === 487 ? 'ended' : 'failed', text: ended.text };
    if (this.status === 0) return this.#withoutResponse();
    return method === 'INVITE' ? this.#endOfCall() : this.#ofAcceptedRequest(method);
  }

  #endOfCall(): Told {
    const ended = this.#attempt.decision('ended');
    if (ended) return { state: ended.outline?.isHungUp === false ? 'failed' : 'ended', text: ended.text };
    const live = this.#attempt.decision('live');
    const bye = messagesOf(this.#attempt.steps).find(({ sip }) => sip?.method === 'BYE');
    if (bye?.direction === 'received')
      return { state: live ? 'open' : 'ended', text: `the ${this.#columns.sideOf(bye)} has sent a BYE` };
    return {
      state: 'open',
      text: 'the call was answered',
    };
  }

  #ofAcceptedRequest(method: string): Told {
    const received = this.#attempt.final('received');
    const by = received ? this.#nameOf(received) : `pod ${this.#final?.pod ?? ''}`;
    const label = this.#final ? ` with ${labelOf(this.#final)}` : '';
    return { state: 'ended', text: `${by} accepted the ${method}${label}` };
  }

  #ofFailure(final: MessageStep): Told {
    const ended = this.#attempt.decision('ended');
    if (this.status === 487 && ended) return { state: 'ended', text: this.#withSilence(ended.text) };
    const { isPassedOn, text } = this.#causeOfFailure();
    return { state: 'failed', text: isPassedOn ? text : `${text}; the caller got ${labelOf(final)}` };
  }

  /** The last thing that went wrong. `isPassedOn`: it is a response, which the caller has got, too. */
  #causeOfFailure(): { text: string; isPassedOn?: boolean } {
    const attempt = this.#attempt;
    const refused = attempt.forwarded ? undefined : attempt.decision('refused');
    if (refused) return { text: `pod ${refused.pod} ${refused.text}` };
    const failed = attempt.decision('failed');
    const received = attempt.final('received');
    if (failed && (!received || attempt.isBefore(received, failed))) return { text: failed.text };
    if (!received?.sip) return { text: attempt.decision('ended')?.text ?? this.#silence() };
    const refusal = refusalText(received.sip, attempt.requestOf(received)?.sip);
    return { text: `${this.#nameOf(received)} ${refusal}`, isPassedOn: received.sip.status === this.status };
  }

  #withoutResponse(): Told {
    const attempt = this.#attempt;
    const live = attempt.decision('live');
    if (live)
      return { state: 'open', text: this.#withSilence(`the call is not answered yet on ${live.pod}`) };
    const ended = attempt.decision('ended');
    if (ended) return { state: 'failed', text: ended.text };
    const last = attempt.forwarded ? undefined : attempt.decision('dropped', 'refused', 'held', 'forwarded');
    const isOver = this.#story.nowMs - (attempt.steps[0]?.atMs ?? 0) > TIMEOUT_MS;
    const state = isOver || last?.code === 'dropped' || last?.code === 'refused' ? 'failed' : 'open';
    return { state, text: last ? `pod ${last.pod} ${last.text}` : this.#silence() };
  }

  /** Adds that the callee has sent nothing at all, if so. */
  #withSilence(text: string): string {
    const { forwarded, steps } = this.#attempt;
    const hasResponse = messagesOf(steps).some(
      (step) => step.direction === 'received' && step.sip?.isRequest === false,
    );
    return forwarded && !hasResponse ? `${text}; ${this.#silence()}` : text;
  }

  #silence(): string {
    const { forwarded, request } = this.#attempt;
    if (forwarded) return `no final response came from ${this.#nameOf(forwarded)}`;
    return request ? `no pod passed the ${labelOf(request)} on` : 'no pod knows how it began or ended';
  }

  /** The server that has sent or got a message. */
  #nameOf(message: MessageStep): string {
    const target = (this.#attempt.requestOf(message) ?? message).target;
    return `${target === '' ? 'the callee' : `target ${target}`} at ${hostPortOf(message.remote)} (${message.transport})`;
  }
}

function packetsText(dialog: DialogReport | undefined): string[] {
  if (dialog?.state !== 'confirmed' || !dialog.packets) return [];
  const { calleePackets, callerPackets } = dialog.packets;
  return [`its relay has got ${callerPackets} packets from the caller and ${calleePackets} from the callee`];
}
