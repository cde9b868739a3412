import { DAY_MS } from '../../common/time-units.ts';
import { DEFAULT_CONNECTIONS } from '../../common/transport.ts';
import { duration } from '../base/duration-schema.ts';
import { list, MAX_ENTRIES, object } from '../base/schema.ts';
import { integer, line } from '../base/schema-value.ts';

const COUNTED =
  'Pods tell each other their numbers every 100 ms, so calls that begin within this time at several pods may exceed it. Pods that cannot reach each other count separately.';

/** Limits of a route or target. */
export const callLimits = {
  maxCalls: {
    schema: integer(1, 10_000_000),
    doc: `Maximum number of concurrent calls, on all pods of a site together; further calls are rejected with 503. ${COUNTED}`,
    optional: true,
  },
  callsPerSecond: {
    schema: integer(1, 1_000_000),
    doc: 'Maximum number of new calls and MESSAGEs per second, on each pod; further ones are rejected with 503. A target also has `clusterCallsPerSecond`.',
    optional: true,
  },
} as const;

/** Limits of a target. Calls beyond them go to the further targets of the route. */
export const targetLimits = {
  ...callLimits,
  maxCalls: {
    ...callLimits.maxCalls,
    doc: `Maximum number of concurrent calls to the target, on all pods of a site together; further calls go to the \`overflow\` targets of the route, or are rejected with 503. If the target has \`sources\`, its own calls count, too. ${COUNTED}`,
  },
  clusterCallsPerSecond: {
    schema: integer(1, 1_000_000),
    doc: 'Maximum number of new calls and MESSAGEs per second to the target, from all pods and sites together; further ones go to the `overflow` targets of the route, or are rejected with 503. Pods tell each other of each call. Calls that begin at several pods before that news arrives may exceed the rate, and are deducted from the following seconds. Pods that cannot reach each other count separately.',
    optional: true,
  },
} as const;

/** The section `limits`, which protects a pod from overload. */
export const limits = {
  schema: object({
    maxDialogs: {
      schema: integer(1, 10_000_000),
      doc: 'Maximum number of dialogs per pod; further calls are rejected with 503. New subscriptions are rejected when 90 % of it is reached.',
      default: 200_000,
    },
    callBytes: {
      schema: integer(1_000_000, 1_000_000_000_000),
      doc: 'Maximum memory for calls, with the same effect; long session descriptions fill it sooner. Without it, calls get up to 23 % of the memory limit of the pod, and their replicas 14 %.',
      optional: true,
    },
    registrations: {
      schema: integer(1, 10_000_000),
      doc: 'Maximum number of phones whose registrations a pod keeps; further ones are rejected with 503. So are registrations that do not fit into its memory.',
      default: 200_000,
    },
    heldMessages: {
      schema: integer(0, 1_000_000),
      doc: 'Maximum number of messages that a pod holds while the new owner of their call is being elected.',
      default: 10_000,
    },
    transactions: {
      schema: integer(100, 100_000_000),
      doc: 'Maximum number of open SIP transactions per pod. Further calls are rejected with 503; requests of existing calls have a reserve of a quarter.',
      default: 200_000,
    },
    transactionBytes: {
      schema: integer(1_000_000, 1_000_000_000_000),
      doc: 'Maximum memory for open SIP transactions, with the same effect; the requests of one call may take a fiftieth. Without it, up to 12 % of the memory limit of the pod.',
      optional: true,
    },
    messageBytes: {
      schema: integer(1_000, 65_536),
      doc: 'Maximum size of a request outside a dialog; longer ones are rejected with 513. Inside a dialog it is 64 KiB. Default: 32768. In a SipCluster, 16384 also stands for the default, because the API server has filled in that number for earlier releases.',
      optional: true,
    },
    callsPerSource: {
      schema: integer(1, 10_000_000),
      doc: 'Maximum number of concurrent calls from one source, such as a phone with an account or a caller that `any` admits. Listed networks and targets have no limits per source. A source is an IPv4 address or an IPv6 /64. The same limit applies to its subscriptions, which are counted separately.',
      default: 1_000,
    },
    callsPerSecondPerSource: {
      schema: integer(1, 1_000_000),
      doc: 'Maximum number of new calls, MESSAGEs, registrations and the like per second from such a source; further ones are rejected with 503. Subscriptions are counted separately.',
      default: 100,
    },
    connections: {
      schema: integer(1, 1_000_000),
      doc: 'Maximum number of TCP connections that a listener accepts. At the default, the memory limit of the pod also bounds the connections of all listeners: to some 20,000 over TCP or 2,500 over TLS with 512 MiB. Any other number lifts that bound.',
      default: DEFAULT_CONNECTIONS,
    },
    connectionsPerSource: {
      schema: integer(1, 1_000_000),
      doc: 'Maximum number of TCP connections that a listener accepts from one IPv4 address or IPv6 /64. Increase it if many phones share an address.',
      default: 1_000,
    },
  }),
  doc: 'Limits that protect a pod from overload.',
  default: {},
} as const;

/** User agents of tools that look for SIP servers to abuse. */
const SCANNERS: readonly string[] = [
  'friendly-request',
  'friendly-scanner',
  'pplsip',
  'sip-scan',
  'siparmyknife',
  'sipcli',
  'sipvicious',
  'sundayddr',
  'VaxIPUserAgent',
  'VaxSIPUserAgent',
];

/** Bans of sources. */
export const bans = {
  schema: object({
    requestsPerSecond: {
      schema: integer(1, 1_000_000),
      doc: 'Requests outside calls per second that one source may send, on average over 5 s.',
      default: 2_000,
    },
    userAgents: {
      schema: list(line, { maxItems: MAX_ENTRIES }),
      doc: 'Parts of the User-Agent headers of scanners, in upper or lower case. A source is banned at its first such request.',
      default: SCANNERS,
    },
    durationMs: {
      schema: duration(1000, DAY_MS),
      doc: 'How long a source is banned.',
      default: '5m',
    },
  }),
  doc: 'Bans of sources that flood a pod or scan for open proxies. A banned source gets no answer, but its existing calls go on. Networks in `sources` of a listener, targets and pods are never banned.',
  default: {},
} as const;
