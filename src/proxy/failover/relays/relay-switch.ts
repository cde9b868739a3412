import { keepsSession } from '../../../dialog/first-only/agent-legs.ts';
import { descriptionFor } from '../../../dialog/sdp/continued-session.ts';
import { hasReferrerLeft } from '../../../dialog/record/either-leg.ts';
import { emptyRehomeResult } from '../../../dialog/record/empty-record.ts';
import type { DialogRecord, EditableRecord, LegIndex } from '../../../dialog/record/record.ts';
import { relayOf, type RelayAddress } from '../../../dialog/record/relay-address.ts';
import { asOffer } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { Intent } from '../../calls/operations/operation-rules.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import { leaveRelay, type FormerRelaysParts } from '../../media/former-relays.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import type { MediaRelays } from '../../media/relays.ts';
import type { RehomeObserver } from '../../calls/rehoming/rehome-observer.ts';
import type { Rehoming } from '../../calls/rehoming/rehoming.ts';

/** Maximum number of calls that a pod describes to new relays concurrently. With many more, a busy relay would answer none in time. */
const MAX_OPEN = 20;

/** A change of the relay of one call. */
export interface RelaySwitch {
  readonly target: string;
  readonly relay: RelayAddress;
  /** The endpoints that get a re-INVITE; both by default. */
  readonly legs?: readonly LegIndex[];
  /** Whether the relay is to restart the call's streams; see `Description`. */
  readonly restartsStreams?: boolean;
  /** Called when the relay has taken the call. Returns the observer of the re-INVITEs. */
  taken(): RehomeObserver;
  /**
   * Called if the call stays unchanged. `interrupted`: it has ended or changed meanwhile, or another pod acts for it.
   */
  failed(cause: 'interrupted' | 'refused' | 'undescribed'): void;
}

export interface RelaySwitchesParts extends FormerRelaysParts {
  readonly operations: Operations;
  readonly rehoming: Rehoming;
  readonly relays: MediaRelays;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/**
 * Switches calls to other relays: sends the new relay the SDP of both endpoints, and offers the endpoints the SDP that
 * it returns (RFC 3264 §8.3.1).
 */
export class RelaySwitches {
  readonly #parts: RelaySwitchesParts;
  /** The number of calls that are being described to a relay. */
  #open = 0;
  /** Steps whose turn comes when other calls have been described. */
  readonly #waiting: (() => void)[] = [];

  constructor(parts: RelaySwitchesParts) {
    this.#parts = parts;
  }

  get isBusy(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether the relay of a call no longer carries it. */
  lacksRelay({ hasLostMedia, record: { media } }: Call): boolean {
    return (
      hasLostMedia || (media !== undefined && !this.#parts.relays.isUsable(media.target, relayOf(media)))
    );
  }

  /** Whether a call is up, and nothing is under way that a re-INVITE would disturb. */
  mayBegin(call: Call): boolean {
    return this.#parts.operations.mayBegin(call, this.#intentOf(call));
  }

  /** Calls `step` when the relays have room for another call. It may then call {@link begin}. */
  inTurn(step: () => void): void {
    this.#waiting.push(step);
    this.#next();
  }

  begin(call: Call, change: RelaySwitch): void {
    const { record } = call;
    const relayed = asRelayed(record, change);
    const described = relayed.legs.map(({ sdpOriginal }) => sdpOriginal);
    if (described.includes('')) {
      change.failed('undescribed');
      return;
    }
    const { media, operations } = this.#parts;
    this.#open++;
    const describe = media.describe.bind(media, relayed, change);
    const step = (descriptions: readonly [string, string] | undefined, mayGoOn: boolean): void => {
      this.#open--;
      const isSame =
        mayGoOn &&
        asRelayed(record, change).legs.every(({ sdpOriginal }, index) => sdpOriginal === described[index]);
      if (isSame && descriptions) this.#offer(call, change, descriptions);
      else change.failed(isSame ? 'refused' : 'interrupted');
      // After a return (`legs` is set), the session is kept even on failure, since an endpoint may still use it.
      if (!change.legs) leaveRelay(this.#parts, call, change.relay);
      this.#next();
    };
    operations.runBrief(call, describe, step, this.#intentOf(call));
  }

  #intentOf(call: Call): Intent {
    return this.lacksRelay(call) ? 'newRelay' : 'change';
  }

  #next(): void {
    while (this.#open < MAX_OPEN && this.#waiting.length > 0) this.#waiting.pop()?.();
  }

  #offer(call: Call, change: RelaySwitch, [forCaller, forCallee]: readonly [string, string]): void {
    const { mesh, rehoming, relays, runtime, writer } = this.#parts;
    const { record } = call;
    const { legs = BOTH_LEGS, relay, target } = change;
    const observer = change.taken();
    const edit = (changed: EditableRecord): void => {
      const [caller, callee] = changed.legs;
      for (const leg of changed.legs) leg.sdpOriginal ||= leg.sdpReceived;
      const known = [caller.sdpSent, callee.sdpSent];
      if (!keepsSession(caller, forCaller))
        caller.sdpSent = callee.sdpReceived = descriptionFor(record, 0, asOffer(forCaller));
      if (!keepsSession(callee, forCallee))
        callee.sdpSent = caller.sdpReceived = descriptionFor(record, 1, asOffer(forCallee));
      for (const leg of legs) changed.legs[leg].isOfferDue ||= changed.legs[leg].sdpSent !== known[leg];
      changed.media = relays.sessionAt(target, relay);
      // An endpoint that has refused a move has nothing left to accept after the return.
      for (const leg of BOTH_LEGS.filter((each) => !legs.includes(each)).map((each) => changed.legs[each]))
        if (leg.home.pod === mesh.pod && leg.rehomeResult.state === 'refused')
          leg.rehomeResult = { ...emptyRehomeResult(), sinceMs: leg.rehomeResult.sinceMs };
    };
    // The next owner has to know that the endpoints may have got these offers.
    writer.change(call, edit, 'now');
    runtime.decisions.aboutCall(record, 'relay', `offers the endpoints media relay ${nameOfRelay(relay)}`);
    call.hasLostMedia = false;
    const present = legs.filter((leg) => !hasReferrerLeft(record, leg));
    rehoming.reoffer(call, present, observer);
  }
}

/** The record as if a relay had carried the call from its start. */
function asRelayed(record: DialogRecord, { relay, target }: RelaySwitch): DialogRecord {
  if (record.media) return record;
  const [caller, callee] = record.legs;
  return {
    ...record,
    media: { relay, target },
    legs: [
      { ...caller, sdpOriginal: caller.sdpReceived },
      { ...callee, sdpOriginal: callee.sdpReceived },
    ],
  };
}
