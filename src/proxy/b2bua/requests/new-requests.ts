import type { LegHop } from '../../../dialog/addresses/hop.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Admitted, Counted } from '../admission/admission.ts';
import type { CallRoom } from '../admission/call-room.ts';
import type { Permitted } from '../admission/permits.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { RingingCopies, RingingCopy } from '../../calls/ringing/ringing-copies.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { NO_GROUP, type NewCallPlacement } from '../../cluster/placement.ts';
import type { Binding } from '../../routing/location/binding.ts';
import type { Refreshes } from '../../routing/location/refreshes.ts';
import type { Destinations } from '../../routing/destinations.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { ContactTranslation } from './contact-translation.ts';
import type { InitialInvite } from './initial-invite.ts';
import type { InitialSubscribe } from './initial-subscribe.ts';
import { epochOf, newMask, type NewCall, type NewRecord } from './new-call.ts';
import type { RegisterTranslation } from './register-translation.ts';
import { type RegisterStart } from './register-translation.ts';
import type { RequestMarks } from './request-marks.ts';
import type { ReferTaker } from './request-takers.ts';
import type { RequestTargets } from './request-targets.ts';
import { type TargetsStart } from './request-targets.ts';
import { StandaloneRequest, type StandaloneRequestParts } from './standalone-request.ts';
import type { TargetChoices } from './target-choices.ts';

/** What the owner of a shard knows of a REGISTER. */
export interface Registering {
  /** The shard of the phone. */
  shard: string;
  /** Name of the target with the media relays of its calls; '' for none. */
  media: string;
  /** Set if the REGISTER is only a refresh. */
  refreshes?: Binding;
}

/** A request outside dialogs that this pod passes on. */
export type NewRequest =
  /** A request that begins a call or a subscription. */
  | { kind: 'newCall'; addressee: Permitted; shard: string; callerHop: LegHop; epoch?: number | undefined }
  | { kind: 'standalone'; addressee: Permitted; register?: Registering };

/** How a new call has entered the pod. */
type Entry = Pick<NewCall, 'isResumed' | 'left'>;

export interface NewRequestParts extends StandaloneRequestParts {
  readonly choices: TargetChoices;
  readonly config: ProxyConfig;
  readonly destinations: Destinations;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  /** Creates the handler of an initial INVITE, or of a request that begins a subscription. */
  readonly newDialog: (server: ServerHandle, call: NewCall) => InitialInvite | InitialSubscribe;
  readonly newRecord: NewRecord;
  readonly newRegister: (server: ServerHandle, start: RegisterStart) => RegisterTranslation;
  readonly newTargets: (request: SipMessage, start: TargetsStart) => RequestTargets;
  readonly placement: NewCallPlacement;
  readonly referrals: ReferTaker;
  readonly refreshes: Refreshes;
  readonly ringing: RingingCopies;
  readonly room: CallRoom;
  readonly tokens: TokenKeys;
}

/** Passes on what is outside dialogs: calls, subscriptions, registrations and single requests. */
export class NewRequests {
  readonly #runtime: Runtime;
  readonly #parts: NewRequestParts;

  constructor(runtime: Runtime, parts: NewRequestParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  begin(start: NewRequest, server: ServerHandle, counted: Counted): void {
    const { refreshes, transactions } = this.#parts;
    const refreshed = start.kind === 'standalone' ? start.register?.refreshes : undefined;
    if (refreshed) transactions.respond(server, 200, refreshes.accept(refreshed, server.request));
    else this.#choose(start, server, counted);
  }

  #choose(start: NewRequest, server: ServerHandle, counted: Counted): void {
    const { choices, marks, mesh } = this.#parts;
    const { route } = counted.addressee;
    const entry: Entry = { isResumed: marks.isResumed(server.request), left: counted.left };
    const epoch = start.kind === 'newCall' ? epochOf(start.shard, mesh) : undefined;
    let hasWaited = false;
    choices.choose({
      counted,
      server,
      waits: () => {
        hasWaited = true;
        // Whether the request is late is noted now, since nothing shows that after the wait.
        marks.checkLate(server.request);
        return start.kind === 'newCall' && route ? this.#copy(server, start.shard, route) : undefined;
      },
      use: (admitted) => {
        const placed = admitted && hasWaited ? this.#afterWait(start, server, epoch) : start;
        if (admitted && placed) this.#send(placed, server, entry, admitted);
        else if (start.kind === 'newCall') entry.left();
      },
    });
  }

  /** Replicates an INVITE that waits for its target, and then sends the 100 that stops its retransmissions. */
  #copy(
    server: ServerHandle,
    shard: string,
    { chosenBy, key, origin, target }: Route,
  ): RingingCopy | undefined {
    const { flow, request } = server;
    if (request.method !== 'INVITE') return undefined;
    const current = {
      chosenBy,
      route: key,
      target,
      rewrites: [],
      hops: [],
      media: '',
      numbers: origin.request?.numbers,
    };
    const start = { id: this.#newToken(shard), shard, targets: { current }, isResumed: false };
    const record = this.#parts.newRecord(server, start);
    const { marks, ringing } = this.#parts;
    const copy = ringing.watch(server, shard);
    const readMs = this.#runtime.monotonicMs();
    ringing.save(copy, { invite: request.text, caller: flow, cancel: '', record }, () => {
      marks.sayTrying(server, readMs);
    });
    return copy;
  }

  /**
   * Checks again where a request can begin: while its targets were chosen, the pod may have filled up, or given up the
   * shard that it owned in `epoch`. Returns undefined if the request has got 503 for that reason.
   */
  #afterWait(start: NewRequest, server: ServerHandle, epoch: number | undefined): NewRequest | undefined {
    const { mesh, placement, responder, room } = this.#parts;
    if (start.kind === 'newCall') {
      const shard = this.#usableShard(start);
      // A pod that has no shard left finishes the call like one that rang during the handover.
      const place = shard === undefined ? { epoch } : { shard };
      const mayBegin = shard !== undefined || (server.request.method === 'INVITE' && !placement.isClosed);
      if (mayBegin && room.hasRoom()) return { ...start, ...place };
    } else if (!start.register || mesh.isReady(start.register.shard)) {
      return start;
    }
    responder.refuse(server, { status: 503, rule: 'unavailable' });
    return undefined;
  }

  #usableShard({ addressee, shard }: NewRequest & { kind: 'newCall' }): string | undefined {
    const { mesh, placement } = this.#parts;
    const isUsable = mesh.isReady(shard) && !placement.isClosed;
    return isUsable ? shard : placement.nextShard(addressee.route?.group ?? NO_GROUP);
  }

  #send(start: NewRequest, server: ServerHandle, entry: Entry, admitted: Admitted): void {
    const parts = this.#parts;
    const { request } = server;
    let isCancelled = false;
    // A CANCEL is handled here while the name of an endpoint is looked up. Once the call has begun, it takes the CANCEL
    // itself.
    if (request.method === 'INVITE')
      server.cancel = (): void => {
        if (isCancelled) return;
        isCancelled = true;
        parts.responder.refuse(server, { status: 487 });
        entry.left();
      };
    parts.destinations.find(admitted.addressee, request, (destination) => {
      if (isCancelled) return;
      const refusal =
        request.method === 'REFER' ? parts.referrals.refusalOf(server, destination.hops[0]) : undefined;
      if (refusal) {
        parts.responder.refuse(server, refusal);
        entry.left();
        return;
      }
      const targets = parts.newTargets(request, { admitted, destination, isResumed: entry.isResumed });
      if (start.kind === 'newCall') {
        const { shard, callerHop, epoch } = start;
        const call: NewCall = { targets, shard, epoch, id: this.#newToken(shard), callerHop, ...entry };
        parts.newDialog(server, call).start();
      } else if (start.register) {
        // A registrar tells the bindings of a phone apart by their Call-IDs, so these are never masked.
        const translation = this.#register(server, start.register);
        new StandaloneRequest(parts, server, { targets, translation }).start();
      } else {
        this.#sendStandalone(server, targets);
      }
    });
  }

  #sendStandalone(server: ServerHandle, targets: RequestTargets): void {
    const { config, listeners } = this.#parts;
    const { flow, request } = server;
    const translation = new ContactTranslation(request, listeners.hop(flow.listener, flow.transport));
    const mask = config.topologyHiding.callId === 'mask' ? newMask(this.#runtime.random) : undefined;
    if (mask) {
      const masked = { callId: request.callId, method: request.method, maskedId: mask.callId };
      this.#runtime.decisions.aboutRequest(masked, 'route', `masks the Call-ID as ${mask.callId}`);
    }
    new StandaloneRequest(this.#parts, server, { targets, translation, mask }).start();
  }

  #register(server: ServerHandle, { media, shard }: Registering): RegisterTranslation {
    const newId = (): string => this.#newToken(shard);
    return this.#parts.newRegister(server, { media, newId, shard });
  }

  #newToken(shard: string): string {
    return this.#parts.tokens.mint(shard, (digits) => this.#runtime.random.hex(digits));
  }
}
