import { CDR_LIMITS } from './cdr-limits.ts';
import { FILE_LIMITS } from './file-limits.ts';
import { MESH_LIMITS } from './mesh-limits.ts';
import { REPLACEMENT_LIMITS } from './replacement-limits.ts';
import { SERVICE_LIMITS } from './service-limits.ts';
import { TRACE_LIMITS } from './trace-limits.ts';

/** A limit that no setting changes. The reference takes its value from the source. */
export interface FixedLimit {
  what: string;
  /** The file below `src`, and the name of the constant in it. */
  constant: readonly [file: string, name: string];
  unit?: 'bytes';
  /** What happens beyond the limit. */
  beyond: string;
}

/** The fixed limits of docs/reference/limits.md, by the heading of their table. */
export const FIXED_LIMITS: Readonly<Record<string, readonly FixedLimit[]>> = {
  'SIP messages': [
    {
      what: 'a message',
      constant: ['sip/message.ts', 'MAX_MESSAGE_LENGTH'],
      unit: 'bytes',
      beyond: 'The message is refused.',
    },
    {
      what: 'a request outside a dialog, such as the first INVITE, unless `limits.messageBytes` is set',
      constant: ['proxy/b2bua/dispatch/locate-request.ts', 'DEFAULT_MESSAGE_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 513.',
    },
    {
      what: 'multipart bodies around a session description',
      constant: ['sip/description-body.ts', 'MAX_NESTING'],
      beyond: 'The description is not found, and passes unchanged.',
    },
    {
      what: 'start line and headers together, over TCP or TLS',
      constant: ['sip/stream-framing.ts', 'MAX_HEAD_BYTES'],
      unit: 'bytes',
      beyond: 'The connection is closed.',
    },
    {
      what: 'the start line, or one header field',
      constant: ['sip/header-table.ts', 'MAX_LINE_LENGTH'],
      unit: 'bytes',
      beyond: 'The message is refused.',
    },
    {
      what: 'header fields of a message',
      constant: ['sip/header-table.ts', 'MAX_HEADER_LINES'],
      beyond: 'The message is refused.',
    },
    {
      what: 'the Request-URI outside a dialog',
      constant: ['proxy/b2bua/dispatch/locate-request.ts', 'MAX_URI_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 414.',
    },
    {
      what: 'values of a header that a route compares',
      constant: ['proxy/routing/routes/matching/routed-request.ts', 'MAX_VALUES'],
      beyond: 'The request gets 400.',
    },
    {
      what: 'these values together',
      constant: ['proxy/routing/routes/matching/routed-request.ts', 'MAX_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 400.',
    },
    {
      what: 'the headers of a WebSocket handshake',
      constant: ['proxy/transport/web-socket-upgrades.ts', 'MAX_HEADER_BYTES'],
      unit: 'bytes',
      beyond: 'The connection is closed.',
    },
    {
      what: 'a PROXY header of version 2, with its TLVs',
      constant: ['proxy/transport/proxy-header.ts', 'MAX_BINARY_BYTES'],
      unit: 'bytes',
      beyond: 'The connection is closed.',
    },
    {
      what: 'connections of a listener that wait for their PROXY header',
      constant: ['proxy/transport/load-balancers.ts', 'MAX_WAITING'],
      beyond: 'The oldest is closed.',
    },
    {
      what: 'certificates in the chain of a client that needs `otherPurposes`, with the root',
      constant: ['proxy/transport/client-purposes.ts', 'MAX_CHAIN'],
      beyond: 'The connection is closed.',
    },
    {
      what: 'challenges whose server a pod remembers',
      constant: ['proxy/routing/targets/challenges.ts', 'MAX_CHALLENGES'],
      beyond: 'The oldest is forgotten.',
    },
  ],
  'Config files and manifests': FILE_LIMITS,
  'Number tables': [
    {
      what: 'numbers and prefixes of a table',
      constant: ['numbers/table-rows.ts', 'MAX_NUMBERS'],
      beyond: 'The table is refused.',
    },
    {
      what: 'prefixes in one cell',
      constant: ['numbers/prefix-cell.ts', 'MAX_LISTED'],
      beyond: 'The table is refused.',
    },
    {
      what: 'different lists of callers in a table',
      constant: ['numbers/collected-terms.ts', 'MAX_CALLER_LISTS'],
      beyond: 'The table is refused.',
    },
    {
      what: 'those lists together',
      constant: ['numbers/collected-terms.ts', 'MAX_CALLER_BYTES'],
      unit: 'bytes',
      beyond: 'The table is refused.',
    },
    {
      what: 'targets that a table names',
      constant: ['numbers/table-rows.ts', 'MAX_TARGETS'],
      beyond: 'The table is refused.',
    },
    {
      what: 'characters of a number, without separators',
      constant: ['numbers/number-cell.ts', 'MAX_PATTERN_LENGTH'],
      beyond: 'The table is refused.',
    },
    {
      what: 'the file of a table',
      constant: ['numbers/table-files.ts', 'MAX_FILE_BYTES'],
      unit: 'bytes',
      beyond: 'The table is refused.',
    },
    {
      what: 'a row of that file',
      constant: ['numbers/csv-file.ts', 'MAX_ROW_BYTES'],
      unit: 'bytes',
      beyond: 'The table is refused.',
    },
    {
      what: 'lines of that file, blank ones too',
      constant: ['numbers/csv-file.ts', 'MAX_LINES'],
      beyond: 'The table is refused.',
    },
    {
      what: 'characters of a cell with a number',
      constant: ['numbers/number-cell.ts', 'MAX_CELL_LENGTH'],
      beyond: 'The table is refused.',
    },
    {
      what: 'problems of a table',
      constant: ['numbers/table-problems.ts', 'MAX_COUNTED'],
      beyond: 'The rest is not read.',
    },
    {
      what: 'free memory that reading needs besides the file: nine times its size, up to',
      constant: ['numbers/read-table.ts', 'MAX_ROWS_BYTES'],
      unit: 'bytes',
      beyond: 'With less, the previous table stays in force, and the pod or operator tries again every 10 s.',
    },
    {
      what: 'ConfigMaps of a table, each of which Kubernetes limits to 1 MiB',
      constant: ['schema/routing/number-settings.ts', 'MAX_CONFIG_MAPS'],
      beyond: 'The spec is refused.',
    },
  ],
  'Calls and phones': [
    {
      what: 'streams of a call through RTPProxy',
      constant: ['proxy/media/engines/rtpproxy.ts', 'MAX_STREAMS'],
      beyond: 'Further streams are refused with port 0.',
    },
    {
      what: 'weight of an address of a target',
      constant: ['schema/routing/target-address.ts', 'MAX_WEIGHT'],
      beyond: 'The config is refused.',
    },
    {
      what: 'calls for which a pod chooses servers under one [lock](server-rules.md#how-exact-the-counts-are)',
      constant: ['proxy/b2bua/server-load/balance-turns.ts', 'MAX_CALLS'],
      beyond: 'The others wait until it has the lock again.',
    },
    {
      what: 'keys of unanswered or moved calls whose server a pod remembers',
      constant: ['proxy/routing/balancer/key-places.ts', 'MAX_REMEMBERED'],
      beyond: 'The oldest is forgotten.',
    },
    {
      what: 'early dialogs of a call',
      constant: ['dialog/record/early-dialogs.ts', 'MAX_EARLY_DIALOGS'],
      beyond: 'Provisional responses that would open another one are dropped.',
    },
    {
      what: 'unanswered re-INVITEs and UPDATEs of a call',
      constant: ['dialog/record/open-request.ts', 'MAX_OPEN'],
      beyond: 'Further ones are rejected.',
    },
    {
      what: 'REFERs of a call whose NOTIFYs are awaited',
      constant: ['dialog/messages/forward-request.ts', 'MAX_REFERS'],
      beyond: 'The oldest is forgotten.',
    },
    {
      what: 'realms that a pod answers in one request',
      constant: ['proxy/routing/targets/credentials.ts', 'MAX_REALMS'],
      beyond: 'The others get no credentials.',
    },
    {
      what: 'the Service-Route of a target',
      constant: ['proxy/routing/trunk-registration/target-registration.ts', 'MAX_SERVICE_ROUTE_BYTES'],
      unit: 'bytes',
      beyond: 'It is ignored.',
    },
    {
      what: 'challenges that a pod answers for a new call',
      constant: ['proxy/routing/targets/log-in.ts', 'MAX_CHALLENGES'],
      beyond: 'The credentials count as refused.',
    },
    {
      what: 'phones of one address of record',
      constant: ['proxy/routing/location/registration-room.ts', 'MAX_PHONES'],
      beyond:
        'The oldest one that the registrar no longer lists makes room. Without one, the REGISTER gets 503.',
    },
    {
      what: 'phones of all addresses of record that differ only in case',
      constant: ['proxy/routing/location/registration-room.ts', 'MAX_SIMILAR_PHONES'],
      beyond: 'The REGISTER gets 503.',
    },
    {
      what: 'Contact, Call-ID and address of record of a REGISTER together',
      constant: ['proxy/b2bua/dispatch/locate-phone.ts', 'MAX_NAMES'],
      unit: 'bytes',
      beyond: 'The REGISTER gets 400.',
    },
    {
      what: 'Contacts of a REGISTER',
      constant: ['proxy/b2bua/dispatch/locate-phone.ts', 'MAX_CONTACTS'],
      beyond: 'The REGISTER gets 400.',
    },
    {
      what: 'phones per second that get a keep-alive, of those whose bindings one pod owns',
      constant: ['proxy/routing/location/paced-queue.ts', 'MAX_PER_SECOND'],
      beyond: 'The others wait for their turn.',
    },
    {
      what: 'STUN keep-alives per second of one source',
      constant: ['proxy/b2bua/dispatch/stun-keep-alives.ts', 'MAX_PER_SECOND'],
      beyond: 'The others get no answer.',
    },
    {
      what: "a registrar's response that a pod keeps to answer refreshes",
      constant: ['proxy/b2bua/requests/register-translation.ts', 'MAX_RESPONSE'],
      unit: 'bytes',
      beyond: 'The registrar gets each refresh.',
    },
    {
      what: 'all requests that a pod holds during a takeover; less if it is [short of memory](../operate/monitoring.md#memory)',
      constant: ['proxy/b2bua/dispatch/pending-request.ts', 'MAX_PENDING_BYTES'],
      unit: 'bytes',
      beyond: 'Further requests are not held.',
    },
    {
      what: 'CDRs per second for calls that a pod refuses itself',
      constant: ['proxy/cdr/refused-calls.ts', 'MAX_PER_SECOND'],
      beyond: 'The others are only counted.',
    },
    {
      what: 'a text from an endpoint in a CDR',
      constant: ['proxy/cdr/cdr-text.ts', 'MAX_TEXT'],
      unit: 'bytes',
      beyond: 'The text is cut off.',
    },
    {
      what: 'requests that a pod claims from the others at one time',
      constant: ['proxy/calls/ringing/request-claims.ts', 'MAX_CLAIMS'],
      beyond: 'The pod goes on without asking.',
    },
  ],
  'Sources and names': [
    {
      what: 'host names of one kind, such as those of targets, that are being looked up',
      constant: ['proxy/transport/dns/watched-names.ts', 'MAX_QUERIES'],
      beyond: 'The other names wait for their turn, unless a message is to be sent there.',
    },
    {
      what: 'peers that a pod remembers as having no TCP for large requests',
      constant: ['proxy/transactions/tcp-probes.ts', 'MAX_PEERS'],
      beyond: 'The oldest is forgotten, and TCP is tried there again.',
    },
    {
      what: 'prefixes of one list that are copied with each call',
      constant: ['dialog/rewriting/address-rewrite.ts', 'MAX_SHORT_PREFIXES'],
      beyond:
        'After a takeover, the list of the current config applies, or none if the `match` of the route has changed.',
    },
    {
      what: 'sources whose rate of requests a pod tracks; some 20,000 with a memory limit of 512 MiB',
      constant: ['proxy/base/source-table.ts', 'MAX_SOURCES'],
      beyond: 'The oldest are forgotten.',
    },
    {
      what: 'NAPTR records of a domain',
      constant: ['proxy/transport/dns/domain-servers.ts', 'MAX_SERVICES'],
      beyond: 'The others are ignored.',
    },
    {
      what: 'servers in the SRV records of a name that get requests',
      constant: ['proxy/transport/dns/domain-servers.ts', 'MAX_TRIED_SERVERS'],
      beyond: 'Those of the lowest priority get none.',
    },
    {
      what: 'addresses of each such server that get requests',
      constant: ['proxy/transport/dns/domain-servers.ts', 'MAX_TRIED_ADDRESSES'],
      beyond: 'The others get none.',
    },
    {
      what: "servers in the SRV records of a target, and IPv4 or IPv6 addresses of each, that count as the target's sources",
      constant: ['proxy/transport/dns/watched-name.ts', 'MAX_KNOWN'],
      beyond: 'The others are ignored.',
    },
    {
      what: 'media relays behind one host name',
      constant: ['proxy/media/relay-names.ts', 'MAX_OF_NAME'],
      beyond: 'The others get no calls.',
    },
  ],
  'The mesh': MESH_LIMITS,
  'Files, HTTP and the operator': [
    {
      what: 'cordons and moves that pods [without an operator](../operate/linux.md#cordons-and-moves) remember',
      constant: ['proxy/failover/handover/orders.ts', 'MAX_ORDERS'],
      beyond: 'The oldest are forgotten, first those that were withdrawn.',
    },
    {
      what: '[drain requests](../configure/servers.md#waiting-for-the-last-call) at a pod that drain a server, and as many that only wait',
      constant: ['proxy/failover/server-drain/drain-waits.ts', 'MAX_DRAIN_WAITS'],
      beyond: 'The request gets 503.',
    },
    {
      what: 'the body of a request to `/hangup` or `/restart`',
      constant: ['proxy/admin/admin-server.ts', 'MAX_KEYS_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 413.',
    },
    {
      what: 'the body of any other request to the HTTP server of a pod',
      constant: ['proxy/admin/admin-server.ts', 'MAX_BODY_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 413.',
    },
    {
      what: 'a HEP packet',
      constant: ['proxy/admin/trace/hep/hep-encoder.ts', 'MAX_PACKET_BYTES'],
      unit: 'bytes',
      beyond: 'The end of its message is cut off.',
    },
    {
      what: 'a message in a pcap file',
      constant: ['cli/trace/pcap.ts', 'MAX_PAYLOAD_BYTES'],
      unit: 'bytes',
      beyond: 'Its end is cut off.',
    },
    {
      what: 'pipelined HTTP requests on a connection',
      constant: ['runtime/open-http-server.ts', 'MAX_PIPELINED'],
      beyond: 'The connection is closed.',
    },
    {
      what: '`limit` of `/debug/dialogs`, `/debug/cdrs` and `/debug/registrations`',
      constant: ['proxy/base/list-query.ts', 'MAX_LIMIT'],
      beyond: 'The request is refused.',
    },
    {
      what: 'the state that the operator sends to a pod',
      constant: ['proxy/admin/control/control-server.ts', 'MAX_BODY_BYTES'],
      unit: 'bytes',
      beyond: 'The request gets 413.',
    },
    {
      what: 'characters of the spec of a SipCluster, as JSON',
      constant: ['schema/resources/sip-cluster.ts', 'MAX_SPEC_LENGTH'],
      beyond: 'The spec is rejected.',
    },
    {
      what: 'characters of routes, targets and sources in the ConfigMap of the pods, once more for each pod in `advertise.map`',
      constant: ['reconcile/config/config-map.ts', 'MAX_LISTS_LENGTH'],
      beyond: 'Pods get them only from the operator, and from their saved state after a restart.',
    },
    {
      what: 'characters of the name of a SipCluster',
      constant: ['schema/resources/sip-cluster.ts', 'MAX_CLUSTER_NAME_LENGTH'],
      beyond: 'The SipCluster is rejected.',
    },
  ],
  'Hooks and redirect servers': SERVICE_LIMITS,
  'Replacing servers': REPLACEMENT_LIMITS,
  CDRs: CDR_LIMITS,
  Traces: TRACE_LIMITS,
};
