// Checks whether an endpoint still knows an answered call, with an OPTIONS or INFO within the dialog. A doubtful 481 is
// confirmed by a re-INVITE. If the endpoint has lost the call, the call is ended, or gets another server.

import { hasReferrerLeft } from '../../../dialog/record/either-leg.ts';
import { noteInCall, provesAlive } from '../../../dialog/record/last-alive.ts';
import { otherLeg, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { formatReason } from '../../../sip/index.ts';
import { EDIT, type Dialog } from '../../base/edit-key.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Call } from '../call.ts';
import type { CallCloser, Ending } from '../ending/call-closer.ts';
import type { CallWriter } from '../call-writer.ts';
import {
  allowedMethods,
  CheckMethods,
  isAccepted,
  type CheckMethod,
  type CheckMethodsParts,
} from './check-methods.ts';
import { CrossCheck, type Answer, type CrossQuestion } from './cross-check.ts';
import type { LateByes } from '../ending/late-byes.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { OwedAnswers } from '../delivery/owed-answers.ts';
import type { PingMethod } from '../own-requests.ts';
import { peersOf, type PacedTask, type Pacer, type Turn } from '../pacer.ts';

const LEFT: Ending = {
  cause: 'left',
  reason: formatReason({ protocol: 'SIP', cause: 481, text: 'Re-home refused' }),
};

export interface Question {
  /** The priority at the pacer. The default is `check`, which is the lowest. */
  readonly priority?: PacedTask['priority'];
  /**
   * The check is a keep-alive, for which any response will do, so the endpoint gets an OPTIONS whatever its test has
   * shown.
   */
  readonly isKeepAlive?: boolean;
  /** No re-INVITE may confirm a 481. */
  readonly avoidsOffers?: boolean;
  /**
   * Nothing suggests that the call is over. So a doubtful 481 ends it only if the re-INVITE gets 481, too. An endpoint
   * whose test has found no method gets an OPTIONS.
   */
  readonly isRoutine?: boolean;
  /** How the call ends if it is gone. */
  readonly ending?: Ending;
  /** Called when the request has its turn at the pacer. If it returns false, the question is dropped. */
  readonly isWanted?: () => boolean;
  /** Gets the endpoint's answer, or undefined if the question was dropped because of the state of the call. */
  readonly done?: (answer: Answer | undefined) => void;
}

/** Sends a leg a re-INVITE, and ends the call in the given way if the re-INVITE gets 481. `done` is called once. */
export type Confirmer = (call: Call, leg: LegIndex, done: (answer: Answer) => void, ending?: Ending) => void;

interface Check extends Question {
  readonly call: Call;
  readonly index: LegIndex;
  /** The leg as it was when the check began, since the call may get another endpoint meanwhile. */
  readonly leg: Leg;
}

export interface DialogChecksParts extends CheckMethodsParts {
  readonly closer: CallCloser;
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly mesh: MeshView;
  readonly owedAnswers: OwedAnswers;
  readonly pacer: Pacer;
  readonly writer: CallWriter;
}

/**
 * Asks an endpoint whether it knows a call (protocol §5). Some endpoints answer every check with 481. So a 481 is believed only if the same
 * request was accepted earlier in this call, or by a watched server in any call. Otherwise a re-INVITE decides.
 */
export class DialogChecks {
  readonly methods: CheckMethods;
  readonly #parts: DialogChecksParts;
  /** The method that a leg has accepted last, or `none` if it has denied a call that it knew. */
  readonly #accepted = new WeakMap<Leg, PingMethod | 'none'>();
  #confirmer: Confirmer | undefined;

  constructor(parts: DialogChecksParts) {
    this.#parts = parts;
    this.methods = new CheckMethods(parts);
  }

  register(confirmer: Confirmer): void {
    this.#confirmer = confirmer;
  }

  /**
   * Whether a leg may be checked now. A leg that is being re-homed may not, since it gets a re-INVITE or UPDATE anyway.
   */
  mayAsk({ phase, record, slot }: Call, leg: LegIndex): boolean {
    if (phase.name !== 'up' || record.subscription || slot.offers?.isDue(leg)) return false;
    return !hasReferrerLeft(record, leg) && this.#parts.mesh.mayAct(record.shard);
  }

  /**
   * Whether the endpoint answers checks with 481 although it knows the call. Such an endpoint gets no further checks.
   */
  deniesAll(leg: Leg): boolean {
    return this.#accepted.get(leg) === 'none';
  }

  /** Asks within an answered call. A call that is gone is ended, or gets another server. */
  ask(call: Call, index: LegIndex, question: Question): void {
    const check = { ...question, call, index, leg: call.record.legs[index] };
    this.#pace(check, check.priority ?? 'check', this.#send.bind(this, check));
  }

  /** Asks at once about any dialog, such as an early one, and ends nothing. */
  crossCheck(dialog: Dialog, index: LegIndex, question: CrossQuestion): void {
    new CrossCheck(this.#parts, dialog, index, question).start();
  }

  #pace(check: Check, priority: PacedTask['priority'], send: () => Turn): void {
    const run = (): Turn => (isCurrent(check) && this.mayAsk(check.call, check.index) ? send() : skip(check));
    this.#parts.pacer.add({ priority, peers: [check.leg.peer], run });
  }

  #send(check: Check): Turn {
    const { owedAnswers, requests, writer } = this.#parts;
    const { call, index, leg } = check;
    if (check.isWanted?.() === false) return skip(check);
    if (index === 0 && owedAnswers.awaitsFirstAck(call)) return 'later';
    const method = this.#choose(check) ?? (check.isRoutine === true ? 'OPTIONS' : undefined);
    if (method === 'testing') return 'sent';
    if (method === undefined || this.deniesAll(leg)) return skip(check, 'cannotTell');
    if (!writer.prepareCSeq(call, index)) return 'later';
    requests.ping(call, index, { method }, this.#responded.bind(this, check, method));
    return 'sent';
  }

  /**
   * The method for a check, or undefined if none would tell anything. `testing` means that the peer is being tested,
   * and that the question will be asked again afterwards.
   */
  #choose(check: Check): PingMethod | 'testing' | undefined {
    const { call, index, isKeepAlive, leg } = check;
    if (isKeepAlive === true) return 'OPTIONS';
    const method = this.#methodOf(check);
    if (!method.learn(call, index, this.ask.bind(this, call, index, check))) return 'testing';
    return method.name === 'INFO' && !allowedMethods(leg).includes('INFO') ? undefined : method.name;
  }

  #methodOf({ call, index, leg }: Check): CheckMethod {
    const server = call.servers[index];
    return server?.isWatched && server.hasAnswered
      ? this.methods.ofServer(server)
      : this.methods.ofEndpoint(leg);
  }

  #responded(check: Check, method: PingMethod, status: number): void {
    const { call, index, isKeepAlive, leg } = check;
    const isTelling = isKeepAlive === true || this.#methodOf(check).note(method, status);
    if (!isCurrent(check)) {
      skip(check);
    } else if (status === 481) {
      this.#denied(check, method);
    } else if (isTelling && (isAccepted(method, status) || provesAlive(status))) {
      if (isAccepted(method, status)) this.#accepted.set(leg, method);
      const { isUnconfirmed } = leg;
      noteInCall(call[EDIT].legs[index], this.#parts.runtime.wallMs());
      // The next owner would otherwise bill the call only until the failure that has left this leg unconfirmed.
      if (isUnconfirmed) this.#parts.writer.save(call);
      check.done?.('known');
    } else {
      check.done?.(status === 408 ? 'silent' : 'cannotTell');
    }
  }

  #denied(check: Check, method: PingMethod): void {
    const { avoidsOffers, call, index, leg } = check;
    if (this.#accepted.get(leg) === method || this.#methodOf(check).isProven(method))
      this.#parts.lateByes.wait(call, index, this.#end.bind(this, check));
    else if (avoidsOffers === true) check.done?.('cannotTell');
    else this.#pace(check, 'hangUp', this.#confirm.bind(this, check));
  }

  /**
   * Confirms a 481 with a re-INVITE. As a rule, the 481 stands if the endpoint ignores the re-INVITE, as PJSIP does in
   * a dialog that has just ended.
   */
  #confirm(check: Check): Turn {
    const { call, ending, index, leg } = check;
    if (!call.isFreeFor('confirmation')) return 'later';
    const confirmed = (answer: Answer): void => {
      if (answer === 'known') this.#accepted.set(leg, 'none');
      if (answer === 'silent' && check.isRoutine !== true)
        this.#parts.lateByes.wait(call, index, this.#end.bind(this, check));
      else check.done?.(answer);
    };
    this.#confirmer?.(call, index, confirmed, ending);
    // Nothing was sent in this turn, since the re-INVITE waits for a turn of its own.
    return 'needless';
  }

  #end(check: Check): void {
    const { closer, lostCalls, pacer } = this.#parts;
    const { call, index } = check;
    const ending = { ...(check.ending ?? LEFT), legs: [otherLeg(index)] };
    check.done?.(isCurrent(check) ? 'gone' : undefined);
    if (!isCurrent(check) || lostCalls.forgotten(call, index)) return;
    if (lostCalls.serverGone(call, index, 'restarted')) return;
    const run = (): Turn => {
      if (!isCurrent(check)) return 'needless';
      if (!closer.mayHangUp(call, ending)) return 'later';
      closer.hangUp(call, ending);
      return 'sent';
    };
    pacer.add({ priority: 'hangUp', peers: peersOf(call.record, ending.legs), run });
  }
}

function isCurrent({ call, index, leg }: Check): boolean {
  return call.phase.name === 'up' && call.record.legs[index] === leg;
}

function skip({ done }: Check, answer?: Answer): Turn {
  done?.(answer);
  return 'needless';
}
