// The one service that finds out whether an endpoint is still in its answered call (protocol §5). A leg's last proof of
// life is its `aliveMs`, which every accepted request advances. Whoever needs a newer proof names a purpose, and the
// service sends an OPTIONS or INFO within the dialog. If the endpoint has lost the call, the call is ended, or gets
// another server.

import { hasReferrerLeft } from '../../../dialog/record/either-leg.ts';
import { noteInCall, provesAlive } from '../../../dialog/record/last-alive.ts';
import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import { otherLeg, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { EDIT, type Dialog } from '../../base/edit-key.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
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
import { CrossCheck, LIMIT_MS, type Answer, type CrossQuestion } from './cross-check.ts';
import type { LateByes } from '../ending/late-byes.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { PingMethod, LegService } from '../leg-service.ts';
import { peersOf, type PacedTask, type Pacer, type Turn } from '../pacer.ts';
import { LEFT, PURPOSES, type Purpose, type PurposeRule } from './purposes.ts';

export interface Question {
  /** Called when the request has its turn at the pacer. If it returns false, the question is dropped. */
  readonly isWanted?: () => boolean;
  /** Gets the endpoint's answer, or undefined if the question was dropped because of the state of the call. */
  readonly done?: (answer: Answer | undefined) => void;
  /** Replaces the priority of the purpose. */
  readonly priority?: PacedTask['priority'];
}

/** The last check of a leg for one purpose. `atMs` is when it was over, by the wall clock; Infinity while it is open. */
export interface LastCheck {
  readonly atMs: number;
  readonly answer?: Answer;
}

/** The proofs of a leg are replicated once in this time, in ms. */
const PROOF_COPY_MS = 60_000;

const NONE: LastCheck = { atMs: -Infinity };
const OPEN: LastCheck = { atMs: Infinity };

/** What the checks of one leg have shown. */
interface Findings extends Partial<Record<Purpose, LastCheck | undefined>> {
  /** The method that the leg has accepted last, or `none` if it has denied a call that it knew. */
  accepted?: PingMethod | 'none';
}

/** Sends a leg a re-INVITE, and ends the call in the given way if the re-INVITE gets 481. `done` is called once. */
export type Confirmer = (call: Call, leg: LegIndex, done: (answer: Answer) => void, ending?: Ending) => void;

interface Check extends Omit<Question, 'priority'>, PurposeRule {
  readonly call: Call;
  readonly index: LegIndex;
  /** The leg as it was when the check began, since the call may get another endpoint meanwhile. */
  readonly leg: Leg;
  /** When the question came, by the wall clock. A later proof makes the request needless. */
  readonly askedMs: number;
}

export interface LivenessParts extends CheckMethodsParts {
  readonly addresses: ClusterAddresses;
  readonly closer: CallCloser;
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly nextHops: NextHops;
  readonly legService: LegService;
  readonly pacer: Pacer;
  readonly writer: CallWriter;
}

/**
 * Asks endpoints whether they know their calls. Some endpoints answer every check with 481. So a 481 is believed only if the same
 * request was accepted earlier in this call, or by a watched server in any call. Otherwise a re-INVITE decides.
 */
export class Liveness {
  readonly methods: CheckMethods;
  readonly #parts: LivenessParts;
  readonly #findings = new WeakMap<Leg, Findings>();
  #confirmer: Confirmer | undefined;

  constructor(parts: LivenessParts) {
    this.#parts = parts;
    this.methods = new CheckMethods(parts);
  }

  register(confirmer: Confirmer): void {
    this.#confirmer = confirmer;
  }

  /**
   * Whether a leg may be checked now. A leg that is being re-homed may not, since it gets a re-INVITE or UPDATE anyway.
   */
  mayAsk(call: Call, leg: LegIndex, isLastResort = false): boolean {
    const { record, slot } = call;
    if (!call.may('act') || record.subscription || slot.offers?.isDue(leg)) return false;
    return (isLastResort || abilitiesOf(record.legs[leg]).takesChecks) && !hasReferrerLeft(record, leg);
  }

  /**
   * Whether the endpoint answers checks with 481 although it knows the call. Such an endpoint gets no further checks.
   */
  deniesAll(leg: Leg): boolean {
    return this.#findings.get(leg)?.accepted === 'none';
  }

  /** The endpoint of a leg was in its call at this time. The standbys learn that, since the next owner bills no unproven time. */
  noteProof(call: Call, index: LegIndex, atMs: number): void {
    const leg = call[EDIT].legs[index];
    if (atMs < leg.aliveMs || atMs === 0) return;
    const isNews = leg.isUnconfirmed || Math.floor(atMs / PROOF_COPY_MS) > leg.aliveMs / PROOF_COPY_MS;
    noteInCall(leg, atMs);
    if (isNews) this.#parts.writer.save(call);
  }

  lastCheck(leg: Leg, purpose: Purpose): LastCheck {
    return this.#findings.get(leg)?.[purpose] ?? NONE;
  }

  /** Asks for a proof that is newer than now. A call that is gone is ended, or gets another server. */
  ask(call: Call, index: LegIndex, purpose: Purpose, question: Question = {}): void {
    const leg = call.record.legs[index];
    const askedMs = this.#parts.runtime.wallMs();
    const done = this.#open(call, leg, purpose, question.done);
    this.#begin({ ...PURPOSES[purpose], ...question, askedMs, call, done, index, leg });
  }

  /**
   * Whether an endpoint has been in its call since `sinceMs` of the wall clock, as far as it can tell. Without a proof or
   * a check since then, it is asked, and the result is undefined until it has answered. This ends no call by itself.
   */
  isAliveSince(call: Call, index: LegIndex, sinceMs: number): boolean | undefined {
    const leg = call.record.legs[index];
    if (Math.max(leg.aliveMs, call.record.answeredMs) > sinceMs) return true;
    const last = this.lastCheck(leg, 'move');
    if (last.atMs >= sinceMs) return last.answer && last.answer !== 'gone' && last.answer !== 'silent';
    const done = this.#open(call, leg, 'move');
    const answered = (answer: Answer | undefined): void => {
      if (answer === 'silent' && call.isFreeFor('refresh')) {
        // The endpoint may only ignore checks. Its response to a re-INVITE is then the proof.
        this.#confirmer?.(call, index, () => undefined);
        new SilenceTimer(this.#parts.runtime, LIMIT_MS, done.bind(undefined, answer));
      } else done(answer ?? 'silent');
    };
    this.probe(call, index, { isWanted: () => this.mayAsk(call, index), done: answered });
    return undefined;
  }

  /**
   * Asks with both methods when the pacer gives it a turn, even in a call that has just ended, and ends nothing.
   * `through` is another pod from whose address to ask.
   */
  probe(call: Call, index: LegIndex, question: Required<Omit<Question, 'priority'>>, through?: string): void {
    const { pacer, writer } = this.#parts;
    const run = (): Turn => {
      if (!question.isWanted()) return skip(question);
      if (call.may('act') && !writer.prepareCSeq(call, index)) return 'later';
      this.crossCheck(call, index, { through, done: question.done });
      return 'sent';
    };
    pacer.add({ priority: PURPOSES.move.priority, peers: peersOf(call.record, [index]), run });
  }

  /** Asks at once about any dialog, such as an early one, and ends nothing. */
  crossCheck(dialog: Dialog, index: LegIndex, question: CrossQuestion): void {
    new CrossCheck(this.#parts, dialog, index, question).start();
  }

  #findingsOf(leg: Leg): Findings {
    const findings = this.#findings.get(leg) ?? {};
    this.#findings.set(leg, findings);
    return findings;
  }

  /** Notes that a check is open, and returns the function that notes its answer. A dropped check leaves no trace. */
  #open(
    call: Call,
    leg: Leg,
    purpose: Purpose,
    done?: Question['done'],
  ): (answer: Answer | undefined) => void {
    const findings = this.#findingsOf(leg);
    const former = findings[purpose] === OPEN ? undefined : findings[purpose];
    findings[purpose] = OPEN;
    return (answer) => {
      findings[purpose] = answer ? { atMs: this.#parts.runtime.wallMs(), answer } : former;
      call.noteChange();
      done?.(answer);
    };
  }

  #begin(check: Check): void {
    this.#pace(check, check.priority, this.#send.bind(this, check));
  }

  #pace(check: Check, priority: PacedTask['priority'], send: () => Turn): void {
    const run = (): Turn =>
      isCurrent(check) && this.mayAsk(check.call, check.index, check.isLastResort) ? send() : skip(check);
    this.#parts.pacer.add({ priority, peers: [check.leg.peer], run });
  }

  #send(check: Check): Turn {
    const { legService, writer } = this.#parts;
    const { call, index, isLastResort = false, leg } = check;
    if (check.isWanted?.() === false) return skip(check);
    if (leg.aliveMs > check.askedMs) return skip(check, 'known');
    if (this.#mayDisturb(check)) return skip(check, 'cannotTell');
    if (index === 0 && legService.answers.awaitsFirstAck(call)) return 'later';
    const method = this.#choose(check);
    if (method === 'testing') return 'sent';
    if (method === undefined || this.deniesAll(leg)) return skip(check, 'cannotTell');
    if (!writer.prepareCSeq(call, index)) return 'later';
    legService.ping(call, index, { method, isLastResort }, this.#responded.bind(this, check, method));
    return 'sent';
  }

  #mayDisturb({ call, isPrecaution, leg }: Check): boolean {
    const { addresses, nextHops } = this.#parts;
    if (isPrecaution !== true) return false;
    // An endpoint without Allow may ignore the check. The timeout would then close its connection, which it may need.
    return (
      (leg.allow === '' && nextHops.isAwaited(leg)) || addresses.isOtherCall(leg.remoteTarget, call.record.id)
    );
  }

  /**
   * The method for a check, or undefined if none would tell anything. `testing` means that the peer is being tested,
   * and that the question will be asked again afterwards.
   */
  #choose(check: Check): PingMethod | 'testing' | undefined {
    const { call, index, isKeepAlive, isLastResort, leg } = check;
    if (isKeepAlive === true || isLastResort === true) return 'OPTIONS';
    const method = this.#methodOf(check);
    if (!method.learn(call, index, this.#begin.bind(this, check))) return 'testing';
    const name = method.name === 'INFO' && !allowedMethods(leg).includes('INFO') ? undefined : method.name;
    return name ?? (check.isRoutine === true ? 'OPTIONS' : undefined);
  }

  #methodOf({ call, index, leg }: Check): CheckMethod {
    const server = call.servers[index];
    return server?.isWatched && server.hasAnswered
      ? this.methods.ofServer(server)
      : this.methods.ofEndpoint(leg);
  }

  #responded(check: Check, method: PingMethod, status: number): void {
    const { call, index, leg } = check;
    const isTelling = this.#isTelling(check, method, status);
    if (!isCurrent(check)) {
      skip(check);
    } else if (status === 481) {
      this.#denied(check, method);
    } else if (isTelling && (isAccepted(method, status) || provesAlive(status))) {
      if (isAccepted(method, status)) this.#findingsOf(leg).accepted = method;
      this.noteProof(call, index, this.#parts.runtime.wallMs());
      check.done?.('known');
    } else {
      check.done?.(status === 408 ? 'silent' : 'cannotTell');
    }
  }

  /** Whether a response other than 481 shows that the endpoint knows the call. An agent has not been tested for that. */
  #isTelling(check: Check, method: PingMethod, status: number): boolean {
    if (check.isLastResort === true) return false;
    return check.isKeepAlive === true || this.#methodOf(check).note(method, status);
  }

  #denied(check: Check, method: PingMethod): void {
    const { avoidsOffers, call, index, isLastResort, leg } = check;
    if (
      isLastResort === true ||
      this.#findingsOf(leg).accepted === method ||
      this.#methodOf(check).isProven(method)
    )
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
      if (answer === 'known') this.#findingsOf(leg).accepted = 'none';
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

function skip({ done }: Question, answer?: Answer): Turn {
  done?.(answer);
  return 'needless';
}
