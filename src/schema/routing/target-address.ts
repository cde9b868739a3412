import { formatHostPort } from '../../common/host-port.ts';
import { defaultPort, isWebSocket, TRANSPORTS, type Transport } from '../../common/transport.ts';
import { ipFamily, parsePeer, PEER } from '../base/address.ts';
import { Invalid, type Schema } from '../base/schema.ts';
import { text } from '../base/schema-value.ts';
import { AFTER_ADDRESS, BEFORE_ADDRESS, parseSipAddress } from '../base/sip-address.ts';
import { siteName } from '../config/site-settings.ts';

/** One address of a target. */
export interface TargetAddress {
  address: string;
  port: number;
  transport: Transport;
  /** Set for a name without a port: DNS says where its servers are, for one of these transports (RFC 3263 §4). */
  byDns?: readonly Transport[];
  /** External address of the node of a media relay. */
  external?: string;
  /** Its share of the calls, relative to the other addresses; 1 by default. */
  weight?: number;
  /** The site that it belongs to. */
  site?: string;
}

/** The transports that DNS chooses from if a name comes without one. */
const ANY_TRANSPORT: readonly Transport[] = ['UDP', 'TCP', 'TLS'];

const TRANSPORT_NAMES = TRANSPORTS.map((transport) => transport.toLowerCase());

/**
 * The longest address in a SipCluster: short enough for the cost of the rule by which the API server explains a
 * malformed address.
 */
const MAX_ADDRESS_LENGTH = 120;
/** Room for the longest name in DNS, with a port and parameters. */
const MAX_LONG_ADDRESS_LENGTH = 400;

const MAX_WEIGHT = 1_000;

const WEIGHT = /; *weight *(?:=([^;>]*)|(?=[;>]|$))/gi;
const SITE = /; *site *(?:=([^;>]*)|(?=[;>]|$))/gi;

/** An address of a target, as `host:port;transport=tcp` or as a SIP URI. */
export const targetAddress: Schema<TargetAddress> = addressOfLength(MAX_ADDRESS_LENGTH);

/** An address of a target in a config file, where it may be longer than in a SipCluster. */
export const longTargetAddress: Schema<TargetAddress> = addressOfLength(MAX_LONG_ADDRESS_LENGTH);

function addressOfLength(maxLength: number): Schema<TargetAddress> {
  return text({
    expected: `host:port such as 192.0.2.1:5060 or a SIP URI without a user, optionally with ;transport= and one of ${TRANSPORT_NAMES.join(', ')}`,
    parse: parseTarget,
    write: (address) =>
      withSite(formatTarget(address), address.site) +
      (address.weight === undefined ? '' : `;weight=${address.weight}`),
    json: {
      // A longer pattern would exceed the cost limit of the API server.
      pattern: `${BEFORE_ADDRESS}${PEER}${AFTER_ADDRESS}`,
      maxLength,
    },
  });
}

/** The description of a target's `addresses` for the manual. */
export const targetAddressDoc =
  'host:port or a SIP URI, optionally with ;transport=tcp; sips: means TLS. They are tried in order, unless `balance` says otherwise. For that, an address can have ;weight= with 0 to 1000 (default 1); an address with 0 is tried last. With ;site= it belongs to that site, whose pods prefer it. The servers of a name without a port are found by its NAPTR and SRV records (RFC 3263). If a name has several addresses, each call begins with one of them, and goes on to the others.';

/** An address of a target as it is written in a config, without its site and weight. */
export function formatTarget({ address, byDns, port, transport }: TargetAddress): string {
  const isImplied = byDns === undefined ? transport === 'UDP' : byDns.length > 1;
  const where = byDns === undefined ? formatHostPort(address, port) : address;
  return isImplied ? where : `${where};transport=${transport.toLowerCase()}`;
}

/** An address with its site, as users write it. */
export function withSite(address: string, site = ''): string {
  return site === '' ? address : `${address};site=${site}`;
}

function parseTarget(given: string): TargetAddress | Invalid | undefined {
  const address = parseWeighted(given.replace(SITE, ';'));
  const [site, ...others] = valuesOf(SITE, given);
  if (address === undefined || address instanceof Invalid || site === undefined) return address;
  if (others.length > 0)
    return new Invalid('CONFIG_VALUE', 'has two sites: list the address once for each of them');
  if (siteName.sanitise(site) !== undefined) return { ...address, site };
  const message = `has the site ${JSON.stringify(site)}, but it must be a short name in lower case, such as fra`;
  return new Invalid('CONFIG_VALUE', message);
}

function valuesOf(parameter: RegExp, given: string): string[] {
  return [...given.matchAll(parameter)].map(([, value = '']) => value.trim());
}

function parseWeighted(given: string): TargetAddress | Invalid | undefined {
  const address = parseUnweighted(given.replace(WEIGHT, ';'));
  const [weight, ...others] = valuesOf(WEIGHT, given);
  if (address === undefined || address instanceof Invalid || weight === undefined) return address;
  if (others.length > 0) return new Invalid('CONFIG_VALUE', 'has two weights: remove one of them');
  if (/^\d+$/.test(weight) && Number(weight) <= MAX_WEIGHT) return { ...address, weight: Number(weight) };
  const message = `has the weight ${JSON.stringify(weight)}, but it must be a whole number from 0 to ${MAX_WEIGHT}`;
  return new Invalid('CONFIG_VALUE', message);
}

function parseUnweighted(given: string): TargetAddress | Invalid | undefined {
  const address = parseSipAddress(given);
  if (address instanceof Invalid) return address;
  const { where, transport: named } = address;
  if (where.includes('@'))
    return new Invalid(
      'CONFIG_VALUE',
      'has a user before @, but must name only a host: set the user in register.address or rewrite.requestUri.user',
    );
  const transport = named ?? 'UDP';
  const peer = parsePeer(where, defaultPort(transport));
  const isDomain = peer?.address === where && ipFamily(where) === 0 && !isWebSocket(transport);
  return peer && { ...peer, transport, ...(isDomain && { byDns: named ? [named] : ANY_TRANSPORT }) };
}
