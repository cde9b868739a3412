// The table of this pod's calls and subscriptions. It finds a call by its id, Call-ID or tags, and keeps the totals
// that limits need: the estimated memory, and the number of calls for each route, target and account.

import { Tally } from '../../common/tally.ts';
import { TransientMap } from '../../common/transient-map.ts';
import { endCall } from '../../dialog/record/apply.ts';
import { firstCallerOf } from '../../dialog/record/either-leg.ts';
import { isInDialog, type DialogId } from '../../dialog/messages/in-dialog-check.ts';
import type { DialogRecord, EditableRecord } from '../../dialog/record/record.ts';
import { findReplaced, type ReplacedDialog } from '../../dialog/messages/replaces.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { DialledLeg } from '../../dialog/record/transfer-record.ts';
import { isSameUri, parseReplaces, uriOf, uriParams, type SipMessage } from '../../sip/index.ts';
import { limitKeyOf } from '../base/accounts/accounts.ts';
import { EDIT, ENTER } from '../base/edit-key.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Leases } from './call-rights.ts';
import { Call, type CallEvents } from './call.ts';
import type { CallPhase, PhaseName } from './call-phase.ts';
import type { ServerCalls } from './server-calls.ts';

/** The call table as most classes see it: without the methods that only `CallWriter` and `CallCloser` may use. */
export type Calls = Omit<CallTable, 'end' | 'remove' | 'update'>;

/** The calls on this pod, by token and by Call-ID. */
export class CallTable {
  readonly #runtime: Runtime;
  readonly #serverCalls: ServerCalls;
  readonly #byId = new TransientMap<Call>();
  readonly #byCallId = new TransientMap<Call | Call[]>();

  /** Numbers of calls by route and target. */
  readonly #counts = new Tally();
  /** How many of the calls in `#counts` are exempt from limits, by route and target. */
  readonly #exemptCounts = new Tally();
  readonly #events: CallEvents;
  readonly #listeners: ((record: EditableRecord) => void)[] = [];
  #changed: (call: Call) => void = () => undefined;
  #bytes = 0;
  #copyBytes = 0;

  constructor(runtime: Runtime, serverCalls: ServerCalls, leases: Leases) {
    this.#runtime = runtime;
    this.#serverCalls = serverCalls;
    this.#events = {
      leases,
      rejected: this.#reportRejected,
      changed: (call) => {
        this.#changed(call);
      },
      entered: (call, from) => {
        const change = Number(isCounted(call.phase.name)) - Number(isCounted(from));
        if (from === 'ringing' && call.phase.name === 'up') serverCalls.answered(call);
        if (change === 0 || this.#byId.get(call.record.id) !== call) return;
        this.#count(call.record, change);
        this.#countAtServers(call);
      },
      resized: (call, bytes, copyBytes) => {
        if (this.#byId.get(call.record.id) !== call) return;
        this.#bytes += bytes;
        this.#copyBytes += copyBytes;
        this.#countAtServers(call);
      },
    };
  }

  /** Estimated memory of all calls. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Estimated memory of one copy of each call. */
  get copyBytes(): number {
    return this.#copyBytes;
  }

  get size(): number {
    return this.#byId.size;
  }

  get(id: string): Call | undefined {
    return this.#byId.get(id);
  }

  /** A call of which one leg has this Call-ID. */
  withCallId(callId: string): Call | undefined {
    const found = this.#byCallId.get(callId);
    return Array.isArray(found) ? found[0] : found;
  }

  /** The call with this id, unless it has left the shard. */
  inShard(shard: string, id: string): Call | undefined {
    const call = this.#byId.get(id);
    return call?.record.shard === shard ? call : undefined;
  }

  /** Number of calls of a route or target, without those that another pod counts. */
  countOf(key: string): number {
    return this.#counts.countOf(key) - this.#exemptCounts.countOf(key);
  }

  /** Whether neither endpoint of a call gets anything, because a pod beyond a network partition may still carry it (protocol §11). */
  isLeftAlone(call: Call): boolean {
    return call.exemptFrom !== undefined;
  }

  /**
   * Marks a call as left alone, or clears the mark. A call that is left alone is probably dead, so it does not count
   * towards the limits of its routes and targets.
   */
  setLeftAlone(call: Call, isLeftAlone: boolean): void {
    if (isLeftAlone === this.isLeftAlone(call)) return;
    const { decisions, metrics } = this.#runtime;
    const limited = limitKeysOf(call.record);
    for (const key of call.exemptFrom ?? []) this.#exemptCounts.add(key, -1);
    call.exemptFrom = isLeftAlone ? limited : undefined;
    for (const key of call.exemptFrom ?? []) this.#exemptCounts.add(key, 1);
    metrics.callsLeftAlone.inc(isLeftAlone ? 1 : -1);
    if (isLeftAlone)
      decisions.aboutCall(
        call.record,
        'takeover',
        'leaves the endpoints alone: a pod beyond a network partition may still carry the call',
      );
  }

  values(): IterableIterator<Call> {
    return this.#byId.values();
  }

  /** Calls `listener` whenever a call is added, or changes its target. */
  onAdded(listener: (record: EditableRecord) => void): void {
    this.#listeners.push(listener);
  }

  /** Sets the one listener that is called whenever a call is added, changes or is removed. */
  onChanged(listener: (call: Call) => void): void {
    this.#changed = listener;
  }

  add(record: EditableRecord, phase: CallPhase): Call {
    this.#runtime.clock.adopt(record);
    const call = new Call(record, phase, this.#events, this.#runtime);
    const { id, legs } = record;
    const former = this.#byId.get(id);
    if (former) this.#discount(former);
    this.#byId.set(id, call);
    if (isCounted(phase.name)) this.#count(record, 1);
    call.measure();
    this.#index(legs[0].callId, call);
    if (legs[1].callId !== legs[0].callId) this.#index(legs[1].callId, call);
    for (const listener of this.#listeners) listener(record);
    return call;
  }

  /** Counts an unanswered call with another target from now on. */
  retarget(call: Call, target: string): void {
    const { phase } = call;
    const record = call[EDIT];
    const change = Number(isCounted(phase.name));
    this.#count(record, -change);
    record.target = target;
    this.#count(record, change);
    for (const listener of this.#listeners) listener(record);
  }

  /** Edits a record, which may give its call another endpoint. */
  update(call: Call, edit: (record: EditableRecord) => void): void {
    const [{ callId: callers }, { callId: callees }] = call.record.legs;
    const keys = limitKeysOf(call.record);
    edit(call[EDIT]);
    call.noteChange();
    const { id, legs } = call.record;
    if ((legs[0].callId === callers && legs[1].callId === callees) || this.#byId.get(id) !== call) return;
    if (isCounted(call.phase.name)) {
      for (const key of keys) this.#counts.add(key, -1);
      this.#count(call.record, 1);
    }
    for (const callId of [callers, callees]) this.#unindex(callId, call);
    for (const callId of new Set([legs[0].callId, legs[1].callId])) this.#index(callId, call);
    call.measure();
  }

  /** Removes a call that continues on another pod; false if it was not in the table. */
  remove(call: Call): boolean {
    const { id, legs } = call.record;
    if (this.#byId.get(id) !== call) return false;
    this.#byId.delete(id);
    this.#discount(call);
    this.#unindex(legs[0].callId, call);
    if (legs[1].callId !== legs[0].callId) this.#unindex(legs[1].callId, call);
    return true;
  }

  /** Removes a call that is over; false if it was not in the table. */
  end(call: Call): boolean {
    endCall(call[EDIT]);
    call[ENTER]({ name: 'ended' });
    return this.remove(call);
  }

  /** The call of an in-dialog request without a token, by Call-ID and both tags (RFC 3261 §12.2.2). */
  findByTags(request: DialogId): Call | undefined {
    const found = this.#byCallId.get(request.callId);
    if (!found) return undefined;
    return asList(found).find((call) => call.record.legs.some((leg) => isInDialog(request, leg)));
  }

  /**
   * Whether an INVITE has arrived twice: the call of the first one still rings, and both came to the same URI and route
   * (RFC 3261 §8.2.2.2). A server has then sent it back, or a proxy has sent it twice. It does not count if the call
   * was resumed after the death of its pod: the callee's leg then has another Call-ID, so the caller may try again.
   */
  isRinging({ callId, cseq, fromTag, requestUri }: SipMessage, route: string): boolean {
    const found = this.#byCallId.get(callId);
    if (!found) return false;
    return asList(found).some(({ phase, record }) => {
      const [{ local, remoteCSeq, remoteTag }, callee] = record.legs;
      if (phase.name !== 'ringing' || callee.callId !== callId || record.route !== route) return false;
      if (remoteTag !== fromTag || remoteCSeq !== cseq) return false;
      const first = record.requestUri || uriOf(local);
      // A server that sends the call back with a further parameter, such as `cause`, has routed it anew.
      return isSameUri(requestUri, first) && uriParams(requestUri).length === uriParams(first).length;
    });
  }

  /** Whether another call that has come from the same INVITE as this one is answered. */
  hasAnsweredTwin({ id, legs: [caller], requestUri }: DialogRecord): boolean {
    const found = this.#byCallId.get(caller.callId);
    if (!found) return false;
    return asList(found).some(({ phase, record }) => {
      const [{ callId, remoteTag }] = record.legs;
      if (record.id === id || phase.name !== 'up') return false;
      return callId === caller.callId && remoteTag === caller.remoteTag && record.requestUri === requestUri;
    });
  }

  /** The call that a Replaces value names. */
  findReplaced(value: string): (ReplacedDialog & { record: DialogRecord }) | undefined {
    for (const { record } of asList(this.#byCallId.get(parseReplaces(value)?.callId ?? '') ?? [])) {
      const replaced = findReplaced(value, record);
      if (replaced) return { ...replaced, record };
    }
    return undefined;
  }

  readonly #reportRejected = (call: Call, to: PhaseName): void => {
    const from = call.phase.name;
    this.#runtime.metrics.rejectedPhases.inc({ from, to });
    const dialog = publicPartOf(call.record.id);
    this.#runtime.log.error('invalid change of a call phase; ignored', {
      code: 'CALL_PHASE',
      dialog,
      from,
      to,
    });
  };

  #discount(call: Call): void {
    call.noteChange();
    call.left?.();
    // The callback is dropped, so that remaining references to the call do not keep its INVITE in memory.
    call.left = undefined;
    if (isCounted(call.phase.name)) this.#count(call.record, -1);
    this.#serverCalls.discount(call);
    this.#bytes -= call.bytes;
    this.#copyBytes -= call.copyBytes;
  }

  #count(record: DialogRecord, change: number): void {
    for (const key of limitKeysOf(record)) this.#counts.add(key, change);
  }

  #countAtServers(call: Call): void {
    if (isCounted(call.phase.name) && !call.record.subscription) this.#serverCalls.count(call);
    else this.#serverCalls.discount(call);
  }

  #index(callId: string, call: Call): void {
    const known = this.#byCallId.get(callId);
    this.#byCallId.set(callId, known ? [...asList(known), call] : call);
  }

  #unindex(callId: string, call: Call): void {
    const rest = asList(this.#byCallId.get(callId) ?? []).filter((other) => other !== call);
    const [only] = rest;
    if (!only) this.#byCallId.delete(callId);
    else this.#byCallId.set(callId, rest.length === 1 ? only : rest);
  }
}

/** The routes, targets and accounts towards whose limits a call counts. */
export function limitKeysOf(record: DialogRecord): string[] {
  const { callerReplacement, legs, replacement, route, subscription, target } = record;
  if (subscription) return [];
  const keys = [
    route,
    loginKey(firstCallerOf(record)),
    legs[0].sharedSource && legs[0].target,
    replacement?.dialled ? '' : target,
  ];
  if (replacement?.dialled) keys.push(...dialledKeys(replacement.dialled));
  if (callerReplacement?.dialled) keys.push(...dialledKeys(callerReplacement.dialled));
  return keys.filter((key) => key !== '');
}

function dialledKeys(dialled: DialledLeg): string[] {
  return [dialled.route, dialled.target, loginKey(dialled)];
}

function loginKey({ login = '' }: Pick<DialledLeg, 'login'>): string {
  return login && limitKeyOf(login);
}

/**
 * Whether a call in this phase counts towards limits here. A call that has gone to another pod is counted by that pod.
 */
function isCounted(phase: PhaseName): boolean {
  return phase !== 'relayed' && phase !== 'finishing';
}

function asList(calls: Call | Call[]): Call[] {
  return Array.isArray(calls) ? calls : [calls];
}
