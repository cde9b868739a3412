import { splitHostPort } from '../../common/host-port.ts';
import type { Transport } from '../../common/transport.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import { diagnosisText } from '../../schema/reports/diagnoses.ts';
import type { CallOutline, LegOutline } from '../../schema/reports/trace-report.ts';
import { endOf } from '../calls/call-judgement.ts';
import { talkOf } from '../calls/ended-calls-text.ts';
import { messagesOf, type CallStory, type DecisionStep, type OutlinedStep } from './call-story.ts';
import { hostPortOf } from './ladder-columns.ts';
import { LastAttempt } from './last-attempt.ts';

/** What a CDR tells of a call, added to the messages that are left of it. */
export function storyOfCdr(cdr: Cdr, left: CallStory | undefined): CallStory {
  const atMs = Date.parse(cdr.end);
  const callIds = [...(left?.callIds ?? [asBytes(cdr.callId)])];
  const known = left?.outlined?.outline;
  const ended = left && cdr.answer !== '' ? new LastAttempt(left).decision('ended') : undefined;
  const outlined: OutlinedStep = {
    kind: 'decision',
    code: 'ended',
    pod: cdr.pods.at(-1) ?? '',
    atMs,
    callIds,
    text: ended?.text ?? asBytes(textOf(cdr)),
    outline: { ...outlineOf(cdr, left), ...known, audio: cdr, talkMs: cdr.durationMs, status: cdr.status },
  };
  return {
    nowMs: atMs,
    isShortened: false,
    ...left,
    callIds,
    cdr,
    outlined,
    steps: [...(left?.steps ?? []), ...diagnosisSteps(cdr, left, outlined), outlined],
  };
}

/**
 * The step with the diagnosis from a CDR; none if the call was normal, or if the pod still has its own such decision.
 */
function diagnosisSteps(
  { diagnosis, suspect }: Cdr,
  left: CallStory | undefined,
  { atMs, callIds, pod }: OutlinedStep,
): DecisionStep[] {
  if (
    diagnosis === 'normal' ||
    left?.steps.some((step) => step.kind === 'decision' && step.code === 'diagnosis')
  )
    return [];
  return [
    { kind: 'decision', code: 'diagnosis', pod, atMs, callIds, text: diagnosisText(diagnosis, suspect) },
  ];
}

function outlineOf(cdr: Cdr, left: CallStory | undefined): CallOutline {
  // A ladder tells the sides apart by tags. A CDR has none, so the caller's tag is taken from a message.
  const step = messagesOf(left?.steps ?? []).find(
    ({ remote, sip }) => sip && hostPortOf(remote) === cdr.source,
  );
  const tag =
    (step?.sip?.isRequest === (step?.direction === 'received') ? step.sip.fromTag : step?.sip?.toTag) ?? '';
  return {
    ageMs: Date.parse(cdr.end) - Date.parse(cdr.start),
    isAnswered: cdr.answer !== '',
    isHungUp: cdr.endedBy !== 'pod',
    formerPods: cdr.pods.slice(0, -1),
    legs: [
      { ...legAt(cdr.from, cdr.source, cdr.sourceTransport), tag, listener: cdr.listener, target: '' },
      {
        ...legAt(cdr.to, cdr.destination, cdr.destinationTransport),
        tag: '',
        listener: cdr.via,
        target: cdr.target,
      },
    ],
  };
}

function legAt(
  party: string,
  hostPort: string,
  transport: string,
): Omit<LegOutline, 'listener' | 'tag' | 'target'> {
  const { host = '', port = 0 } = splitHostPort(hostPort) ?? {};
  return { party: asBytes(party), address: host, port, transport: transport as Transport };
}

function textOf(cdr: Cdr): string {
  const { answer, calleeStatusLine, chosenBy, reason, statusLine } = cdr;
  const facts = [
    answer === '' ? `${endOf(cdr)}; the caller got ${statusLine}` : `${endOf(cdr)} after ${talkOf(cdr)}`,
    answer === '' && calleeStatusLine && `the callee said ${calleeStatusLine}`,
    reason && `Reason: ${reason}`,
    chosenBy && `routed by ${chosenBy}`,
  ];
  return `from its CDR: ${facts.filter(Boolean).join('; ')}`;
}

/** The UTF-8 bytes of a text, with one character for each byte, as stories have them. */
export function asBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}
