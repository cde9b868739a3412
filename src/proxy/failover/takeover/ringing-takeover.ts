// Takes over the copies of ringing calls. Each waits until its former pod is certainly gone, its endpoints can be
// reached, and no other pod has its INVITE. `InheritedInvite` then settles it.

import type { EditableRecord } from '../../../dialog/record/record.ts';
import type { Owner, TakenOver } from '../../../mesh/protocol/index.ts';
import { serverKey, type SipMessage } from '../../../sip/index.ts';
import type { Place } from '../../../policy/sites/view.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import { peersOf, RETRY_MS, type Pacer, type Turn } from '../../calls/pacer.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import { decodeRingingCall, RINGING_KEY_PREFIX, type RingingCall } from '../../calls/ringing/ringing-call.ts';
import type { RingingCopies } from '../../calls/ringing/ringing-copies.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { KindKey, KindRecord, RecordKind, RecordKinds } from '../../cluster/record-kinds.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { ForwardedRequests } from '../../b2bua/dispatch/forwarded-requests.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { InheritedInvite } from './inherited-invite.ts';
import { inviteOf } from './inherited-invite.ts';

/** How soon a call is looked at again that waits for a silent site, in ms. */
const SITE_RETRY_MS = 1_000;

/** The copy of a ringing call, and the process at which it rings. */
interface Inherited {
  readonly call: RingingCall<EditableRecord>;
  readonly invite: SipMessage;
  readonly key: KindKey;
  readonly pod: string;
  readonly boot: string;
  /** The endpoint that was out of reach. */
  awaited?: Place | undefined;
  /** Whether this pod has begun to settle the call. */
  isSettling?: boolean;
}

export interface RingingTakeoverParts {
  readonly calls: Calls;
  readonly claims: RequestClaims;
  readonly forwarded: ForwardedRequests;
  readonly mesh: MeshView;
  readonly newInheritedInvite: (
    ringing: RingingCall<EditableRecord>,
    invite: SipMessage,
    settled: () => void,
  ) => InheritedInvite;
  readonly pacer: Pacer;
  readonly siteReach: SiteReach;
  readonly records: RecordKinds;
  readonly ringing: RingingCopies;
  readonly routes: RouteTable;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
}

/** Decides when and how this pod settles the calls that rang at a former owner (protocol §6). */
export class RingingTakeover implements RecordKind {
  readonly keyPrefix: string = RINGING_KEY_PREFIX;
  readonly #runtime: Runtime;
  readonly #parts: RingingTakeoverParts;
  /** The copies whose calls may go on here, by key. */
  readonly #waiting = new Map<string, Inherited>();

  constructor(runtime: Runtime, parts: RingingTakeoverParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    parts.records.register(this);
  }

  read(_shard: string, key: KindKey): Uint8Array | undefined {
    return this.#parts.ringing.read(key);
  }

  /**
   * Called when a handover begins. Gives up the calls that wait for a silent site, since the next owner ignores the
   * ringing copies that come with a handover.
   */
  paused(shard: string): void {
    this.#parts.ringing.withdraw(shard);
    for (const inherited of this.#waiting.values())
      if (
        inherited.call.record.shard === shard &&
        inherited.awaited &&
        !inherited.isSettling &&
        !this.#hasGoneOn(inherited)
      )
        this.#giveUp(inherited);
  }

  lost(shard: string): void {
    this.#parts.ringing.lost(shard);
  }

  /**
   * Takes the copy of a ringing call. After the death of an owner, the call goes on here if the process at which it
   * rang is gone. Otherwise that process finishes the call.
   */
  takeOver(shard: string, { key, bytes, isStale }: KindRecord, deadOwner?: Owner): void {
    const { mesh, ringing } = this.#parts;
    if (ringing.read(key) || this.#waiting.has(key)) return;
    const inherited = deadOwner && !isStale ? this.#read(key, bytes, deadOwner) : undefined;
    if (!inherited) {
      mesh.end(shard, key);
      return;
    }
    ringing.inherited
      .set(inherited.call.record.id, 'waiting')
      .set(serverKey(inherited.invite) ?? '', 'waiting');
    this.#waiting.set(key, inherited);
    this.#wait(inherited);
  }

  /** Decodes a copy; undefined if it is unreadable, or if the call rang at this very process. */
  #read(key: KindKey, bytes: Uint8Array, deadOwner: Owner): Inherited | undefined {
    const { mesh } = this.#parts;
    const call = decodeRingingCall(bytes);
    const invite = call && inviteOf(call);
    if (!call || !invite) return undefined;
    const { pod } = call.record.legs[0].home;
    if (pod === deadOwner.pod) return { call, invite, key, pod, boot: deadOwner.boot };
    return pod === mesh.pod ? undefined : { call, invite, key, pod, boot: mesh.bootOf(pod) };
  }

  /**
   * Ends the calls that rang when all pods died (protocol §6). The disk may have missed their answer, so the callee is not called again.
   */
  endRestored({ records }: TakenOver): void {
    const keys = new Set(records.map(({ key }) => key));
    for (const { bytes, isStale, key } of records) {
      const call = isStale && key.startsWith(RINGING_KEY_PREFIX) ? decodeRingingCall(bytes) : undefined;
      if (call && !keys.has(call.record.id))
        this.#parts.pacer.add({
          priority: 'call',
          peers: peersOf(call.record, [1]),
          run: () => this.#end(call),
        });
    }
  }

  #end(call: RingingCall<EditableRecord>): Turn {
    const { mesh, siteReach } = this.#parts;
    const { pod } = call.record.legs[0].home;
    // A pod beyond a partition may never have died. If it has, its own file is newer.
    const invite = siteReach.isNear(pod) || mesh.isAlive(pod) ? inviteOf(call) : undefined;
    if (!invite) return 'needless';
    const inherited = this.#inviteFor(call, invite, () => undefined);
    if (call.refusal) inherited.resume();
    else inherited.fail('lost');
    return 'sent';
  }

  /**
   * Waits to see whether the pod at which the call rang comes back. The copy stays meanwhile, so that the next owner
   * would find it too.
   */
  #wait(inherited: Inherited): void {
    const { pacer, stalled } = this.#parts;
    const peers = peersOf(inherited.call.record, [1]);
    const done = (isBack: boolean): void => {
      if (isBack) this.#forget(inherited);
      else pacer.add({ priority: 'call', peers, run: () => this.#takeTurn(inherited) });
    };
    stalled.wait(inherited.pod, done, inherited.boot);
  }

  #takeTurn(inherited: Inherited): Turn {
    const { mesh } = this.#parts;
    const { call, key } = inherited;
    const { shard } = call.record;
    if (this.#waiting.get(key) !== inherited) return 'needless';
    if (this.#hasGoneOn(inherited) || !mesh.owns(shard)) {
      this.#forget(inherited);
    } else if (!mesh.mayAct(shard)) {
      this.#runtime.wheel.set(RETRY_MS, this.#wait.bind(this, inherited));
    } else if (this.#awaitsSite(inherited)) {
      this.#runtime.wheel.set(SITE_RETRY_MS, this.#wait.bind(this, inherited));
    } else if (inherited.awaited) {
      this.#giveUp(inherited);
    } else {
      this.#claim(inherited);
      return 'sent';
    }
    return 'needless';
  }

  /**
   * Whether the call needs no settling: its process is alive, or it has been answered or has ended. The record of the
   * answered call may arrive just before the end of its ringing copy.
   */
  #hasGoneOn({ boot, call, pod }: Inherited): boolean {
    const { calls, mesh } = this.#parts;
    const { id, shard } = call.record;
    return (
      (mesh.isAlive(pod) && mesh.bootOf(pod) === boot) ||
      calls.get(id) !== undefined ||
      mesh.hasEnded(shard, id)
    );
  }

  /**
   * Gives up a call whose endpoint is out of reach. The caller gets 503 only if a new process runs as the call's pod.
   * Until then, the call may still ring there.
   */
  #giveUp(inherited: Inherited): void {
    const invite = this.#settle(inherited);
    if (inherited.call.refusal) invite.resume();
    else if (this.#parts.mesh.isAlive(inherited.pod)) invite.fail('site_lost');
    else invite.writeOff();
  }

  /**
   * Whether the call has to wait for a silent site that alone reaches one of its endpoints. If that site is only
   * partitioned, it goes on with the call itself (protocol §11).
   */
  #awaitsSite(inherited: Inherited): boolean {
    const { siteReach } = this.#parts;
    const { legs } = inherited.call.record;
    inherited.awaited ??= legs.find((leg) => siteReach.to(leg) === 'wait');
    return inherited.awaited !== undefined && siteReach.isAwaited(inherited.awaited);
  }

  #forget({ call, invite, key }: Inherited): void {
    this.#waiting.delete(key);
    for (const name of [call.record.id, serverKey(invite) ?? '']) this.#parts.ringing.inherited.delete(name);
    this.#parts.mesh.end(call.record.shard, key);
  }

  /**
   * Makes sure that no other pod has the INVITE, and then settles the call. The caller may have missed the 100, and
   * retransmitted its INVITE to another pod.
   */
  #claim(inherited: Inherited): void {
    const { claims, forwarded, mesh, transactions } = this.#parts;
    const { invite, pod } = inherited;
    const key = serverKey(invite) ?? '';
    const done = (winner: string | undefined): void => {
      // A pod that is only partitioned may carry that call.
      if (this.#hasGoneOn(inherited) || (claims.isFinishing(key) && mesh.silentPods().includes(pod))) {
        this.#forget(inherited);
      } else if (winner !== undefined || transactions.hasServer(key)) {
        this.#settle(inherited).giveWay();
      } else {
        claims.reserve(key);
        // A pod that restarts at once never counts as dead, but its new process knows nothing of the INVITE.
        if (forwarded.podOf(invite) === pod) forwarded.giveUp(invite);
        this.#goOn(inherited);
      }
    };
    if (transactions.hasServer(key)) done(mesh.pod);
    else claims.claim({ key, ringsIn: undefined, isNew: true, sinceMs: Infinity, done });
  }

  /**
   * Resumes the call, or fails it if it rang in a silent site. That site may only be partitioned and have answered the
   * call, and then nobody must be rung again.
   */
  #goOn(inherited: Inherited): void {
    const { mesh, siteReach } = this.#parts;
    const { call, pod } = inherited;
    const mayLive = !siteReach.isNear(pod) && mesh.silentPods().includes(pod);
    if (mayLive && !call.refusal) this.#settle(inherited).fail('site_lost');
    else this.#settle(inherited).resume();
  }

  #settle(inherited: Inherited): InheritedInvite {
    inherited.isSettling = true;
    return this.#inviteFor(inherited.call, inherited.invite, this.#forget.bind(this, inherited));
  }

  #inviteFor(call: RingingCall<EditableRecord>, invite: SipMessage, settled: () => void): InheritedInvite {
    this.#parts.routes.completeRewrites(call.record);
    return this.#parts.newInheritedInvite(call, invite, settled);
  }
}
