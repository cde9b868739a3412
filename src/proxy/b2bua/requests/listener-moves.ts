import { isSecure } from '../../../common/transport.ts';
import type { DialogRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import type { Accounts } from '../../base/accounts/accounts.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { CallSources } from '../admission/call-sources.ts';

/** The target refreshes of a call (RFC 3261 §12.2, RFC 3311), and of a subscription (RFC 6665). */
const IN_CALL: ReadonlySet<string> = new Set(['INVITE', 'UPDATE']);
const IN_SUBSCRIPTION: ReadonlySet<string> = new Set(['NOTIFY', 'SUBSCRIBE']);

export interface ListenerMovesParts {
  readonly accounts: Accounts;
  readonly legService: LegService;
  readonly listeners: Listeners;
  readonly runtime: Runtime;
  readonly sources: CallSources;
}

/** Moves a leg to the listener at which its endpoint sends a target refresh, as a phone does that changes its IP version. */
export class ListenerMoves {
  readonly #parts: ListenerMovesParts;

  constructor(parts: ListenerMovesParts) {
    this.#parts = parts;
  }

  /** Follows a request from the endpoint of leg `from`. Returns false if it has to be refused, because the leg may not move. */
  follow(call: Call, from: LegIndex, { flow: given, request }: ServerHandle): boolean {
    const { record } = call;
    const leg = record.legs[from];
    if (given.listener === leg.listener) return true;
    const { listeners, runtime } = this.#parts;
    const flow = { ...given, listener: listeners.nameOf(given.listener) };
    const isRefresh = (record.subscription ? IN_SUBSCRIPTION : IN_CALL).has(request.method);
    // The `contact` of a target may lead to any listener, so a request there shows no move of its server.
    const isDirected = leg.stableContact !== '' && flow.address === leg.peer.address;
    if (flow.listener === leg.listener || !isRefresh || isDirected) return true;
    const obstacle = this.#obstacle(record, leg, flow);
    const change = `the ${from === 0 ? 'caller' : 'callee'} from listener ${leg.listener} to ${flow.listener}`;
    runtime.decisions.aboutCall(
      record,
      'path',
      obstacle ? `does not move ${change}: ${obstacle}` : `moves ${change}`,
    );
    if (obstacle === undefined) this.#parts.legService.move(call, from, flow, request.vias.length === 1);
    return obstacle === undefined;
  }

  /** Why a leg may not move to the listener of a flow; undefined if it may. */
  #obstacle({ media }: DialogRecord, leg: Leg, flow: Flow): string | undefined {
    const { accounts, listeners, sources } = this.#parts;
    const { listener } = flow;
    if (!listeners.hop(listener, flow.transport)) return 'this pod lacks that listener';
    if (!listeners.haveSameTrust(leg.listener, listener)) return 'their trust or client certificates differ';
    if (isSecure(leg.transport) && !isSecure(flow.transport)) return 'the request is not encrypted';
    if (media && !listeners.haveSameMedia(leg.listener, listener)) return 'their media settings differ';
    if (leg.login === '') return sources.admits(flow) ? undefined : 'its new address is not in the sources';
    const account = accounts.of({ listener, login: leg.login });
    return account && account.isDisabled !== true ? undefined : 'its account is unknown or disabled there';
  }
}
