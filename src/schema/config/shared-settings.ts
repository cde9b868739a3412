import { balanceSettings } from '../routing/balance-settings.ts';
import { LOG_LEVELS } from '../../common/log-levels.ts';
import { HOUR_MS, HOUR_SECONDS, MINUTE_MS } from '../../common/time-units.ts';
import { TRANSPORTS } from '../../common/transport.ts';
import { dialing } from '../routing/dialing-settings.ts';
import { headerNames } from '../routing/service-settings.ts';
import { targetAccount, listenerAccounts } from './account-settings.ts';
import { capture } from './capture-settings.ts';
import { duration, seconds } from '../base/duration-schema.ts';
import { bans, limits, targetLimits } from './limit-settings.ts';
import { statusPatterns, timeouts } from '../routing/next-on.ts';
import { register } from '../routing/register-settings.ts';
import { registrations } from './registration-settings.ts';
import { BINDS_SOCKET } from '../base/restart-reasons.ts';
import { rewrite } from '../routing/rewrite-settings.ts';
import { list, MAX_ENTRIES, MAX_TABLE_ENTRIES, object } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import {
  choice,
  flag,
  headerPattern,
  host,
  integer,
  line,
  name,
  network,
  origin,
  source,
  targetName,
  withoutRule,
} from '../base/schema-value.ts';
import { serverSettings } from '../routing/server-settings.ts';
import { sourceSettings } from '../routing/source-settings.ts';
import { contactTransports, listenerContact, targetContact } from './contact-settings.ts';
import { listenerTls } from './tls-settings.ts';

// The settings that a SipCluster passes on to its pods: both schemas take them from here.

const MONTH_MS = 720 * HOUR_MS;
/** The longest timeout of a probe. Its transaction gives up by itself after 64 x T1, 32 s (RFC 3261 §17.1.2.2). */
const MAX_PROBE_TIMEOUT_SECONDS = 30;
/** The most relay flags in one list: few enough for the API server to check every flag of every target. */
const MAX_RELAY_FLAGS = 16;
const MAX_DNS_NAMES = 256;

const rehomeMethod = choice('Reinvite', 'Update', 'Auto', 'Challenge');

/** Transports of a listener. */
export const transports = {
  schema: list(choice(...TRANSPORTS), { minItems: 1, maxItems: TRANSPORTS.length }),
  doc: 'Transports of the listener, all on its port.',
  default: ['UDP'],
  restart: BINDS_SOCKET,
} as const;

const endpointMedia = choice('RTP', 'SRTP', 'WebRTC');
const relayFlags = list(withoutRule(line), { maxItems: MAX_RELAY_FLAGS });

/** Endpoints of a listener. */
export const endpoints = {
  schema: object({
    reach: {
      schema: choice('Auto', 'Contact', 'Source'),
      doc: 'Where requests to an endpoint go if no proxy has put itself into the route. Contact: to the address in its Contact. Source: to the address that it last sent from. Auto: to the source if the Contact is not where the endpoint is, as behind NAT, otherwise to the Contact. Set Contact if endpoints send through a gateway that lets nothing back in.',
      default: 'Auto',
    },
    media: {
      schema: endpointMedia,
      doc: 'What the endpoints are offered first. SRTP and WebRTC need `media` in each route from or via the listener. A call keeps what it has negotiated. RTP: plain RTP. SRTP: keys in the session description (RFC 4568). WebRTC: DTLS-SRTP with ICE, as browsers do.',
      default: 'RTP',
    },
    mediaInterface: {
      schema: name,
      doc: 'Interface of the media relays that the endpoints send their media to. For rtpengine, a name from `--interface=NAME/ADDRESS`. For RTPProxy, `internal` or `external` for the addresses of `-l INTERNAL/EXTERNAL`, or a label from `-l LABEL@ADDRESS`. Default: the default interface of the relay.',
      optional: true,
    },
  }),
  doc: 'How the endpoints of the listener are reached.',
  default: {},
} as const;

/** Who may begin calls at a listener. */
export const sources = {
  schema: list(source, { minItems: 1, maxItems: MAX_TABLE_ENTRIES }),
  doc: 'Networks, addresses and host names that may send out-of-dialog requests, such as an INVITE; others get 403, or a challenge if the listener has `accounts`. A name stands for all its addresses and for the servers in its SRV records. `any` stands for everyone; it cannot be combined with `accounts`, and routes from such a listener to a trunk need a `match.source`. Default: the addresses of the targets on this side of the proxy, and the `sources` of the targets that this listener faces (docs/start/concepts.md#who-may-call). Everyone gets an answer to OPTIONS.',
  optional: true,
} as const;

/** The web origins from which browsers may connect to a listener. */
export const origins = {
  schema: list(origin, { minItems: 1, maxItems: MAX_ENTRIES }),
  doc: 'Origins of the web pages that may open a WebSocket, such as https://phone.example; others get 403. Clients other than browsers send none and may connect. Default: any.',
  optional: true,
} as const;

/** The load balancers in front of a listener. */
export const proxyProtocol = {
  schema: object({
    from: {
      schema: list(network, { minItems: 1, maxItems: MAX_TABLE_ENTRIES }),
      doc: 'Networks and addresses of the load balancers. Each of their connections must begin with the header. Others may connect directly, without the header. Whoever is listed here can claim any address.',
    },
    terminatesTls: {
      schema: flag,
      doc: 'Whether the load balancers terminate TLS, and pass on plain text. All their connections then count as TLS or WSS, and the listener needs no certificate. It cannot have TCP, WS or `tls.clients`. Default: false.',
      optional: true,
    },
  }),
  doc: 'Reads the address of each client from the header of the PROXY protocol, version 1 or 2, over TCP, TLS, WS and WSS. `sources`, bans, limits, CDRs and logs then see the client instead of the load balancer.',
  optional: true,
} as const;

/** Whether a listener is inside the trust domain. */
export const trusted = {
  schema: flag,
  doc: 'Whether the endpoints of the listener are trusted (RFC 3325). If not, the headers in `topologyHiding.untrustedHeaders` and any `verstat` are removed from their messages, and they are not shown an identity whose Privacy header withholds it. Default: false for a listener that has `accounts` or is open to anyone, otherwise true.',
  optional: true,
} as const;

/** The fields of a listener that running pods follow. */
export const liveListenerFields = {
  contact: listenerContact,
  contactTransports,
  sources,
  accounts: listenerAccounts,
  trusted,
  dialing,
  endpoints,
  origins,
  proxyProtocol,
  tls: listenerTls,
} as const;

/** Settings that the config of a pod has under the same names as its SipCluster. */
export const sharedSettings = {
  dnsNames: {
    schema: list(withoutRule(host), { minItems: 1, maxItems: MAX_DNS_NAMES }),
    doc: 'Further names and addresses by which endpoints dial the cluster, at any port. In a Request-URI or Refer-To, a target gets its own host instead; see `requestHost`. The names of the Services of a SipCluster and the hosts of each `contact` need not be listed.',
    optional: true,
  },
  rehoming: {
    schema: object({
      method: {
        schema: rehomeMethod,
        doc: 'The request that re-homes a leg. Reinvite: a re-INVITE with the last SDP, which every phone supports. Update: an UPDATE without SDP, for endpoints that list it in Allow and are not known to ignore its Contact. An endpoint that ignores it anyway is lost: what it sends goes to the dead pod. Auto: as Update, but followed by a re-INVITE after 5 s, unless the endpoint has sent something to the new pod; if one is rejected, the other is tried once. Challenge: a re-INVITE without SDP to the caller, whose new offer then goes to the callee; for endpoints whose addresses or codecs may have changed. With a media relay, Challenge is the same as Reinvite. FreeSWITCH gets an UPDATE with Reinvite and Auto too, if `body` is Outbound. A target can set its own method.',
        default: 'Reinvite',
      },
      body: {
        schema: choice('Outbound', 'Inbound', 'None'),
        doc: 'The session description in a re-INVITE that re-homes a leg. Outbound: what this endpoint was last sent. Inbound: what the other endpoint sent last; the media relay translates it again, and a call without a relay gets one if its route names some by now. None: none; the endpoint makes an offer, and gets what it was last sent as the answer. Inbound and None need method Reinvite or Auto.',
        default: 'Outbound',
      },
      brake: {
        schema: flag,
        doc: 'Whether a restart, rollout, cordon or rebalance first moves a few calls of each peer, and stops if the peer does not follow. Default: true.',
        optional: true,
      },
      checkCalls: {
        schema: flag,
        doc: 'Whether the endpoints of a re-homed call are asked every 40 to 60 s if they still know it, in case their BYE has gone to the old pod. Also turns on the checks behind a load balancer after a lost node, and the checks of failed moves. Default: true.',
        optional: true,
      },
      checkTargets: {
        schema: flag,
        doc: 'Whether each pod sends an OPTIONS to the servers of targets without a `probe` at its start and every five minutes, to find a firewall that admits only some pods. A pod with calls also checks one server of a listener that has been silent for ten seconds, and each pod tests every `contact` twice a minute. Default: true.',
        optional: true,
      },
      stepBack: {
        schema: flag,
        doc: 'Whether a pod that has lost its SIP network, DNS or its link to another pod becomes unready and hands all its calls to the others. With false, it only passes on the calls that need a broken path. Default: true.',
        optional: true,
      },
      legsPerSecond: {
        schema: integer(1, 1_000_000),
        doc: 'Maximum number of requests that one pod sends by itself per second in its calls: re-homes, refreshes, INVITEs to new servers, BYEs and keep-alives together. It limits the burst after a failover. A pod re-homes at most about 12,000 legs per second, whatever the value is.',
        default: 4_000,
      },
      perPeer: {
        schema: object({
          legsPerSecond: {
            schema: integer(1, 1_000_000),
            doc: 'Maximum number of re-home requests per second to one address.',
            default: 1_000,
          },
          maxInFlight: {
            schema: integer(1, 1_000_000),
            doc: 'Maximum number of unanswered re-home requests to one address.',
            default: 200,
          },
        }),
        doc: 'Limits for a single address, so that a trunk with a rate limit is not flooded.',
        default: {},
      },
    }),
    doc: 'How endpoints learn their new address when a call moves to another pod: by which request, and how fast.',
    default: {},
  },
  calls: {
    schema: object({
      maxDurationMs: {
        schema: duration(0, MONTH_MS),
        doc: 'Maximum duration of an answered call. After that, both sides get a BYE. 0s: no limit.',
        default: '12h',
      },
      mediaTimeoutMs: {
        schema: duration(2_000, HOUR_MS),
        doc: 'Ends a call whose media relay has got no RTP from either endpoint for this long, unless it is on hold. For a server with `offers: FirstOnly`, its own silence is enough, and `whenServerLost` applies. The pod asks the relay four times in that time. Default: never.',
        optional: true,
      },
      checkLongCalls: {
        schema: flag,
        doc: 'Whether the endpoints of a call are asked about every five minutes if they still know it. Only a 481 ends the call, and silence never does. `keepAlive` takes the place of these checks. Default: true.',
        optional: true,
      },
      keepAlive: {
        schema: object({
          everyMs: {
            schema: duration(1_000, HOUR_MS),
            doc: 'Time without a message from an endpoint after which it gets an OPTIONS request.',
            default: '1m',
          },
          misses: {
            schema: integer(1, 100),
            doc: 'Number of consecutive OPTIONS requests without an answer after which the call is ended. A 481 ends the call at once if the endpoint has accepted an OPTIONS in this call, or also answers a re-INVITE with 481.',
            default: 3,
          },
        }),
        doc: 'Checks with OPTIONS whether the endpoints of each call are still there. Unlike the checks of `checkLongCalls`, it also ends a call whose endpoint stays silent.',
        optional: true,
      },
    }),
    doc: 'When a pod ends a call by itself.',
    default: {},
  },
  capture,
  topologyHiding: {
    schema: object({
      callId: {
        schema: choice('pass', 'mask'),
        doc: 'pass: both legs have the same Call-ID and tags. mask: each leg has its own.',
        default: 'pass',
      },
      untrustedHeaders: {
        schema: list(headerPattern, { maxItems: MAX_ENTRIES }),
        doc: 'Headers that are removed from the messages of endpoints at untrusted listeners. * at the end matches any rest. Headers that SIP itself needs, such as Via, are never removed.',
        default: ['P-*', 'X-*', 'Remote-Party-ID', 'Diversion', 'History-Info'],
      },
    }),
    doc: 'What one side of a call can see of the other. Via, Record-Route, Route and Contact are always hidden.',
    default: {},
  },
  sip: {
    schema: object({
      t1Ms: {
        schema: duration(10, MINUTE_MS),
        doc: 'Timer T1: estimated round-trip time. A message over UDP is sent again after T1.',
        default: '500ms',
      },
      t2Ms: {
        schema: duration(10, MINUTE_MS),
        doc: 'Timer T2: longest interval between two retransmissions.',
        default: '4s',
      },
      t4Ms: {
        schema: duration(10, MINUTE_MS),
        doc: 'Timer T4: longest time that a message stays in the network.',
        default: '5s',
      },
      batchDelayMs: {
        schema: duration(0, 50),
        doc: 'How long a pod that receives more than 500 messages a second collects them before it handles them. This saves up to a third of its CPU time, and delays each message by up to this time. 0s turns it off.',
        default: '8ms',
      },
    }),
    doc: 'Timers of SIP transactions (RFC 3261, section 17), and the batching of messages.',
    default: {},
  },
  log: {
    schema: object({
      level: {
        schema: choice(...LOG_LEVELS),
        doc: 'Lowest level that is logged.',
        default: 'info',
      },
    }),
    doc: 'Log lines on standard output.',
    default: {},
  },
  limits,
  bans,
  registrations,
} as const;

const relayEngine = choice('rtpengine', 'RTPProxy');

/** The probes of a target whose `probe` sets nothing. */
export const DEFAULT_PROBE = {
  intervalSeconds: 5,
  timeoutSeconds: 2,
  failureThreshold: 3,
  successThreshold: 1,
} as const;

/** Fields that the targets of a SipCluster and of a config file have in common. */
export const targetFields = {
  name: { schema: name, doc: 'Name of the target; routes refer to it.' },
  account: targetAccount,
  ...sourceSettings,
  rehoming: {
    schema: object({
      method: {
        schema: rehomeMethod,
        doc: 'The request that re-homes the legs of this target, whatever their User-Agent prefers. Set Update for a server that passes re-INVITEs on, such as FreeSWITCH under another name. Default: `rehoming.method`.',
        optional: true,
      },
    }),
    doc: 'How the endpoints of the target are re-homed.',
    optional: true,
  },
  endpoints: {
    schema: object({
      media: {
        schema: endpointMedia,
        doc: 'What the servers are offered first. A call keeps what it has negotiated. Default: `endpoints.media` of the listener.',
        optional: true,
      },
      mediaInterface: {
        schema: name,
        doc: 'Interface of the media relays that the servers send their media to. Default: `endpoints.mediaInterface` of the listener.',
        optional: true,
      },
      mediaFlags: {
        schema: relayFlags,
        doc: 'Flags of rtpengine for the session descriptions that the servers get, in addition to `mediaRelays.flags`. Codecs that they remove are also removed from the offers of the servers, unless no codec would remain. Flags about the source of media, such as `strict-source`, apply to the media that the servers send.',
        optional: true,
      },
      offers: {
        schema: choice('All', 'FirstOnly'),
        doc: 'Which offers the servers get. FirstOnly: a server needs only one INVITE with an offer, its answer, ACK, CANCEL and BYE. The pods answer holds, UPDATE, PRACK and session timers in its place, make an offer for a caller that sends none, and turn DTMF by INFO into RTP. The routes of the target need rtpengine. Default: All.',
        optional: true,
      },
    }),
    doc: 'The media of the servers in calls with a media relay, both to the target and from it.',
    optional: true,
  },
  mediaRelays: {
    schema: object({
      engine: {
        schema: relayEngine,
        doc: 'The program that the relays run. RTPProxy cannot translate, so the listeners and targets of its routes must have `endpoints.media: RTP`. Default: rtpengine.',
        optional: true,
      },
      flags: {
        schema: relayFlags,
        doc: 'Flags for the relays, in addition to those that the calls need, as in the ng protocol of rtpengine. RTPProxy takes none.',
        default: [],
      },
      whenUnavailable: {
        schema: choice('Reject', 'Bypass'),
        doc: 'What happens to a new call if no relay takes it. Reject: the caller gets 503. Bypass: the endpoints send their media to each other; not for routes with SRTP or WebRTC.',
        default: 'Reject',
      },
    }),
    doc: 'Makes the target a group of media relays: its addresses are their UDP ports for commands, `--listen-ng` of rtpengine or `-s` of RTPProxy. Routes name it in `media`, not in `to`.',
    optional: true,
  },
  scope: {
    schema: choice('Global', 'Site'),
    doc: 'To which site the addresses without ;site= belong, and the endpoints of a Service. Global: to none. Site: to the site of the pod that has this config, so that each site has its own servers at them. Default: Global.',
    optional: true,
  },
  ...balanceSettings,
  largeRequests: {
    schema: choice('TryTCP', 'UDP'),
    doc: 'How requests of more than 1,300 bytes go to a server of the target that is reached over UDP. TryTCP: over TCP at the same port, if the listener has TCP and the server takes it, and otherwise over UDP (RFC 3261, section 18.1.1). UDP: always over UDP, in fragments. Default: TryTCP.',
    optional: true,
  },
  probe: {
    schema: object({
      intervalSeconds: {
        schema: seconds(1, HOUR_SECONDS),
        doc: 'Seconds from one OPTIONS to the next.',
        default: DEFAULT_PROBE.intervalSeconds,
      },
      timeoutSeconds: {
        schema: seconds(1, MAX_PROBE_TIMEOUT_SECONDS),
        doc: 'Seconds without an answer that count as a failure. 408 and 503 are failures, too.',
        default: DEFAULT_PROBE.timeoutSeconds,
      },
      failureThreshold: {
        schema: integer(1, 100),
        doc: 'Consecutive failures after which an address counts as down.',
        default: DEFAULT_PROBE.failureThreshold,
      },
      successThreshold: {
        schema: integer(1, 100),
        doc: 'Consecutive answers after which it counts as up again.',
        default: DEFAULT_PROBE.successThreshold,
      },
    }),
    doc: 'Checks each address with OPTIONS. Addresses that are down are tried last.',
    optional: true,
  },
  ...serverSettings,
  contact: targetContact,
  nextOn: {
    schema: statusPatterns,
    doc: 'Statuses of this target after which its next address is tried, and then the next target, even if the callee has rung: codes such as 404, or the classes 4xx, 5xx and 6xx. 4xx leaves out 401, 407, 422 and 423. An address that cannot be reached is always passed over. Default: 408 and 503 for the next address, and 408 and 5xx before ringing for the next target.',
    optional: true,
  },
  timeouts,
  dialing: {
    ...dialing,
    doc: 'Takes the place of the `dialing` of a listener, for requests from this target and for the `format` of requests to it.',
  },
  redirects: {
    schema: object({
      to: {
        schema: list(withoutRule(targetName), { minItems: 1, maxItems: MAX_ENTRIES }),
        doc: 'Names of the targets, which may include this one. A Contact must name an address of one of them, or its host name as the config has it.',
      },
      copyHeaders: {
        schema: headerNames,
        doc: 'Names of headers that the request gets from the URI in the Contact, or else from the redirect.',
        optional: true,
      },
    }),
    doc: 'Makes the pod follow a 300, 301 or 302 of this target to an out-of-dialog request. The credentials, TLS settings, `rewrite` and limits of the target that is then called apply. Without it, or if no Contact names such a target, the sender gets the redirect.',
    optional: true,
  },
  register,
  requestHost: {
    schema: choice('Auto', 'Own', 'Dialled'),
    doc: 'The host in the Request-URI of requests to the target, before `rewrite`. An address of the cluster always gives way to the host in the address of the target. Auto: so does a name of the cluster, except for a registrar; a transfer to a tel URI gets that host, too. Own: every Request-URI has that host, and so has To in a call, as most carriers require. Dialled: names, tel URIs and Refer-To stay. Default: Auto.',
    optional: true,
  },
  rewrite,
  ...targetLimits,
} as const;

/** The sentence for the manual that says which digest challenges the credentials of a target can answer. */
export const digestVariantsDoc =
  'Supported are MD5, SHA-256 and SHA-512-256, each also with `-sess`; `qop` with `auth`, `auth-int` or none; `userhash`; and names and passwords in UTF-8 (RFC 7616, RFC 8760).';

/** The realm of credentials. */
export const realm = {
  schema: line,
  doc: 'Realm that the credentials are for. Challenges for another realm are not answered. Set it if the target passes on challenges of others, such as its customers. Default: any realm.',
  optional: true,
} as const;

/** Credentials of a target, as a pod gets them. */
export const targetCredentials = {
  schema: object({
    directory: {
      schema: line,
      doc: 'Directory with the files `username` and `password`, as a mounted Secret has them. Changes need no restart.',
    },
    realm,
  }),
  doc: `Digest credentials, with which the pod answers 401 and 407 of the target: to new calls, to other out-of-dialog requests except REGISTER, to in-dialog requests, and to its own requests. The callers do not see these responses. ${digestVariantsDoc}`,
  optional: true,
} as const;

/** How an endpoint sends media. */
export type EndpointMedia = ValueOf<(typeof endpoints)['schema']>['media'];
/** The program that a media relay runs. */
export type RelayEngineName = ValueOf<typeof relayEngine>;
/** How an endpoint is reached. */
export type Reach = ValueOf<(typeof endpoints)['schema']>['reach'];
/** How the addresses of a target are probed. */
export type TargetProbe = ValueOf<(typeof targetFields)['probe']['schema']>;
/** Which address of a target is tried first. */
export type TargetBalance = ValueOf<(typeof targetFields)['balance']['schema']>;
