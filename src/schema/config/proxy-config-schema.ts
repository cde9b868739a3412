// The schema of the config file of one proxy. The settings that a SipCluster has too are defined in other files.

import { MAX_RESETS } from '../../common/epoch.ts';
import { HOUR_MS, MINUTE_MS } from '../../common/time-units.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { parseAdvertised } from '../base/address.ts';
import { duration } from '../base/duration-schema.ts';
import { cdr } from './cdr-settings.ts';
import { failoverFields, replicationFields } from './failover-settings.ts';
import { BINDS_SOCKET, KNOWN_TO_ENDPOINTS, TIMES_LEASES } from '../base/restart-reasons.ts';
import { route } from '../routing/route-settings.ts';
import { Invalid, list, object, oneOrList, record, value } from '../base/schema.ts';
import type { Schema, ValueOf } from '../base/schema.ts';
import {
  anyLine,
  choice,
  flag,
  hostPort,
  integer,
  ipAddress,
  line,
  name,
  port,
  secret,
  text,
} from '../base/schema-value.ts';
import {
  liveListenerFields,
  sharedSettings,
  targetCredentials,
  targetFields,
  transports,
} from './shared-settings.ts';
import { withoutScheme } from '../base/sip-address.ts';
import { siteFields, siteName } from './site-settings.ts';
import { longTargetAddress, targetAddressDoc } from '../routing/target-address.ts';
import { targetTls } from './tls-settings.ts';

const MAX_SHARDS = 1024;
const MAX_PORT_OFFSET = 60_000;

const IDENTITY = 'It is part of the identity of the pod in the mesh.';
const AGREED = 'The pods of a cluster must agree on it when they elect owners.';

const role = {
  schema: choice('proxy', 'witness'),
  doc: 'A witness votes and carries no calls.',
  restart: IDENTITY,
  default: 'proxy',
} as const;

/** A shared key of the mesh, or of tokens. */
export const meshKey = object({
  id: { schema: name, doc: 'Id of the key.' },
  secret: { schema: secret, doc: 'The shared secret.' },
});

const keyFile = {
  schema: line,
  doc: 'File with one key per line, "id secret", instead of `keys`. Changes need no restart.',
  optional: true,
} as const;

const keys = {
  schema: list(meshKey, { minItems: 1, keys: ['id'] }),
  optional: true,
} as const;

/** A number, or the text of one: what replaces $(PORT_OFFSET) is a string. */
const portOffset: Schema<number> = value(
  {
    oneOf: [
      { type: 'integer', minimum: 0, maximum: MAX_PORT_OFFSET },
      { type: 'string', pattern: '^(\\d{1,5}|\\$\\(PORT_OFFSET\\))$' },
    ],
  },
  (given) => {
    const offset = typeof given === 'string' && /^\d{1,5}$/.test(given) ? Number(given) : given;
    if (typeof offset === 'number' && Number.isInteger(offset) && offset >= 0 && offset <= MAX_PORT_OFFSET)
      return offset;
    return new Invalid('CONFIG_VALUE', `must be a whole number from 0 to ${MAX_PORT_OFFSET}`);
  },
);

const shards = oneOrList(integer(1, MAX_SHARDS), list(name));

const advertisedAddress: Schema<string> = text({
  expected: 'host or host:port',
  parse: (given) => {
    const address = withoutScheme(given) ?? '';
    return parseAdvertised(address) && address;
  },
});

const listener = object({
  name: {
    schema: name,
    doc: 'Name of the listener. Calls that move keep the name of their listener.',
    restart: BINDS_SOCKET,
  },
  formerNames: {
    schema: list(name),
    doc: 'Names that the listener had before. Calls that know it by one of them continue here.',
    optional: true,
  },
  bind: { schema: ipAddress, doc: 'Address to bind, IPv4 or IPv6.', restart: BINDS_SOCKET },
  port: { schema: port, doc: 'Port to bind.', restart: BINDS_SOCKET, default: SIP_PORT },
  transports,
  ...liveListenerFields,
  advertise: {
    schema: object({
      address: {
        schema: advertisedAddress,
        doc: 'Advertised address, optionally with a port that replaces `port`. Default: the bound address.',
        optional: true,
      },
      port: { schema: port, doc: 'Advertised port. Default: the bound port.', optional: true },
      fromOperator: {
        schema: flag,
        doc: 'The operator sends the address. Until it arrives the listener is closed and the pod is not ready.',
        optional: true,
      },
    }),
    doc: 'Address in Contact and Via, if it differs from the bound address.',
    restart: KNOWN_TO_ENDPOINTS,
    optional: true,
  },
});

const target = object({
  ...targetFields,
  addresses: {
    schema: list(longTargetAddress),
    doc: `${targetAddressDoc} A target has either addresses or an account.`,
    default: [],
  },
  credentials: targetCredentials,
  tls: targetTls,
});

/** The section `http`. */
export const httpSchema = object({
  bind: { schema: hostPort, doc: 'host:port to bind.', restart: BINDS_SOCKET, default: '127.0.0.1:9090' },
  token: {
    schema: secret,
    doc: 'Token for /debug, /log and /orders. Clients add ?token=TOKEN to their requests, also on the machine of the pod. A pod without any token gives access only to root and its own user on its machine.',
    optional: true,
  },
  adminToken: {
    schema: secret,
    doc: 'A second token, which also allows `rehome hangup` and `rehome restart`, and shows tokens, tags and branches in traces. Without it, the clients on the machine of the pod have these rights, if they give `http.token` or that is not set.',
    optional: true,
  },
});

/** The schema of a config file. */
export const proxySchema = object({
  cluster: { schema: name, doc: 'Name of the cluster.', restart: IDENTITY },
  pod: { schema: name, doc: 'Name of this pod, as in the roster.', restart: IDENTITY },
  podUid: {
    schema: name,
    doc: 'Uid of this pod. The mesh then knows the pod as NAME.UID, with the first 8 characters of the uid.',
    restart: IDENTITY,
    optional: true,
  },
  node: {
    schema: anyLine,
    doc: 'Node that the pod runs on, if the roster does not say it.',
    restart: IDENTITY,
    default: '',
  },
  zone: {
    schema: anyLine,
    doc: 'Zone of the node, if the roster does not say it.',
    restart: IDENTITY,
    default: '',
  },
  site: {
    schema: siteName,
    doc: 'Site of the pod. Default: the site of its entry in the roster.',
    restart: IDENTITY,
    optional: true,
  },
  managed: {
    schema: flag,
    doc: 'An operator sends roster, shards, routes, targets and pacing. The roster may be empty.',
    restart: IDENTITY,
    default: false,
  },
  role,
  dataDir: {
    schema: line,
    doc: 'Directory of the voter file and the saved calls. It must survive a restart.',
    restart: 'The votes of the pod are in this directory.',
  },
  roster: {
    schema: object({
      number: {
        schema: integer(0, 2 ** 31),
        doc: 'Increase it with every change of the members.',
        default: 1,
      },
      resets: {
        schema: integer(0, MAX_RESETS),
        doc: 'Increase it, together with the number, when a quorum of the former voters is lost for good.',
        default: 0,
      },
      members: {
        schema: list(
          object({
            pod: { schema: name, doc: 'Name of the pod.' },
            role,
            mesh: { schema: hostPort, doc: 'host:port of its mesh, TCP and UDP.' },
            site: {
              schema: siteName,
              doc: 'Its site (docs/configure/sites.md). Either every member has a site, or no member has.',
              optional: true,
            },
            zone: {
              schema: anyLine,
              doc: 'Its zone. Standbys are chosen in other zones than the owner.',
              optional: true,
            },
            node: {
              schema: anyLine,
              doc: 'Its machine. Standbys are chosen on other machines than the owner.',
              optional: true,
            },
          }),
          { keys: ['pod'] },
        ),
        doc: 'The voters; an odd number.',
      },
    }),
    doc: 'The voters of the cluster; the same in all config files.',
    restart: AGREED,
  },
  shards: { schema: shards, doc: 'Number of shards, or their names.', restart: AGREED, default: 12 },
  shardGroups: {
    schema: record(name),
    doc: 'Group of a shard. Only routes with this shardGroup put calls on it.',
    default: {},
  },
  placement: {
    schema: record(name),
    doc: 'The pod that owns a shard at first, and to which a rebalance returns it, by name of the shard. The other shards are spread evenly.',
    restart: AGREED,
    default: {},
  },
  rebalance: {
    schema: object({
      enabled: {
        schema: flag,
        doc: 'Whether a pod that has started or was uncordoned gets its share of the shards, with their calls.',
        default: true,
      },
      maxShardsInFlight: {
        schema: integer(1, MAX_SHARDS),
        doc: 'Maximum number of shards in the cluster that move at the same time to balance the load.',
        default: 1,
      },
    }),
    doc: 'How pods without an operator even out their shards; the same in all config files.',
    default: {},
  },
  mesh: {
    schema: object({
      bind: {
        schema: hostPort,
        doc: 'IP address and port to bind. Default: the address in the roster. If that has a host name, this setting is required.',
        restart: BINDS_SOCKET,
        optional: true,
      },
      keys: { ...keys, doc: 'Keys of the mesh. The first key is used for connecting, all are accepted.' },
      keyFile,
      isolationAfterMs: {
        schema: duration(50, MINUTE_MS),
        doc: 'Length of a lease: an owner that hears no quorum for this long stops acting. At most 0.8 x failover.suspectAfter, which is also the default.',
        restart: TIMES_LEASES,
        optional: true,
      },
    }),
    doc: 'The connections between the pods.',
  },
  tokens: {
    schema: object({
      keys: { ...keys, doc: 'Keys of tokens. The first key is used for new tokens, all are accepted.' },
      keyFile,
    }),
    doc: 'Keys of the tokens in Contact headers. Default: the keys of the mesh.',
    default: {},
  },
  listeners: {
    schema: list(listener, { keys: ['name'] }),
    doc: 'Addresses that receive SIP.',
    default: [],
  },
  portOffset: {
    schema: portOffset,
    doc: 'Added to the ports of all listeners and of mesh.bind, control.bind and http.bind, but not to advertise.port.',
    restart: BINDS_SOCKET,
    default: 0,
  },
  routes: {
    schema: list(route),
    doc: 'Where new requests are sent. The first match wins.',
    default: [],
  },
  targets: {
    schema: list(target, { keys: ['name'] }),
    doc: 'Groups of addresses that new calls are sent to.',
    default: [],
  },
  replication: { schema: object(replicationFields), doc: 'Replicas of dialogs on other pods.', default: {} },
  drain: {
    schema: object({
      deletionWaitMs: {
        schema: duration(0, HOUR_MS),
        doc: 'How long a pod that is shutting down keeps calls that no other pod can take. After that it ends them with BYE.',
        default: '30s',
      },
      relayWaitMs: {
        schema: duration(0, MINUTE_MS),
        doc: 'How long a drained pod forwards the messages that endpoints still send to it. Endpoints retransmit a request for 32 s (64*T1). With less, rollouts take less time, and a late message may get lost. The pod stays longer while other pods still re-home its calls, until about a minute after the handover.',
        default: '32s',
      },
      forwardForMs: {
        schema: duration(0, HOUR_MS),
        doc: 'How long a pod that is shutting down stays at least, and passes new calls on to other pods. If callers find the pods by DNS, let it cover the TTL. Default: 0s.',
        optional: true,
      },
    }),
    doc: 'What a pod does when it shuts down.',
    default: {},
  },
  failover: {
    schema: object(failoverFields),
    doc: 'When the calls of a dead pod are taken over.',
    default: {},
  },
  sites: {
    schema: object(siteFields),
    doc: 'How calls move between the sites of the members.',
    optional: true,
  },
  http: {
    schema: httpSchema,
    doc: 'HTTP server for health, metrics and debug pages.',
    default: {},
  },
  control: {
    schema: object({
      bind: {
        schema: hostPort,
        doc: 'host:port to bind; TLS with the keys of the mesh.',
        restart: BINDS_SOCKET,
      },
      keyFile: {
        schema: line,
        doc: 'File with the public keys of the operator, one "id key" per line (Ed25519, base64url). Its changes take effect without a restart. Without it, no operator can control the pod.',
        optional: true,
      },
    }),
    doc: 'The control API, which the operator uses. Without this section there is none.',
    optional: true,
  },
  ...sharedSettings,
  cdr,
});

/** A config file with its defaults, except for those that depend on other settings. */
export type ProxyDocument = ValueOf<typeof proxySchema>;
/** A listener of a config file. */
export type ListenerDocument = ValueOf<typeof listener>;
/** A shared secret and its id. */
export type MeshKey = ValueOf<typeof meshKey>;
/** A voter of the cluster. */
export type MemberConfig = ProxyDocument['roster']['members'][number];
/** A named list of addresses. */
export type TargetConfig = ValueOf<typeof target>;
