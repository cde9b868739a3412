import { isPlainObject } from '../../common/plain-object.ts';

// Pods of release 0.2 do not report what they understand. They ignore other fields of routes and targets, and refuse a state with other values.

const under = (path: string, names: readonly string[]): string[] => [
  path,
  ...names.map((name) => `${path}.${name}`),
];
const words = (path: string, all: readonly string[]): string[] => all.map((word) => `${path}=${word}`);

const TRANSPORTS = ['UDP', 'TCP', 'TLS', 'WS', 'WSS'];
const METHODS = ['INVITE', 'MESSAGE', 'OPTIONS', 'PUBLISH', 'REFER', 'REGISTER', 'SUBSCRIBE'];

const OF_BOTH = [
  'maxCalls',
  'callsPerSecond',
  ...under('rewrite', [
    ...['requestUri', 'from', 'to', 'assertedIdentity', 'diversion'].flatMap((address) =>
      under(address, [...under('prefixes[]', ['strip', 'add']), 'user', 'domain']),
    ),
    'removeHeaders[]',
    ...under('setHeaders[]', ['name', 'value']),
  ]),
];

/** What pods of 0.2 understand of routes and targets, with the names of schema/base/field-names.ts. */
export const UNREPORTED_FIELDS: readonly string[] = [
  ...under('routes[]', [
    'from',
    ...under('match', [...words('methods[]', METHODS), 'requestUri', 'source[]']),
    'to',
    'overflow[]',
    'via',
    'media',
    'shardGroup',
    ...OF_BOTH,
  ]),
  ...under('targets[]', [
    'name',
    ...under('mediaRelays', ['flags[]', ...words('whenUnavailable', ['Reject', 'Bypass'])]),
    ...words('balance', ['Ordered', 'CallId']),
    ...under('probe', ['intervalSeconds', 'timeoutSeconds', 'failureThreshold', 'successThreshold']),
    ...under('register', ['address', 'via', 'expiresSeconds']),
    ...under('addresses[]', [
      'address',
      'port',
      'external',
      ...words('transport', TRANSPORTS),
      ...words('byDns[]', TRANSPORTS),
    ]),
    ...under('credentials', ['directory', 'realm']),
    ...under('tls', ['serverName', 'caDirectory', 'directory']),
    ...OF_BOTH,
  ]),
];

const MAX_ROUTES = 1024;
const MAX_ENTRIES = 64;
const LONG_LISTS = ['routes', 'targets', 'targets[].addresses'];
const NETWORK_LISTS = ['routes[].match.source[]', 'settings.listeners[].sources[]'];
const NETWORK = /^(any|[0-9.]+|[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*)(\/[0-9]+)?$/;

/** The values of a written state that pods of 0.2 refuse in fields that they know. */
export function refusedValues(written: unknown, path: string): string[] {
  if (typeof written === 'string')
    return NETWORK_LISTS.includes(path) && !NETWORK.test(written) ? [`host names in ${path}`] : [];
  if (isPlainObject(written))
    return Object.entries(written).flatMap(([key, value]) => refusedValues(value, `${path}.${key}`));
  if (!Array.isArray(written)) return [];
  const most = LONG_LISTS.includes(path) ? MAX_ROUTES : MAX_ENTRIES;
  if (written.length > most) return [`more than ${most} entries in ${path}`];
  return [...new Set(written.flatMap((entry: unknown) => refusedValues(entry, `${path}[]`)))];
}
