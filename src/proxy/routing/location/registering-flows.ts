import { BoundedMap } from '../../../common/bounded-map.ts';
import { HOUR_MS } from '../../../common/time-units.ts';
import { flat, type SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import { accountOf } from './binding.ts';
import { isFirstHop } from './outbound.ts';

const MAX_FLOWS = 50_000;
const MAX_ENTRY_LENGTH = 512;
/** How long a flow is remembered after its last REGISTER, in ms. */
const KEPT_MS = 2 * HOUR_MS;

interface RegisteringFlow {
  readonly aor: string;
  /** Undefined over UDP. */
  readonly connection: WeakRef<object> | undefined;
}

export interface RegisteringFlowsParts {
  readonly connections: SipConnections;
  readonly monotonicMs: () => number;
}

/**
 * The address of record for which each flow of this pod has sent a REGISTER. It ties a call to the binding of its phone, whatever the
 * From of the call says. Like From, it proves nothing: the call follows only a binding that a registrar has accepted over that flow.
 */
export class RegisteringFlows {
  readonly #connections: SipConnections;
  readonly #known: BoundedMap<string, RegisteringFlow>;

  constructor({ connections, monotonicMs }: RegisteringFlowsParts) {
    this.#connections = connections;
    this.#known = new BoundedMap({ count: MAX_FLOWS, age: { ms: KEPT_MS, nowMs: monotonicMs } });
  }

  /** Notes a REGISTER. Returns the flow of any other request with `registeredAs`, if its sender has registered over it. */
  mark(request: SipMessage, flow: Flow): Flow {
    const isRegister = request.method === 'REGISTER';
    if ((!isRegister && this.#known.size === 0) || !isFirstHop(request)) return flow;
    const key = keyOf(request, flow);
    const aor = this.#aorAt(key, flow);
    if (isRegister) this.#note(key, flow, (flow.login ?? accountOf(request)).toLowerCase(), aor);
    return isRegister || aor === undefined ? flow : { ...flow, registeredAs: aor };
  }

  #aorAt(key: string, flow: Flow): string | undefined {
    const known = this.#known.get(key);
    // A NAT may give the port of an ended connection to another device.
    return known?.connection?.deref() === this.#connections.connectionTo(flow) ? known?.aor : undefined;
  }

  #note(key: string, flow: Flow, aor: string, former: string = aor): void {
    // The source of a datagram may be forged, so without a password it cannot give a known flow another name.
    const mayRename = flow.transport !== 'UDP' || flow.login !== undefined;
    if (key.length + aor.length > MAX_ENTRY_LENGTH || (former !== aor && !mayRename)) return;
    const connection = this.#connections.connectionTo(flow);
    this.#known.set(flat(key), { aor: flat(aor), connection: connection && new WeakRef(connection) });
  }
}

/** The name of a flow. Over UDP it includes the Contact, since nothing else shows that another device has got the port. */
function keyOf({ contact }: SipMessage, { address, listener, port, transport }: Flow): string {
  const uri = transport === 'UDP' ? contact?.sipUri : undefined;
  return [listener, transport, address, port, uri?.user, uri?.host, uri?.port].join(' ');
}
