import { parseToken, tokenOfUri, type ParsedToken } from '../../../dialog/addresses/token.ts';
import { H, parseUri, uriOf, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import { contactFlowOf, flowOf, ownNewestFirst, decodeBinding, type Binding } from './binding.ts';
import type { NatKeepAlive } from './nat-keep-alive.ts';
import type { NatNeighbours } from './nat-neighbours.ts';
import type { PasswordStamps } from './password-stamps.ts';
import type { Registrations } from './registrations.ts';

/** Where the flow of a registered phone is, as one pod sees it. */
export type PhoneLocation =
  /** This pod has the flow, or sends over that of another pod, `via`, which takes no calls. */
  | { kind: 'here'; binding: Binding }
  /** The pod that the binding names has the flow. */
  | { kind: 'pod'; binding: Binding }
  /** No pod has the flow any more. The phone may register again. */
  | { kind: 'lost'; binding: Binding }
  /** The phone has stopped answering keep-alives. */
  | { kind: 'gone'; binding: Binding }
  /**
   * The request has to go to the owner of the shard. `ended`: the binding that the owner sent along, whose flow has
   * ended.
   */
  | { kind: 'owner'; ended?: Binding | undefined }
  | { kind: 'unregistered' };

export interface PhoneParts {
  readonly connections: SipConnections;
  readonly keepAlive: NatKeepAlive;
  readonly mesh: MeshView;
  readonly natNeighbours: NatNeighbours;
  readonly passwordStamps: PasswordStamps;
  readonly registrations: Registrations;
  readonly runtime: Runtime;
  readonly shards: ShardTable;
}

/** Finds the flow over which a registered phone is reached: the pod that has it sends the requests (RFC 5626 §5.3). */
export class Phones {
  readonly #parts: PhoneParts;
  /** Bindings that came with a request from the owner of their shard. */
  readonly #forwarded = new WeakMap<SipMessage, Binding>();

  constructor(parts: PhoneParts) {
    this.#parts = parts;
  }

  /** Another pod has sent a request with a binding: to the phone's flow here, or back because that flow has ended. */
  received(request: SipMessage, bytes: Uint8Array): void {
    const binding = decodeBinding(bytes);
    if (binding?.pod === this.#parts.mesh.pod) this.#forwarded.set(request, binding);
    else if (binding) this.#lost(binding);
  }

  find(request: SipMessage, id: string, shard: string): PhoneLocation {
    const { mesh } = this.#parts;
    const forwarded = this.#forwarded.get(request);
    if (forwarded && this.#isOpen(forwarded)) {
      const canTake = request.method !== 'INVITE' || this.#hasShard(mesh.pod, shard);
      return canTake ? { kind: 'here', binding: forwarded } : { kind: 'owner' };
    }
    return mesh.isReady(shard) ? this.#findAsOwner(id, shard) : { kind: 'owner', ended: forwarded };
  }

  /** The bindings of an account on this pod, the newest first, without those that have stopped answering or lost their password. */
  ofAccount(key: string): Binding[] {
    const { keepAlive, passwordStamps, registrations, runtime } = this.#parts;
    return ownNewestFirst(registrations.ofAor(key), runtime.wallMs()).filter(
      (binding) => passwordStamps.isCurrent(binding.flow) && !keepAlive.isGone(binding),
    );
  }

  /** Gives `use` the bindings that this pod can reach, each with its flow. A Contact that another account shares does not count. */
  reachAll([first, ...rest]: readonly Binding[], use: (reached: Binding[]) => void): void {
    if (!first) {
      use([]);
      return;
    }
    const reached = this.#reach(first);
    const goOn = (isShared: boolean): void => {
      this.reachAll(rest, (others) => {
        use(reached && !isShared ? [reached, ...others] : others);
      });
    };
    if (reached && reached.flow.port !== first.flow.port)
      this.#parts.natNeighbours.askAt(first, reached.flow.port, goOn);
    else goOn(false);
  }

  /**
   * A binding with the flow over which this pod reaches the phone. Over UDP, any pod may try. Undefined if the
   * connection has ended, and no new one can be opened to the Contact.
   */
  #reach(binding: Binding): Binding | undefined {
    const { mesh } = this.#parts;
    if (binding.pod !== mesh.pod && mesh.isAlive(binding.pod)) return { ...binding, flow: flowOf(binding) };
    const isOpen = binding.pod === mesh.pod ? this.#isOpen(binding) : binding.flow.transport === 'UDP';
    if (isOpen) return binding;
    const flow = contactFlowOf(binding);
    return flow && { ...binding, flow, pod: mesh.pod };
  }

  #findAsOwner(id: string, shard: string): PhoneLocation {
    const { keepAlive, mesh, registrations } = this.#parts;
    const binding = registrations.reachedBy(id);
    if (binding === undefined || binding.untilMs <= this.#parts.runtime.wallMs())
      return { kind: 'unregistered' };
    if (!this.#parts.passwordStamps.isCurrent(binding.flow)) return { kind: 'unregistered' };
    if (keepAlive.isGone(binding)) return { kind: 'gone', binding };
    if (binding.pod === mesh.pod) return { kind: this.#isOpen(binding) ? 'here' : 'lost', binding };
    if (!mesh.isAlive(binding.pod)) return { kind: 'lost', binding };
    if (this.#hasShard(binding.pod, shard)) return { kind: 'pod', binding };
    return { kind: 'here', binding: { ...binding, flow: { ...binding.flow, via: binding.pod } } };
  }

  /**
   * Whether a pod owns a shard of the same group, to put a new call in. A pod that is drained, or has just started,
   * owns none.
   */
  #hasShard(pod: string, shard: string): boolean {
    const { mesh, shards } = this.#parts;
    const group = shards.inGroup(shards.groupOf(shard));
    return group.some((each) => mesh.ownerOf(each)?.pod === pod);
  }

  /** Whether this pod can send to the phone. If a connection has ended, only the phone can open another one. */
  #isOpen({ flow }: Binding): boolean {
    return flow.transport === 'UDP' || this.#parts.connections.hasConnection(flow);
  }

  /** Stores that no pod has this flow any more, unless the phone has registered over another one meanwhile. */
  #lost({ flow, id, pod }: Binding): void {
    const known = this.#parts.registrations.get(id);
    if (known?.pod !== pod || known.flow.address !== flow.address || known.flow.port !== flow.port) return;
    this.#parts.registrations.save({ ...known, pod: '' });
  }
}

/** The token of the registered phone that a request outside dialogs is for: in its first Route, or in its Request-URI. */
export function phoneToken(request: SipMessage): ParsedToken | undefined {
  const [route] = request.list(H.Route);
  const token = parseToken(parseUri(uriOf(route ?? ''))?.user ?? '') ?? tokenOfUri(request.requestUri);
  return token?.side === 'c' ? token : undefined;
}
