import type { Habits } from '../endpoints/phone-dialog.ts';
import { addressIn, uriIn, type Field, type SipText } from '../endpoints/sip-text.ts';
import type { Access } from '../middleboxes.ts';
import type { SessionHabits } from '../servers/strict-session.ts';
import { imitateFreeSwitch } from './freeswitch.ts';
import type { Peer } from './peer.ts';
import { admitRegistered, allowOneBinding, REGISTERS, registerSlowly } from './registrars.ts';

/** A peer that limits OPTIONS ignores an address that has sent more than so many within this time. */
const OPTIONS_LIMIT = { count: 20, withinMs: 30_000 };

/** The calls that fill a small trunk. */
const CHANNELS = 2;

/** The status of a request that gets no response. */
export const SILENCE = 0;

/** Takes the place of the pod in a request that has come along a flow through the Service. Every peer admits that address. */
export const BALANCER = 'balancer';

/** What a peer does with a request instead of handling it. */
export interface Reaction {
  readonly status: number;
  readonly fields?: readonly Field[];
}

/** How a habit changes one peer. */
export interface Behaviour {
  readonly access?: Access;
  readonly userAgent?: Partial<Habits>;
  readonly session?: SessionHabits;
  /** Sees each request of a pod first. Undefined leaves the request to the user agent. */
  readonly screen?: (request: SipText, pod: string) => Reaction | undefined;
  /** Whether the peer takes calls from this pod now. */
  readonly serves?: (pod: string) => boolean;
  /** Whether a pod is registered at the peer now. */
  readonly hasBindingOf?: (pod: string) => boolean;
  /** For how long a request waits unread. Later messages of its call wait behind it. */
  readonly delayMsOf?: (request: SipText) => number;
}

/** A way in which a real peer is imperfect. */
export interface PeerHabit {
  /** A random peer has at most one habit of each group. */
  readonly group: 'network' | 'moves' | 'requests' | 'media';
  /** Random runs draw it so many times as often as other habits. With 0, only traces have it. */
  readonly weight?: number;
  /** The peer takes calls from only some pods. */
  readonly isSelective?: boolean;
  /** The peer sends its own calls only to those pods. */
  readonly callsOnlyThose?: boolean;
  /** Those pods are the ones that have registered, and not those of its plan. */
  readonly followsRegistration?: boolean;
  readonly needsTcp?: boolean;
  /** The peer is a number of servers behind its address, a carrier with a server that only calls, or an account that shares a NAT. */
  readonly shape?: 'farm' | 'carrier' | 'device';
  /** The settings that its target needs. */
  readonly target?: object;
  readonly begin?: (peer: Peer) => Behaviour;
}

/** All habits of peers. Random runs draw from this list, and traces name its entries in a `PeerPlan`. */
export const PEER_HABITS = {
  admitsSomePods: {
    group: 'network',
    weight: 4,
    isSelective: true,
    callsOnlyThose: true,
    begin: (peer) => ({ serves: knownTo(peer), access: { admitsPod: knownTo(peer) } }),
  },
  challengesOtherPods: { group: 'network', isSelective: true, begin: challengeOtherPods },
  forbidsOtherPods: {
    group: 'network',
    isSelective: true,
    begin: (peer) => ({
      serves: knownTo(peer),
      screen: (_request, pod) => (knownTo(peer)(pod) ? undefined : { status: 403 }),
    }),
  },
  answersRegisteredPod: onlyRegistered({ status: SILENCE }),
  forbidsUnregistered: onlyRegistered({ status: 403 }),
  failsUnregistered: onlyRegistered({ status: 500 }),
  trustsRegisteredConnection: { ...onlyRegistered({ status: 403, needsConnection: true }), needsTcp: true },
  allowsOneBinding: { ...onlyRegistered({ status: 403 }), weight: 0, begin: allowOneBinding },
  ignoresOptions: {
    group: 'network',
    target: { probe: undefined },
    begin: () => respondTo(isProbe, SILENCE),
  },
  limitsOptions: { group: 'network', begin: limitOptions },
  farm: { group: 'network', weight: 2, shape: 'farm' },
  callsFromNetwork: {
    group: 'network',
    weight: 2,
    shape: 'carrier',
    target: { maxCalls: 1_000, clusterCallsPerSecond: 1_000 },
  },
  natNeighbour: { group: 'network', shape: 'device' },
  sharesForwardedPort: {
    group: 'network',
    shape: 'device',
    begin: () => ({ access: { namesNatHost: true } }),
  },
  vanishes: { group: 'network', target: { probe: undefined }, begin: vanish },

  refusesReinvites: { group: 'moves', begin: (peer) => resistMoves(peer, 488) },
  deniesReinvites: { group: 'moves', begin: (peer) => resistMoves(peer, 481) },
  dropsReinvites: { group: 'moves', begin: (peer) => resistMoves(peer, SILENCE) },
  keepsFirstContact: { group: 'moves', begin: keepFirstContact },

  slowResponses: { group: 'requests', begin: respondSlowly },
  registersSlowly: { group: 'requests', target: REGISTERS, begin: registerSlowly },
  forbidsWhenFull: { group: 'requests', begin: forbidWhenFull },
  deniesOptions: {
    group: 'requests',
    begin: () => respondTo(({ method, toTag }) => method === 'OPTIONS' && toTag !== '', 481),
  },
  likeLiveKit: { group: 'requests', begin: imitateLiveKit },
  likeAsterisk: { group: 'requests', begin: imitateAsterisk },

  remembersDirection: { group: 'media', begin: () => ({ session: { remembersDirection: true } }) },
  offersOtherProfile: { group: 'media', begin: () => ({ session: { profile: 'RTP/AVPF' } }) },
  likeFreeSwitch: { group: 'media', begin: imitateFreeSwitch },
} satisfies Record<string, PeerHabit>;

export type HabitName = keyof typeof PEER_HABITS;

export function isProbe({ method, toTag }: SipText): boolean {
  return method === 'OPTIONS' && toTag === '';
}

function isReinvite({ method, toTag }: SipText): boolean {
  return method === 'INVITE' && toTag !== '';
}

function knownTo({ plan }: Peer): (pod: string) => boolean {
  return (pod) => pod === BALANCER || plan.pods.includes(pod);
}

function respondTo(isMeant: (request: SipText) => boolean, status: number): Behaviour {
  return { screen: (request) => (isMeant(request) ? { status } : undefined) };
}

/** As Asterisk does, the peer accepts requests of a known call from any pod. */
function challengeOtherPods(peer: Peer): Behaviour {
  const challenge: Field = ['WWW-Authenticate', 'Digest realm="peer.test", nonce="1"'];
  return {
    serves: knownTo(peer),
    screen: ({ method, toTag }, pod) =>
      knownTo(peer)(pod) || toTag !== '' || method === 'CANCEL'
        ? undefined
        : { status: 401, fields: [challenge] },
  };
}

function onlyRegistered(refusal: { status: number; needsConnection?: boolean }): PeerHabit {
  return {
    group: 'network',
    isSelective: true,
    callsOnlyThose: true,
    followsRegistration: true,
    target: REGISTERS,
    begin: (peer) => admitRegistered(peer, refusal, (pod) => pod === BALANCER),
  };
}

/** A repeat of an INVITE gets the response of the first one. */
function forbidWhenFull(peer: Peer): Behaviour {
  const isRefused = new Map<string, boolean>();
  return {
    screen: ({ branch, call, isInitial }) => {
      if (!isInitial) return undefined;
      if (!isRefused.has(branch)) isRefused.set(branch, peer.liveDialogs.length >= CHANNELS);
      if (!isRefused.get(branch)) return undefined;
      peer.refusedCalls.add(call);
      return { status: 403 };
    },
  };
}

function limitOptions(peer: Peer): Behaviour {
  const probesMs = new Map<string, number[]>();
  return {
    screen: (request, pod) => {
      const recent = probesMs.get(pod)?.filter((atMs) => atMs > peer.nowMs - OPTIONS_LIMIT.withinMs) ?? [];
      if (isProbe(request)) recent.push(peer.nowMs);
      probesMs.set(pod, recent);
      return recent.length > OPTIONS_LIMIT.count ? { status: SILENCE } : undefined;
    },
  };
}

/** The peer falls silent a few seconds into its second call. */
function vanish(peer: Peer): Behaviour {
  const watch = (): void => {
    if (peer.liveDialogs.length < 2) peer.after(500, watch);
    else peer.after(3_000 * peer.random(), () => peer.vanish());
  };
  peer.after(0, watch);
  return { access: { admitsPod: () => !peer.hasVanished } };
}

/** Whether a re-INVITE or UPDATE names another address than the one to which the peer sends. */
function isMove(peer: Peer, request: SipText): boolean {
  const dialog = peer.dialogOf(request);
  if (!['INVITE', 'UPDATE'].includes(request.method) || dialog?.isOver !== false) return false;
  return addressIn(uriIn(request.get('Contact'))) !== addressIn(dialog.state.target);
}

/** A hold from the pod of the call works. After a 481, the peer has forgotten the call. */
function resistMoves(peer: Peer, status: number): Behaviour {
  return {
    screen: (request) => {
      if (!isReinvite(request) || !isMove(peer, request)) return undefined;
      peer.noteStay(request);
      if (status === 481) peer.dialogOf(request).isOver = true;
      return { status };
    },
  };
}

function keepFirstContact(peer: Peer): Behaviour {
  return {
    userAgent: { keepsFirstContact: true },
    screen: (request) => {
      if (isMove(peer, request)) peer.noteStay(request);
      return undefined;
    },
  };
}

/** Now and then, the peer takes longer than a pod waits before it tries another path. */
function respondSlowly(peer: Peer): Behaviour {
  const isSlow = (request: SipText): boolean =>
    (isReinvite(request) || request.method === 'INFO') && peer.random() < 0.25;
  return { delayMsOf: (request) => (isSlow(request) ? 1_000 + 5_000 * peer.random() : 0) };
}

/** No request tells whether LiveKit SIP knows a call. Its first Contact is a habit of its own. */
function imitateLiveKit(peer: Peer): Behaviour {
  return {
    userAgent: { acceptsAllOptions: true, ringsForUnknownDialog: true, hasNoTimer: true, usesTimer: false },
    screen: (request) => {
      const dialog = peer.dialogOf(request);
      if (['INFO', 'UPDATE'].includes(request.method)) return { status: 405 };
      return isReinvite(request) && dialog?.isHangingUp ? { status: SILENCE } : undefined;
    },
  };
}

/** Asterisk gives no 481 for a call that has just been cancelled, and repeats an unanswered BYE to a new Contact. */
function imitateAsterisk(peer: Peer): Behaviour {
  const cancelled = new Set<string>();
  return {
    userAgent: { repeatsByeAfterMove: true },
    screen: (request) => {
      const { callId, method } = request;
      if (method === 'CANCEL') cancelled.add(callId);
      if (!cancelled.has(callId) || peer.dialogOf(request)) return undefined;
      if (method === 'UPDATE') return { status: 500 };
      return isReinvite(request) ? { status: SILENCE } : undefined;
    },
  };
}
