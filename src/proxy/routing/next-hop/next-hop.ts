// Finds the way for an in-dialog request. A leg may have several paths: its own flow, other flows of its peer, its
// Route or Contact, and its server's address in the config. A request gets the best one, with a `PathList` from which
// the transaction takes the next if that fails. Through that list, this file learns which paths work.

import { isSecure, isWebSocket } from '../../../common/transport.ts';
import type { CalleeStart, TargetStart } from '../../../dialog/record/call-start.ts';
import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type {
  DialogRecord,
  EditableLeg,
  EditableRecord,
  Leg,
  LegIndex,
  PeerAddress,
} from '../../../dialog/record/record.ts';
import type { BalanceSettings } from '../../../schema/routing/balance-settings.ts';
import { EDIT, type RecordHolder } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PeerFlows } from '../../cluster/flows/peer-flows.ts';
import { aorsOf } from '../../cluster/flows/peer-names.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { FlowSearch } from '../location/flow-search.ts';
import type { NatNeighbours } from '../location/nat-neighbours.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import { isBound, pathKey, type Path, type PathFailure, type PathList } from '../../transport/path.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { RankReason } from '../balancer/balancer.ts';
import { lacksTls, LegAddresses, sendsFromTarget, type LegAddressesParts } from './leg-addresses.ts';
import { isSamePlace, listPaths, nowhere, type PathFacts } from './leg-paths.ts';
import { PathMemory } from './path-memory.ts';
import { notePath } from './path-notes.ts';
import { PathProofs } from './path-proofs.ts';
import type { RouteAnswer } from '../routes/route-answer.ts';

/** After this time, a datagram also goes to the same host through another pod, or to the source of a retransmitted 2xx, in ms. */
const SHORT_PATIENCE_MS = 1_000;

/** The next address of a call and why it is that one, or why there is none. */
export type BalancedHop =
  | { readonly hop: CalleeStart; readonly why: string }
  | { readonly hop?: undefined; readonly reason: RankReason };

/** How a call gets its addresses if they depend on the calls that the servers have. */
export interface Balancing {
  readonly key: string;
  readonly settings: BalanceSettings;
  /** Chooses among the addresses that have not been tried. */
  next(tried: readonly PeerAddress[]): BalancedHop;
}

/** Where a new request goes. */
export interface Destination extends TargetStart {
  /** The addresses to try, in this order. */
  hops: readonly CalleeStart[];
  /** Decides instead of the order of `hops`. */
  balancing?: Balancing | undefined;
  /** Name of the target with the media relays of the call; '' for none. */
  media: string;
  /** All these addresses are paused, or their probes fail. */
  isDown?: boolean;
  /** Response to the request if there is no address to try; 503 by default. */
  refusal?: number;
  /** The addresses are the bindings of an account. */
  isAccount?: true;
  /** Set if there is no address because the routes block the Request-URI. */
  block?: RouteAnswer;
  /** Value of Replaces as the endpoint there knows that dialog, if the INVITE has the header. */
  replaces?: string;
}

/** A record whose legs follow their endpoints to other connections. */
type Addressed = Omit<DialogRecord, 'legs'> & Pick<EditableRecord, 'legs'>;

/** The receiver of a request. Its call may get another leg while the request is under way. */
interface Receiver {
  readonly record: DialogRecord;
  readonly index: LegIndex;
  readonly leg: EditableLeg;
}

export interface NextHopsParts extends LegAddressesParts {
  readonly connections: SipConnections;
  readonly flowSearch: FlowSearch;
  readonly mesh: MeshView;
  readonly natNeighbours: NatNeighbours;
  readonly peerFlows: PeerFlows;
  readonly reconnections: Reconnections;
  readonly runtime: Runtime;
}

/** Gathers the facts from which `listPaths` lists the paths to a leg's endpoint, and learns from each request (design §5). */
export class NextHops {
  readonly #parts: NextHopsParts;
  readonly #addresses: LegAddresses;
  readonly #memory: PathMemory;
  readonly #proofs: PathProofs;

  constructor(parts: NextHopsParts) {
    this.#parts = parts;
    this.#addresses = new LegAddresses(parts);
    this.#memory = new PathMemory(parts.mesh.pod, parts.runtime.monotonicMs, (path, leg) =>
      parts.gateways.isRefused(path, leg),
    );
    this.#proofs = new PathProofs(parts.mesh.pod, parts.connections);
  }

  /**
   * Calls `use` with the best path to a leg's endpoint, at once unless a name has to be resolved or a registration
   * moves. The path has the list of the other paths.
   */
  ofLeg(record: Addressed, index: LegIndex, use: (path: Path) => void): void {
    const receiver = receiverAt(record, index);
    const { leg } = receiver;
    const { registered } = this.#parts.gateways;
    if (registered.isMoving(leg.target)) {
      registered.afterMove(leg.target, this.ofLeg.bind(this, record, index, use));
      return;
    }
    this.#parts.reconnections.follow(leg);
    const own = keepsFlow(leg) ? this.#ownPath(receiver) : undefined;
    // No name is resolved while the flow works.
    if (own && own.guess !== 'open' && !this.#memory.hasFailed(leg, own)) {
      own.list = this.#newList(receiver, undefined);
      use(own);
      return;
    }
    this.#list(receiver, (paths) => {
      const [only] = paths;
      // A target with `register` always needs a list: if the registered pod dies, the request goes through the next one.
      const hasNoOther = paths.length === 1 && isPlain(leg) && !registered.accounts.has(leg.target);
      use(
        only && hasNoOther && !only.guess && !mayGetAnswerSource(leg, only)
          ? only
          : this.#firstOf(receiver, paths),
      );
    });
  }

  /** Like {@link ofLeg}, for a call of this pod. */
  ofCall(call: RecordHolder, index: LegIndex, use: (path: Path) => void): void {
    this.ofLeg(call[EDIT], index, use);
  }

  /** Calls `use` with all paths to a leg's endpoint, best first. */
  allOf(record: Addressed, index: LegIndex, use: (paths: readonly Path[]) => void): void {
    const receiver = receiverAt(record, index);
    this.#parts.reconnections.follow(receiver.leg);
    this.#list(receiver, (paths) => {
      use(this.#memory.workingFirst(receiver.leg, paths));
    });
  }

  /**
   * Whether a request that no path has taken waits until the endpoint connects again, or its NAT lets in another pod. A device, and a trunk
   * behind a load balancer, count as needing their connection until a pod has reached them without it.
   */
  isAwaited(leg: Leg): boolean {
    const { account, connectedTo, login, transport } = leg;
    if (transport === 'UDP') return connectedTo !== '' && this.#addresses.isAtSource(leg);
    const mayReconnect = account !== '' || login !== '' || hasStableContact(leg);
    return (connectedTo !== '' && mayReconnect) || this.#addresses.isAtSource(leg);
  }

  /** Whether an endpoint can be reached only at its source address, and not at its Contact. */
  isOnlyAtSource(leg: Leg): boolean {
    return this.#addresses.isAtSource(leg);
  }

  /** Whether an endpoint has to connect again because the pod with its connection has died. */
  hasLostPod(leg: Leg): boolean {
    if (leg.connectedTo === '') return false;
    const { mesh } = this.#parts;
    return leg.connectedTo !== mesh.pod && !mesh.isAlive(leg.connectedTo) && this.isAwaited(leg);
  }

  /** An endpoint has answered a request. If it had lost its connection with a pod, it takes new ones, and need not be waited for. */
  noteResponse(leg: EditableLeg): void {
    if (leg.transport !== 'UDP' && this.hasLostPod(leg)) leg.connectedTo = '';
  }

  #firstOf(receiver: Receiver, paths: readonly Path[]): Path {
    const { leg } = receiver;
    const [first = nowhere(leg), second] = this.#memory.workingFirst(leg, paths);
    const hasLostFlow = leg.connectedTo !== '' || first.kind === 'peer';
    if (second && first !== paths[0]) notePath(this.#parts.runtime, receiver, first, 'remembered');
    else if (hasLostFlow && paths.length > 0 && first.kind !== 'own')
      notePath(this.#parts.runtime, receiver, first, 'ended');
    return { ...first, list: this.#newList(receiver, paths, patienceBefore(first, second)) };
  }

  /**
   * The `PathList` of one request. It lists the paths anew at each step, because the peer may have opened a flow
   * meanwhile.
   */
  #newList(receiver: Receiver, known: readonly Path[] | undefined, patienceMs?: number): PathList {
    const { gateways, mesh, peerFlows, reconnections, runtime } = this.#parts;
    const { leg } = receiver;
    const { peer } = leg;
    let listed = known;
    return {
      patienceMs,
      sdp: () => leg.sdpOriginal || leg.sdpReceived,
      next: (tried, failure, use) => {
        reconnections.follow(leg);
        this.#list(receiver, (paths) => {
          const keys = tried.map((each) => pathKey(each, mesh.pod));
          const next = this.#memory
            .workingFirst(leg, paths)
            // While a response may still come, no copy leaves from a pod that the server refuses: that refusal would
            // overtake it.
            .filter((each) => failure === 'error' || failure === 'denial' || !gateways.isRefused(each, leg))
            .find((each) => !keys.includes(pathKey(each, mesh.pod)) && mayFollow(failure, each));
          listed = paths;
          if (next) notePath(runtime, receiver, next, failure);
          use(next);
        });
      },
      failed: (path) => {
        if (path.kind === 'peer') peerFlows.forget(leg, path);
        else if (!path.guess && !isBound(path)) this.#noteClosed(leg, path);
        this.#askForFlow(leg);
      },
      isInDoubt: (path) => !this.#proofs.holds(leg, path) && !this.#addresses.names(leg, path),
      denied: (path) => {
        peerFlows.noteDenial(leg, path);
        this.#askForFlow(leg);
      },
      answered: (path, tried, evidence) => {
        if (path.guess || (path.kind === 'own' && sendsFromTarget(leg))) this.#proofs.confirm(leg, path);
        // A spare server denies the dialogs of all calls, so that proves no path.
        if (listed && evidence !== 'denies') this.#memory.note(leg, path, listed);
        if (listed && evidence === 'knows') this.#memory.share(path, tried);
        // Unless the endpoint has sent over yet another connection since, this one is the flow of the leg from now on.
        if (path.kind === 'peer' && path.transport !== 'UDP' && leg.peer === peer)
          reconnections.move(leg, path);
      },
    };
  }

  #askForFlow(leg: Leg): void {
    if (leg.transport !== 'UDP' && leg.isDirect && this.isAwaited(leg)) this.#parts.flowSearch.askFor(leg);
  }

  /** If the port that a server has named is closed, the listed port of the same host counts as a confirmed path to it. */
  #noteClosed(leg: Leg, { address }: Path): void {
    const listed = this.#addresses.listed(leg);
    if (listed?.address === address) this.#proofs.confirm(leg, listed, { isLasting: true });
  }

  #list(receiver: Receiver, use: (paths: readonly Path[]) => void): void {
    const { leg } = receiver;
    const { registered } = this.#parts.gateways;
    if (registered.isMoving(leg.target)) {
      registered.afterMove(leg.target, this.#list.bind(this, receiver, use));
      return;
    }
    const list = (named: readonly Path[]): void => {
      const found = this.#addresses.withAnswerSource(leg, named);
      const [only] = found;
      const isListed =
        only && (!leg.server || (only.address === leg.server.address && only.port === leg.server.port));
      // Most calls have one path, and need no list.
      if (isListed && found.length === 1 && only.transport === 'UDP' && isPlain(leg) && !lacksTls(leg))
        use([this.#wayTo(only, receiver)]);
      else use(listPaths(leg, this.#factsOf(receiver, found)));
    };
    const mayBeDevice =
      leg.account !== '' || leg.login !== '' || (leg.transport !== 'UDP' && leg.target === '');
    this.#addresses.named(leg, mayBeDevice ? this.#avoidNeighbours.bind(this, leg, list) : list);
  }

  /**
   * Leaves out another port at the source of an endpoint if that port may be forwarded to another device. A registered phone is never
   * tried at a port that it has not named for that address, since it registers again.
   */
  #avoidNeighbours(leg: Leg, use: (paths: readonly Path[]) => void, found: readonly Path[]): void {
    const { address, port: sourcePort } = leg.peer;
    const path = found.find((each) => each.address === address && each.port !== sourcePort);
    const isDevice = leg.account !== '' || leg.login !== '';
    if (!path || !(isDevice || path.guess) || path.kind === 'server' || isWebSocket(path.transport)) {
      use(found);
      return;
    }
    const answered = (isShared: boolean): void => {
      const source: Path[] = leg.transport === 'UDP' ? [{ ...flowTo(leg), kind: 'source' }] : [];
      use(isShared ? [...found.filter((each) => each !== path), ...source] : found);
    };
    const question = { address, aors: aorsOf(leg), port: path.guess ? 0 : path.port, sourcePort };
    if (path.guess && (leg.account !== '' || leg.registeredAs !== '')) answered(true);
    else this.#parts.natNeighbours.ask(question, isDevice, answered);
  }

  #factsOf(receiver: Receiver, found: readonly Path[]): PathFacts {
    const { listeners, mesh, peerFlows } = this.#parts;
    const { leg } = receiver;
    const isAtSource = this.#addresses.isAtSource(leg);
    const named = this.#usable(leg, found).map((path) => this.#wayTo(path, receiver));
    const listed = this.#listed(receiver, found);
    const wasListed = listed !== undefined && leg.transport !== 'UDP' && isSamePlace(listed, flowTo(leg));
    const namesListed =
      listed !== undefined && named.some((each) => each.kind !== 'source' && isSamePlace(each, listed));
    return {
      self: mesh.pod,
      own: this.#ownPath(receiver),
      ofPeer: peerFlows
        .of(leg, { withDenied: true })
        .map((flow) => ({ ...flowTo(leg), ...flow, kind: 'peer' })),
      named,
      listed,
      prefersListed: wasListed && !namesListed && (isAtSource || this.#isOpenHere(listed)),
      isTranslated: isAtSource && !namesListed,
      hasUdp: listeners.has(leg.listener, 'UDP'),
    };
  }

  /**
   * The named paths that a leg may use: only encrypted ones if its next hop asks for TLS, and none for a UDP phone
   * behind NAT. `FlowProbes` tries such a phone instead, and its response moves all its calls.
   */
  #usable(leg: Leg, named: readonly Path[]): readonly Path[] {
    if (lacksTls(leg)) return named.filter(({ transport }) => isSecure(transport));
    return leg.transport === 'UDP' && this.isAwaited(leg) ? [] : named;
  }

  /**
   * The path to the server's address in its target. Over UDP it is left out if the dialog names another host: only silence
   * would lead to this path, and the named host is more likely slow than wrong.
   */
  #listed(receiver: Receiver, named: readonly Path[]): Path | undefined {
    const listed = this.#addresses.listed(receiver.leg);
    if (!listed) return undefined;
    const isSameServer = named.some(({ address, kind }) => kind === 'source' || address === listed.address);
    return listed.transport !== 'UDP' || isSameServer ? this.#wayTo(listed, receiver) : undefined;
  }

  /**
   * The leg's own flow, or the connection over which a pod has registered at the leg's target. That connection is tried
   * first, but stays a guess, since a reopened one may lead to another server behind the same address.
   */
  #ownPath(receiver: Receiver): Path | undefined {
    const { connections, gateways, mesh } = this.#parts;
    const { leg } = receiver;
    const flow = gateways.registered.accounts.has(leg.target) && gateways.registered.connectionTo(leg);
    if (!flow || lacksTls(leg) || gateways.isBeyondReach(flow)) return this.#lastFlow(receiver);
    const isOpen = flow.via !== mesh.pod || connections.hasConnection(flow);
    return isOpen ? { ...flow, kind: 'own', guess: 'confirmed' } : undefined;
  }

  #lastFlow({ leg, record }: Receiver): Path | undefined {
    const { mesh } = this.#parts;
    const own: Path = flowTo(leg);
    own.kind = 'own';
    if (!keepsFlow(leg)) {
      if (leg.balancedTo === '' || lacksTls(leg)) return undefined;
      if (leg.balancedTo !== mesh.pod) own.via = leg.balancedTo;
    }
    const { via = mesh.pod } = own;
    if (leg.transport !== 'UDP' && (leg.connectedTo === '' || sendsFromTarget(leg)))
      this.#proofs.markOwn(record, leg, own);
    return (via === mesh.pod ? this.#isOpenHere(own) : mesh.isAlive(via)) ? own : undefined;
  }

  /** Whether this pod can send along a flow now. Its connection to an address beyond its reach leads to another host. */
  #isOpenHere(flow: Flow): boolean {
    const { connections, gateways } = this.#parts;
    return !gateways.avoids(flow) && (flow.transport === 'UDP' || connections.hasConnection(flow));
  }

  /**
   * Adds the site and any gateway to a path. A path that leads back to this cluster loses its address, unless the leg's
   * endpoint is another call of the cluster.
   */
  #wayTo(found: Path, { leg, record }: Receiver): Path {
    const { addresses, gateways } = this.#parts;
    const path = gateways.toNextHop(leg, found, record.formerPods[0]);
    if (gateways.isBeyondReach(path)) return gateways.route(path, leg);
    const isLoop =
      addresses.has(path.address, path.port) && !addresses.isOtherCall(leg.remoteTarget, record.id);
    return isLoop ? { ...path, address: '' } : gateways.route(path, leg);
  }
}

function receiverAt(record: Addressed, index: LegIndex): Receiver {
  return { index, leg: record.legs[index], record };
}

/** Whether the endpoint of a leg has no flow that is tied to a pod, and will get none. */
function isPlain({ balancedTo, connectedTo, listenerContact, stableContact, transport }: Leg): boolean {
  return transport === 'UDP' && !(balancedTo || connectedTo || listenerContact || stableContact);
}

/** Whether a leg may get a second path during a request, because its endpoint has answered from another address than it has named. */
function mayGetAnswerSource({ isDirect, peer }: Leg, { address, port, serverName }: Path): boolean {
  return !isDirect && serverName === undefined && (address !== peer.address || port !== peer.port);
}

function patienceBefore(first: Path, second: Path | undefined): number | undefined {
  if (!second || first.transport !== 'UDP') return undefined;
  const isRepeat = isBound(second) && second.address === first.address;
  const isAnswerSource = second.kind === 'source' && second.transport === 'UDP' && second.guess !== undefined;
  return isRepeat || isAnswerSource ? SHORT_PATIENCE_MS : undefined;
}

/**
 * Whether requests take the flow of a leg while it is open. Over UDP, only a registered phone is `connectedTo` a pod. A connection over
 * which the endpoint sends its requests stays in use whatever its URI says, since a load balancer may have ended its TLS.
 */
function keepsFlow(leg: Leg): boolean {
  const isStream = leg.transport !== 'UDP';
  const isConnected = leg.connectedTo !== '';
  return (isStream && isConnected) || ((isStream || isConnected) && !lacksTls(leg));
}

/**
 * Whether a path may be tried after this kind of failure. The fallback to UDP follows only a refused connection. After an
 * unclear response, only flows that are open already are tried.
 */
function mayFollow(failure: PathFailure, path: Path): boolean {
  return failure === 'doubt' ? isBound(path) : failure === 'error' || path.kind !== 'datagram';
}
