import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import { bracketed, formatHostPort } from '../../common/host-port.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { HTTP_PORT, MESH_PORT } from '../../schema/resources/pod-ports.ts';
import { formatTarget } from '../../schema/routing/target-address.ts';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';
import { hasTwoSides } from './relay-setup.ts';
import type { Machine } from './machine.ts';
import { INSIDE_PORT, proxiesOf, SECURE_PORT, type Setup } from './setup.ts';

const ALL_ADDRESSES = '0.0.0.0';
const OWN_ADDRESS = '$(POD_IP)';
/** The folder with the login at the carrier, beside the config. */
export const LOGIN_FOLDER = 'trunk';

const LISTENERS = {
  outside: { port: SIP_PORT, transports: 'UDP, TCP' },
  inside: { port: INSIDE_PORT, transports: 'UDP, TCP' },
  secure: { port: SECURE_PORT, transports: 'TLS, WSS' },
} as const;
type ListenerName = keyof typeof LISTENERS;

/** A line of the file, or several, or none. */
type Lines = string | false | undefined | readonly Lines[];

/**
 * The config that all proxies share, and that of a witness, which ends before the listeners. Both have fresh keys and
 * tokens, and take the values of each machine from its file `environment`.
 */
export function configsOf(setup: Setup): { proxy: string; witness: string } {
  const hasNames = setup.machines.some(({ host }) => isIP(host) === 0);
  const shared = [
    `cluster: '${setup.cluster}'`,
    'pod: $(POD_NAME) # such variables come from the file "environment" beside this one',
    'dataDir: /var/lib/rehome/$(POD_NAME)',
    'roster:',
    '  members:',
    setup.machines.map(memberOf),
    'mesh:',
    // On its own machine, a host name often stands for a loopback address.
    hasNames && `  bind: '${formatHostPort(ALL_ADDRESSES, MESH_PORT)}'`,
    '  keys: # whoever knows this key can read and take over calls',
    `    - { id: first, secret: '${newSecret()}' }`,
    'http:',
    `  bind: '${hasNames ? ALL_ADDRESSES : OWN_ADDRESS}:${HTTP_PORT}'`,
    `  token: '${newSecret()}' # REHOME_TOKEN for all commands but hangup and restart`,
    `  adminToken: '${newSecret()}' # also for those`,
  ];
  const tokens = [
    'tokens:',
    "  keys: # this key signs the token in each call's Contact",
    `    - { id: first, secret: '${newSecret()}' }`,
  ];
  return {
    proxy: textOf([shared, tokens, listenersOf(setup, hasNames), routingOf(setup)]),
    witness: textOf(['role: witness', shared]),
  };
}

function memberOf({ host, isWitness, pod }: Machine): string {
  return `    - { pod: ${pod}, ${isWitness ? 'role: witness, ' : ''}mesh: '${formatHostPort(host, MESH_PORT)}' }`;
}

function listenersOf(setup: Setup, hasNames: boolean): Lines {
  const { balancer, country, machines, servers, trunk, trunkSources } = setup;
  const [first] = machines;
  const outside = first?.outside === undefined ? OWN_ADDRESS : '$(OUTSIDE_IP)';
  const inside = first?.inside === undefined ? OWN_ADDRESS : '$(INSIDE_IP)';
  const bindOf = (name: ListenerName): string => {
    const address = name === 'inside' ? inside : outside;
    return address === OWN_ADDRESS && (hasNames || sharedAddressOf(name, setup)) ? ALL_ADDRESSES : address;
  };
  const listenerOf = (name: ListenerName): Lines => [
    `  - name: ${name}`,
    `    bind: '${bindOf(name)}'`,
    `    port: ${LISTENERS[name].port}`,
    `    transports: [${LISTENERS[name].transports}]`,
    country !== undefined && `    dialing: { country: '${country}' }`,
    mediaInterfaceOf(name, setup),
    contactOf(name, setup),
  ];
  const callers = trunkSources.length > 0 ? trunkSources : trunk.map(({ address }) => address);
  return [
    'listeners:',
    listenerOf('outside'),
    `    sources: ${listOf(callers)} # who may call`,
    !balancer &&
      `    advertise: { address: '${first?.advertised === undefined ? outside : '$(ADVERTISE_OUTSIDE)'}' } # behind NAT, the public address`,
    listenerOf('inside'),
    `    sources: ${listOf(servers.map(({ address }) => address))}`,
    bindOf('inside') === ALL_ADDRESSES && `    advertise: { address: '${inside}' }`,
    balancer?.tlsName !== undefined && [listenerOf('secure'), `    sources: ${listOf(callers)}`],
  ];
}

function mediaInterfaceOf(name: ListenerName, { machines, relays }: Setup): Lines {
  const isNeeded = hasTwoSides(machines) && relays.some(({ interfaces }) => interfaces);
  return isNeeded && `    endpoints: { mediaInterface: ${name === 'inside' ? 'private' : 'public'} }`;
}

/** The address besides its own under which a machine may get the packets for a listener; undefined for none. */
function sharedAddressOf(name: ListenerName, { floating, innerContact }: Setup): string | undefined {
  if (innerContact === undefined) return floating?.address;
  return name === 'inside' ? innerContact : undefined;
}

function contactOf(name: ListenerName, setup: Setup): Lines {
  const { balancer, floating } = setup;
  const { port, transports } = LISTENERS[name];
  const host = sharedAddressOf(name, setup) ?? (name === 'secure' ? balancer?.tlsName : balancer?.[name]);
  if (host === undefined) return undefined;
  const how = floating ? 'keepalived moves' : 'the balancer leads';
  return [
    `    contact: '${formatHostPort(host, port)}' # ${how} this address to a ready proxy`,
    `    contactTransports: [${transports}]`,
    balancer &&
      `    proxyProtocol: { from: ['${balancer.inside}']${name === 'secure' ? ', terminatesTls: true' : ''} }`,
  ];
}

function routingOf(setup: Setup): Lines {
  const { balancer, machines, relays, servers, trunk, trunkSources } = setup;
  const networks = trunkSources.filter(isNetwork);
  const media = relays.length > 0 ? ', media: relays' : '';
  return [
    'routes:',
    `  - { from: outside, to: servers, via: inside${media} }`,
    balancer?.tlsName !== undefined && `  - { from: secure, to: servers, via: inside${media} }`,
    `  - { from: inside, to: trunk, via: outside${media} }`,
    'targets:',
    '  - name: servers',
    `    addresses: ${listOf(servers.map(formatTarget))}`,
    '    balance: LeastCalls',
    '    probe: {}',
    '  - name: trunk',
    `    addresses: ${listOf(trunk.map(formatTarget))}`,
    networks.length > 0 && `    sources: ${listOf(networks)} # its settings also hold for calls from there`,
    '    probe: {}',
    '    requestHost: Own # whichever name of the proxies the servers dial',
    loginOf(setup),
    relays.length > 0 && [
      '  - name: relays',
      `    addresses: ${listOf(relays.map(({ control }) => control))}`,
      '    mediaRelays: {}',
    ],
    proxiesOf(machines).length === 2 && 'replication: { factor: 1 }',
  ];
}

/**
 * Whether a source is an IP address or network, as a target requires. A listener also takes host names, and entries
 * that stand for everybody.
 */
function isNetwork(source: string): boolean {
  return isIP(source.replace(/\/[1-9]\d*$/, '')) !== 0;
}

/** The lines for the login at the carrier. They rewrite the domain in From, by which carriers find the account. */
function loginOf(setup: Setup): Lines {
  const {
    login,
    trunk: [first],
  } = setup;
  if (!login || !first) return undefined;
  const domain = bracketed(first.address);
  const account = JSON.stringify(login.user.includes('@') ? login.user : `${login.user}@${domain}`);
  return [
    `    credentials: { directory: ${join(dirname(LOCAL_CONFIG), LOGIN_FOLDER)} }`,
    login.registers &&
      `    register: { address: ${account}, via: outside${contactOf('outside', setup) ? ', contact: Listener' : ''} }`,
    `    rewrite: { from: { domain: '${domain}' } }`,
  ];
}

function textOf(lines: Lines): string {
  if (typeof lines === 'string') return `${lines}\n`;
  return lines ? lines.map(textOf).join('') : '';
}

function newSecret(): string {
  return randomBytes(24).toString('hex');
}

function listOf(texts: readonly string[]): string {
  return JSON.stringify([...new Set(texts)]);
}
