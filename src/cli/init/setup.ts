import { isIP, isIPv4 } from 'node:net';
import { COUNTRIES } from '../../common/countries.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { FileError, readTextFileSync, valueIn } from '../../runtime/text-file.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { VERSION } from '../../runtime/version.ts';
import { parseJson } from '../../schema/base/parse-json.ts';
import { longTargetAddress, type TargetAddress } from '../../schema/routing/target-address.ts';
import type { CommandLine } from '../command-line.ts';
import type { Machine } from './machine.ts';
import { relaysIn, type Relay } from './relay-setup.ts';

/** The port of the listener for the servers. */
export const INSIDE_PORT = 5070;
/** The port of the listener for the connections whose TLS a balancer terminates. */
export const SECURE_PORT = 5061;

const HOST_NAME = /^[a-z\d](?:[a-z\d.-]*[a-z\d])?$/i;
/** The options that give each proxy's machine a further address. */
const OWN_ADDRESSES = ['outside', 'inside', 'public'];

/** The account at the carrier. */
export interface TrunkLogin {
  readonly user: string;
  readonly password: string;
  readonly registers: boolean;
}

/** An address that keepalived moves between the machines of the proxies. */
export interface FloatingAddress {
  readonly address: string;
  readonly device: string;
}

/** A machine with HAProxy, which is also the gateway of the proxies. */
export interface Balancer {
  /** Its address for the trunk. */
  readonly outside: string;
  /** Its address in the subnet of the proxies, to which the servers send. */
  readonly inside: string;
  /** The name in its certificate; undefined if it takes no TLS. */
  readonly tlsName: string | undefined;
}

/** The deployment that the options of `rehome init` describe. */
export interface Setup {
  readonly cluster: string;
  readonly machines: readonly Machine[];
  /** The ISO 3166 code for `dialing`. */
  readonly country: string | undefined;
  readonly trunk: readonly TargetAddress[];
  /** The entries of `--trunk-sources`; empty if the trunk calls from its own addresses. */
  readonly trunkSources: readonly string[];
  readonly login: TrunkLogin | undefined;
  readonly servers: readonly TargetAddress[];
  readonly relays: readonly Relay[];
  readonly floating: FloatingAddress | undefined;
  readonly balancer: Balancer | undefined;
  /** Behind NAT, the private address that leads the servers to any proxy: the floating address, or that of a load balancer. */
  readonly innerContact: string | undefined;
  /** The image of a Compose file; undefined if none is wanted. */
  readonly image: string | undefined;
}

/** Reads the setup from a command line. Throws UsageError. */
export function setupIn(line: CommandLine): Setup {
  const cluster = line.text('name');
  if (!/^[a-z][a-z\d-]*$/.test(cluster))
    throw new UsageError('--name must have only a-z, digits and "-", and begin with a letter');
  const machines = machinesIn(line, cluster);
  const further = listIn(line, 'public').slice(proxiesOf(machines).length);
  const relays = relaysIn(listIn(line, 'relays'), { cluster, further, machines });
  const [trunk, servers] = [listIn(line, 'trunk').map(targetIn), listIn(line, 'servers').map(targetIn)];
  const taken = [
    ...machines.map(({ host }) => host),
    ...[...trunk, ...servers].map(({ address }) => address),
  ];
  return {
    cluster,
    machines,
    country: line.has('country') ? countryIn(line.text('country')) : undefined,
    trunk,
    trunkSources: listIn(line, 'trunk-sources'),
    login: loginIn(line),
    servers,
    relays,
    floating: line.has('floating') ? floatingIn(line, machines, taken) : undefined,
    balancer: line.has('public') ? undefined : balancerIn(line, machines),
    innerContact: line.has('public') ? innerContactIn(line, taken) : undefined,
    image: line.has('image') ? line.text('image') : line.has('compose') ? `rehome:${VERSION}` : undefined,
  };
}

/** The machines that carry calls. */
export function proxiesOf(machines: readonly Machine[]): Machine[] {
  return machines.filter(({ isWitness }) => !isWitness);
}

function countryIn(text: string): string {
  if (COUNTRIES.has(text.toUpperCase())) return text.toUpperCase();
  throw new UsageError('--country must be the ISO 3166 code of a country, such as DE, GB or US');
}

function listIn(line: CommandLine, option: string): string[] {
  return line
    .texts(option)
    .flatMap((each) => each.split(','))
    .map((each) => each.trim());
}

function machinesIn(line: CommandLine, cluster: string): Machine[] {
  const hosts = listIn(line, 'machines');
  const witnesses = line.has('witness') ? [line.text('witness')] : [];
  const voters = [...hosts, ...witnesses];
  const wrong = voters.find((host) => isIP(host) === 0 && (!HOST_NAME.test(host) || /^[\d.]+$/.test(host)));
  if (wrong !== undefined)
    throw new UsageError(
      `"${wrong}" is neither an IP address nor a host name; machines are named without ports`,
    );
  if (new Set(voters).size < voters.length)
    throw new UsageError('each machine must have an address of its own');
  if (voters.length % 2 === 0)
    throw new UsageError(
      'a failover needs a quorum, so the number of machines must be odd: name three with --machines, or two and a small third one with --witness',
    );
  const [outside, inside, advertised] = OWN_ADDRESSES.map((option) =>
    addressesIn(line, option, hosts.length),
  );
  return [
    ...hosts.map((host, index) => ({
      pod: `${cluster}-${index}`,
      host,
      outside: outside?.[index],
      inside: inside?.[index],
      advertised: advertised?.[index],
      isWitness: false,
    })),
    ...witnesses.map((host) => ({ pod: `${cluster}-witness`, host, isWitness: true })),
  ];
}

function addressesIn(line: CommandLine, option: string, count: number): string[] {
  const addresses = listIn(line, option);
  // The public addresses of further relays follow those of the machines.
  const length = option === 'public' ? Math.min(count, addresses.length) : addresses.length;
  if (![0, count].includes(length) || addresses.some((each) => isIP(each) === 0))
    throw new UsageError(`--${option} must have one IP address for each machine in --machines`);
  return addresses;
}

function floatingIn(
  line: CommandLine,
  machines: readonly Machine[],
  taken: readonly string[],
): FloatingAddress {
  const [address, device] = [line.text('floating'), line.text('interface')];
  if (!isIPv4(address) || taken.includes(address))
    throw new UsageError('--floating must be an IPv4 address that no machine, trunk or server has');
  if (!proxiesOf(machines).every(({ host }) => isIPv4(host)))
    throw new UsageError(
      'with --floating, name the machines by their IPv4 addresses, which keepalived needs',
    );
  const side = ['outside', 'inside'].find((option) => line.has(option));
  if (side !== undefined)
    throw new UsageError(
      `--floating cannot be combined with --${side}: both sides share the floating address`,
    );
  if (!/^[\w.-]{1,15}$/.test(device)) throw new UsageError(`"${device}" is not the name of an interface`);
  return { address, device };
}

function innerContactIn(line: CommandLine, taken: readonly string[]): string | undefined {
  const given = [...listIn(line, 'floating'), ...listIn(line, 'balancer')];
  if (line.has('balancer-tls')) throw new UsageError('--balancer-tls cannot be combined with --public');
  if (given.length > 1 || given.some((address) => isIP(address) === 0 || taken.includes(address)))
    throw new UsageError(
      'with --public, give either --floating or --balancer one private IP address, to which the servers send',
    );
  return given[0];
}

function balancerIn(line: CommandLine, machines: readonly Machine[]): Balancer | undefined {
  const tlsName = line.has('balancer-tls') ? line.text('balancer-tls').trim() : undefined;
  if (!line.has('balancer')) {
    if (tlsName === undefined) return undefined;
    throw new UsageError('--balancer-tls needs --balancer');
  }
  const [outside = '', inside = '', ...others] = listIn(line, 'balancer');
  if (!isIPv4(outside) || !isIPv4(inside) || others.length > 0)
    throw new UsageError(
      '--balancer takes two IPv4 addresses of the balancer: the one for the trunk, and the one in the subnet of the machines, which may be the same',
    );
  checkBalanced(line, proxiesOf(machines), [outside, inside]);
  if (tlsName !== undefined && !HOST_NAME.test(tlsName))
    throw new UsageError('--balancer-tls takes the host name in the certificate, such as sip.example.com');
  return { outside, inside, tlsName };
}

function checkBalanced(line: CommandLine, proxies: readonly Machine[], addresses: readonly string[]): void {
  if (!proxies.every(({ host }) => isIPv4(host)))
    throw new UsageError('with --balancer, name the machines by their IPv4 addresses, which nftables needs');
  if (proxies.some(({ host }) => addresses.includes(host)))
    throw new UsageError('--balancer must be a further machine, and not that of a proxy');
  const other = ['floating', ...OWN_ADDRESSES].find((option) => line.has(option));
  if (other !== undefined)
    throw new UsageError(
      `--balancer cannot be combined with --${other}: the trunk and the servers send to the balancer`,
    );
}

function loginIn(line: CommandLine): TrunkLogin | undefined {
  const given = ['trunk-user', 'trunk-password-file', 'trunk-register'].filter((option) => line.has(option));
  if (given.length === 0) return undefined;
  if (!line.has('trunk-user') || !line.has('trunk-password-file'))
    throw new UsageError('a login at the carrier needs both --trunk-user and --trunk-password-file');
  const user = line.text('trunk-user').trim();
  if (!/^[!-~]+$/.test(user)) throw new UsageError('--trunk-user must be one word');
  return {
    user,
    password: passwordIn(line.text('trunk-password-file')),
    registers: line.has('trunk-register'),
  };
}

function passwordIn(path: string): string {
  try {
    const password = valueIn(readTextFileSync(path));
    if (password === '' || /[\r\n]/.test(password))
      throw new UsageError(`${path} must have one line, with only the password`);
    return password;
  } catch (error) {
    throw error instanceof FileError ? new UsageError(error.message) : error;
  }
}

function targetIn(text: string): TargetAddress {
  const parsed = parseJson(
    longTargetAddress,
    JSON.stringify(isIP(text) === 0 ? text : formatHostPort(text, SIP_PORT)),
  );
  if (parsed.ok) return parsed.value;
  throw new UsageError(`"${text}": ${parsed.problems[0]?.message ?? ''}`);
}
