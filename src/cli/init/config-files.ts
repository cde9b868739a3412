import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import { bracketed, formatHostPort } from '../../common/host-port.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { HTTP_PORT, MESH_PORT } from '../../schema/resources/pod-ports.ts';
import { formatTarget } from '../../schema/routing/target-address.ts';
import { LOCAL_CONFIG } from '../pods/find-pods.ts';
import { INSIDE_PORT, proxiesOf, SECURE_PORT, type Machine, type Setup } from './setup.ts';

const ALL_ADDRESSES = '0.0.0.0';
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

/** The config of each machine by the name of its pod, with a fresh key and fresh tokens. */
export function configsOf(setup: Setup): Map<string, string> {
  const [key, token, adminToken] = [newSecret(), newSecret(), newSecret()];
  const configOf = (machine: Machine): Lines => [
    `cluster: '${setup.cluster}'`,
    `pod: ${machine.pod}`,
    machine.isWitness && 'role: witness',
    `dataDir: /var/lib/rehome/${machine.pod}`,
    'roster:',
    '  members:',
    setup.machines.map(memberOf),
    'mesh:',
    // On its own machine, a host name often stands for a loopback address.
    isIP(machine.host) === 0 && `  bind: '${formatHostPort(ALL_ADDRESSES, MESH_PORT)}'`,
    '  keys: # whoever knows this key can read and take over calls',
    `    - { id: first, secret: '${key}' }`,
    'http:',
    `  bind: '${formatHostPort(boundAddressOf(machine), HTTP_PORT)}'`,
    `  token: '${token}' # REHOME_TOKEN for all commands but hangup and restart`,
    `  adminToken: '${adminToken}' # also for those`,
    !machine.isWitness && [listenersOf(machine, setup), routingOf(setup)],
  ];
  return new Map(setup.machines.map((machine) => [machine.pod, textOf(configOf(machine))]));
}

function memberOf({ host, isWitness, pod }: Machine): string {
  return `    - { pod: ${pod}, ${isWitness ? 'role: witness, ' : ''}mesh: '${formatHostPort(host, MESH_PORT)}' }`;
}

function boundAddressOf({ host }: Machine): string {
  return isIP(host) === 0 ? ALL_ADDRESSES : host;
}

function listenersOf(machine: Machine, setup: Setup): Lines {
  const { balancer, floating, servers, trunk, trunkSources } = setup;
  const bind = floating ? ALL_ADDRESSES : boundAddressOf(machine);
  const listenerOf = (name: ListenerName): Lines => [
    `  - name: ${name}`,
    `    bind: '${bind}'`,
    `    port: ${LISTENERS[name].port}`,
    `    transports: [${LISTENERS[name].transports}]`,
    contactOf(name, setup),
  ];
  const callers = trunkSources.length > 0 ? trunkSources : trunk.map(({ address }) => address);
  return [
    'listeners:',
    listenerOf('outside'),
    `    sources: ${listOf(callers)} # who may call`,
    !balancer &&
      `    advertise: { address: '${machine.advertised ?? machine.host}' } # behind NAT, the public address`,
    listenerOf('inside'),
    `    sources: ${listOf(servers.map(({ address }) => address))}`,
    bind === ALL_ADDRESSES && `    advertise: { address: '${machine.host}' }`,
    balancer?.tlsName !== undefined && [listenerOf('secure'), `    sources: ${listOf(callers)}`],
  ];
}

function contactOf(name: ListenerName, { balancer, floating }: Setup): Lines {
  const { port, transports } = LISTENERS[name];
  const host = floating?.address ?? (name === 'secure' ? balancer?.tlsName : balancer?.[name]);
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
    relays.length > 0 && ['  - name: relays', `    addresses: ${listOf(relays)}`, '    mediaRelays: {}'],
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
function loginOf({ balancer, floating, login, trunk: [first] }: Setup): Lines {
  if (!login || !first) return undefined;
  const domain = bracketed(first.address);
  const account = JSON.stringify(login.user.includes('@') ? login.user : `${login.user}@${domain}`);
  return [
    `    credentials: { directory: ${join(dirname(LOCAL_CONFIG), LOGIN_FOLDER)} }`,
    login.registers &&
      `    register: { address: ${account}, via: outside${(floating ?? balancer) ? ', contact: Listener' : ''} }`,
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
