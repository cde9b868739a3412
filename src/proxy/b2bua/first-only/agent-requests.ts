import { isAssumed } from '../../../dialog/first-only/assumed-offer.ts';
import { ANSWERED_METHODS, allowOf } from '../../../dialog/first-only/messages.ts';
import { cseqOrder } from '../../../dialog/messages/in-dialog-check.ts';
import { findOpen } from '../../../dialog/record/open-request.ts';
import { allows } from '../../../dialog/record/peer-capabilities.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import {
  buildResponse,
  H,
  keyPressIn,
  sdpOf,
  withBody,
  type HeaderLine,
  type SipMessage,
} from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { LegService, LegTransaction } from '../../calls/leg-service.ts';
import { noteResult } from '../../calls/liveness/call-signs.ts';
import type { AgentOffers } from './agent-offers.ts';
import type { AgentSounds } from './agent-sounds.ts';
import type { ReliableResponses } from './reliable-responses.ts';

const SUPPORTED: HeaderLine = [H.Supported, '100rel, timer'];

export interface AgentRequestsParts {
  readonly agentOffers: AgentOffers;
  readonly agentSounds: AgentSounds;
  readonly legService: LegService;
  readonly reliableResponses: ReliableResponses;
  readonly runtime: Runtime;
}

/** Decides which requests inside a dialog reach an agent, and answers the others. */
export class AgentRequests {
  readonly #parts: AgentRequestsParts;

  constructor(parts: AgentRequestsParts) {
    this.#parts = parts;
  }

  /** Answers a request that is meant for an agent; false if the request is to be passed on. */
  take(received: LegTransaction): boolean {
    const { call, from, server } = received;
    const { request } = server;
    if (reachesAgent(call.record, from, request)) return false;
    call.outbox.add(this.#answer.bind(this, received));
    return true;
  }

  /** Gives the relay the answer in an ACK for an agent. `use` gets the ACK without it. */
  translate(call: Call, from: LegIndex, ack: SipMessage, use: (ack: SipMessage) => void): void {
    const open = findOpen(call.record, from, 'INVITE', ack.cseq);
    const isDue =
      open?.acked === false && (open.cseqOut === 0 || isAssumed(call.record.legs[from].sdpOriginal));
    if (isDue) this.#parts.agentOffers.takeAnswer(call, from, sdpOf(ack));
    call.outbox.add(use.bind(undefined, withBody(ack, '')));
  }

  #answer(received: LegTransaction): void {
    const { agentOffers, agentSounds, legService, reliableResponses } = this.#parts;
    const { call, from, server } = received;
    const { request } = server;
    const isRepeat = cseqOrder(call.record.legs[from], request) === 'repeat';
    const wasBusy =
      call.phase.name !== 'ringing' && call.record.open.some((open) => !open.acked && open.answer === '');
    legService.receive(received);
    if (request.method === 'INVITE' || request.method === 'UPDATE') {
      agentOffers.answer(received, wasBusy);
    } else if (request.method === 'PRACK') {
      agentOffers.answer(received, wasBusy);
      reliableResponses.acknowledged(call, request);
    } else {
      const status = isRepeat && keyPressIn(request) ? 200 : this.#statusFor(received);
      noteResult(call, otherLeg(from), request, status);
      const allow: HeaderLine = [H.Allow, allowOf(call.record.legs[otherLeg(from)].allow)];
      const text = buildResponse(request, status, { headers: [allow, SUPPORTED] });
      legService.respond(received, { status, text, durability: 'request', isOwn: true }, () => {
        agentSounds.playKeys(call, otherLeg(from));
      });
    }
  }

  #statusFor({ call, from, server: { request } }: LegTransaction): number {
    const { agentSounds, runtime } = this.#parts;
    const key = request.method === 'INFO' ? keyPressIn(request) : undefined;
    if (key && agentSounds.addKey(call, otherLeg(from), key)) return 200;
    if (isCheck(request)) return 200;
    const why = key ? 'too many keys wait for the audio of their sender' : 'the server does not take it';
    runtime.decisions.aboutCall(
      call.record,
      'failed',
      `refuses ${request.method} in place of the server: ${why}`,
    );
    if (key) return 500;
    return request.method === 'INFO' ? 415 : 405;
  }
}

/** Whether an agent gets a request: its BYE, the reports on its own REFER, and methods without an offer or key that its Allow lists. */
function reachesAgent({ legs, refers }: DialogRecord, from: LegIndex, request: SipMessage): boolean {
  const { method } = request;
  if (method === 'BYE' || (method === 'NOTIFY' && refers.some((refer) => refer.from !== from))) return true;
  const isForPod =
    method === 'INFO'
      ? isCheck(request) || keyPressIn(request)
      : method === 'INVITE' || ANSWERED_METHODS.includes(method);
  return !isForPod && allows(legs[otherLeg(from)], method);
}

/** Whether a request only asks whether its dialog exists. */
function isCheck({ body, method }: SipMessage): boolean {
  return method === 'OPTIONS' || (method === 'INFO' && body === '');
}
