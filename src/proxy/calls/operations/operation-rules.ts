import type { PhaseName } from '../call-phase.ts';

/** How an operation that changes a call holds its slot. */
export type ChangeKind =
  /** The operation gives way when a server is lost or a transfer begins. Moves to another relay or pod are brief. */
  | 'brief'
  /** The operation may take long, so sessions are refreshed meanwhile, as while the new party of a transfer rings. */
  | 'lasting'
  /** A leg is getting another endpoint, so everything else waits. */
  | 'switching';

/** What the pod itself does to a call. A re-home and a refresh only send offers; the others first change the call. */
export type OperationKind = 'rehome' | 'refresh' | ChangeKind;

/** How long a transaction lasts, and how long a 2xx waits for its ACK, in ms (RFC 3261 §13.3.1.4, §17.1.1.2). */
const TRANSACTION_MS = 32_000;
/** An INVITE waits for its first response, then rings until Timer C, and then waits for the effect of its CANCEL. */
const INVITE_MS = TRANSACTION_MS + 190_000 + TRANSACTION_MS;

/** How long a transfer may take at most, and so its subscription, in ms. */
export const LONGEST_TRANSFER_MS = 600_000;

/**
 * Every wait ends. These are the things that an operation may wait for, each with the time in ms after which it is over
 * at a pod that may act for the call. `CallWaits` gives up what an endpoint owes. The pod's own work has its own timers.
 */
export const DEADLINES_MS = {
  /** An INVITE or UPDATE of an endpoint has no final response. */
  offer: TRANSACTION_MS + INVITE_MS,
  /** A 2xx has no ACK. */
  ack: TRANSACTION_MS,
  /** A REFER has not had its last NOTIFY. */
  transfer: LONGEST_TRANSFER_MS,
  /** Messages wait for a standby, a relay or a next hop. */
  queue: TRANSACTION_MS,
  /** A request in the call has a transaction. Requests may follow each other for ever, so whoever waits goes ahead then. */
  requests: TRANSACTION_MS,
  /** An offer of the pod itself has no final response. */
  askingCaller: INVITE_MS,
  askingCallee: INVITE_MS,
  /** An endpoint may refuse the pod's offers for ever, so whoever waits then adds its own to them. */
  offers: TRANSACTION_MS,
  brief: TRANSACTION_MS,
  lasting: LONGEST_TRANSFER_MS,
  switching: LONGEST_TRANSFER_MS,
  /** A BYE is being passed on, perhaps again with credentials. */
  ending: 4 * TRANSACTION_MS,
  /** A former owner finishes an exchange. */
  awaited: TRANSACTION_MS,
} as const satisfies Record<string, number> & Record<ChangeKind, number>;

export type Wait = keyof typeof DEADLINES_MS;

/** What may be under way in a call. In the other phases, the call is not yet or no longer one that this pod could act for. */
export type Activity = Wait | Exclude<PhaseName, 'up'>;

/** Whether something that may go on beyond its deadline has been waited for long enough. */
export function isOutlasted(activity: Activity, waitedMs: number): boolean {
  return (activity === 'requests' || activity === 'offers') && waitedMs >= DEADLINES_MS[activity];
}

/**
 * What a new operation waits for, and what it interrupts. A running operation that is in neither list goes on, and its
 * offers are merged with those of the new operation into one offer for each leg.
 */
interface Rule {
  readonly waitsFor: readonly Activity[];
  readonly interrupts?: readonly OperationKind[];
}

const NOT_UP = ['ringing', 'ending', 'awaited', 'finishing', 'relayed', 'ended'] as const;
const CHANGES = ['brief', 'lasting', 'switching'] as const;
const OWN_WORK = ['askingCaller', 'askingCallee', ...CHANGES] as const;
const ANY_EXCHANGE = ['offer', 'ack', ...OWN_WORK] as const;

const BRIEF_WORK = OWN_WORK.filter((activity) => activity !== 'lasting');

const RULES = {
  /** The call has come to this pod, which finishes whatever is open in it. */
  rehome: { waitsFor: [], interrupts: ['rehome', 'refresh', ...CHANGES] },
  refresh: { waitsFor: [...NOT_UP, 'offer', 'ack', ...BRIEF_WORK] },
  /** A refresh that replaces a dead gateway, through which no ACK will come. */
  newGateway: { waitsFor: [...NOT_UP, 'offer', ...BRIEF_WORK] },
  /**
   * A refresh that replaces a dead connection. It needs a job of its own, which resends what that connection has lost.
   */
  newConnection: { waitsFor: [...NOT_UP, 'offer', 'offers', ...BRIEF_WORK] },
  /** A refresh that confirms a 481. It does not wait for an ACK, since an endpoint that has left sends none. */
  confirmation: { waitsFor: [...NOT_UP, 'queue', 'offer', ...BRIEF_WORK] },
  /** A check must not overtake a lost request, such as a digit, or the endpoint would refuse that request's retransmission. */
  check: { waitsFor: [...NOT_UP, 'queue', 'requests', ...ANY_EXCHANGE] },
  /** Any change that can wait until the call is quiet. */
  change: { waitsFor: [...NOT_UP, 'queue', ...ANY_EXCHANGE] },
  /** The move away from a relay that no longer carries the call. */
  newRelay: { waitsFor: [...NOT_UP, 'queue', 'offer', 'ack', ...BRIEF_WORK] },
  /** The replacement of a server that is alive. It waits for a transfer, which needs that server. */
  replacement: { waitsFor: [...NOT_UP, 'transfer', ...ANY_EXCHANGE] },
  /** The replacement of a lost server, or a transfer, for which somebody waits in silence. */
  rescue: { waitsFor: [...NOT_UP, 'lasting', 'switching'], interrupts: ['brief'] },
  /**
   * The replacement of a server behind a network partition. It does not wait for exchanges with that server, which will
   * never end.
   */
  stranded: { waitsFor: [...NOT_UP, 'askingCaller', ...CHANGES] },
  /** The shard goes to another pod. This waits for a few seconds at most. */
  handover: { waitsFor: ['ending', ...ANY_EXCHANGE] },
  /** A former owner reports how the call has changed during a network partition. */
  merge: { waitsFor: ['ending', 'awaited', ...OWN_WORK] },
} satisfies Record<string, Rule>;

/** Why the pod wants a call for itself. */
export type Intent = keyof typeof RULES;

/**
 * The rule of an intent: what has to be over before it begins, and what it interrupts. The end of a call, or its move
 * to another pod, interrupts everything.
 */
export function ruleOf(intent: Intent): Rule {
  return RULES[intent];
}
