// The checks of a proxy's config file that involve more than one setting: roster, shards, mesh, listeners and routing.

import { byName } from '../../common/by-name.ts';
import { MAX_PORT } from '../../common/host-port.ts';
import { MAX_LEASE_SHARE } from '../../common/mesh-limits.ts';
import { ipFamily, isWildcard, parseAdvertised } from '../base/address.ts';
import { checkAccounts } from '../routing/account-checks.ts';
import { calledTargets } from '../routing/called-targets.ts';
import { checkReference, checkRehoming, checkRouting, checkUnique } from '../routing/checks.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { DraftRouting, DraftTarget } from '../routing/routing-draft.ts';
import { checkCdr } from './cdr-settings.ts';
import { checkFixedVoter, isFixedVoter } from './fixed-voter.ts';
import { checkNumbers } from '../routing/number-checks.ts';
import type { ListenerDocument, MemberConfig, ProxyDocument } from './proxy-config-schema.ts';
import { checkRequestUriPatterns } from '../routing/request-uri-checks.ts';
import type { Draft } from '../base/schema.ts';
import { numberedShards } from '../base/shard-names.ts';
import { checkRelays } from '../routing/relay-checks.ts';
import { checkRepeatedAddresses, checkTargetSites } from '../routing/target-sites.ts';
import { checkProxyProtocol, checkTls, checkTransports, protocolsOf } from '../routing/transport-checks.ts';
import { checkStaticSites } from './site-checks.ts';

type DraftDocument = Draft<ProxyDocument>;

/** Checks settings against each other. Settings that could not be read are skipped: they have their own problem. */
export function checkProxyDocument(document: DraftDocument, root: DocumentPosition): void {
  checkRoster(document, root);
  if (document.managed !== true) checkStaticSites(document, root);
  checkManaged(document, root);
  checkFromOperator(document, root.key('listeners'));
  if (isFixedVoter(document)) checkFixedVoter(document, root);
  else checkShards(document, root);
  checkMesh(document, root);
  checkKeys(document.tokens, root.key('tokens'));
  checkListeners(document, root);
  checkOffset(document, root.key('portOffset'));
  checkRouting(document, root);
  checkAccounts(document, root);
  checkAddresses(document, root.key('targets'));
  checkNumbers(document.routes, document.managed === true ? 'configMaps' : 'file', root);
  checkRelays(document, root);
  checkRequestUriPatterns(document.routes, root);
  checkCdr(document.cdr, root.key('cdr'));
  checkRehoming(document.rehoming, root.key('rehoming'));
  // For managed pods, the operator reports missing transports: the endpoints of a Service must not keep a pod from
  // starting.
  if (document.managed !== true) checkTransports(document, root);
  checkFamilies(document, root);
  checkSitesOfTargets(document, root.key('targets'));
}

function checkAddresses({ targets }: DraftDocument, list: DocumentPosition): void {
  for (const [{ account, addresses }, at] of list.each(targets))
    if (addresses?.length === 0 && account === undefined && !at.key('account').hasProblem())
      at.key('addresses').missing('a target needs addresses or an account');
}

/**
 * Checks that the sites of the targets are in the roster. A managed pod knows only its own site, so the operator checks
 * its targets.
 */
function checkSitesOfTargets(
  { managed, roster, sites: given, targets }: DraftDocument,
  at: DocumentPosition,
): void {
  if (managed === true || roster?.members === undefined) return;
  checkRepeatedAddresses(targets, given?.reachable, at);
  const sites = new Set(roster.members.flatMap((member) => member?.site ?? []));
  checkTargetSites(targets, { sites, remedy: 'give each member of the roster a site, or remove this' }, at);
}

function checkRoster({ managed, roster, ...self }: DraftDocument, root: DocumentPosition): void {
  if (roster?.members === undefined) return;
  const { members, number } = roster;
  const at = root.key('roster');
  checkUnique(members.map(meshAddress), at.key('members'), 'mesh');
  // The operator issues its own rosters, which change by one voter at a time (protocol §7).
  if (managed === true) return;
  if (number === 0) at.key('number').problem('CONFIG_VALUE', 'must be at least 1 without an operator');
  if (members.length === 0) at.key('members').problem('CONFIG_VALUE', 'must have at least 1 entries');
  else if (members.length % 2 === 0)
    at.key('members').problem(
      'CONFIG_ROSTER_EVEN',
      `has an even number of voters, ${members.length}: add a pod, or a member with role: witness`,
    );
  checkOwnEntry(self, members, root);
}

function checkOwnEntry(
  { pod, role }: DraftDocument,
  members: Draft<MemberConfig[]>,
  root: DocumentPosition,
): void {
  if (pod === undefined) return;
  const pods = new Set(members.map((member) => member?.pod));
  const self = members.find((member) => member?.pod === pod);
  if (self === undefined) checkReference(pod, pods, 'roster member', root.key('pod'));
  else if (role !== undefined && self.role !== undefined && self.role !== role)
    root.key('role').conflict(`is ${role}, but ${pod} is a ${self.role} in the roster`);
}

function meshAddress(member: Draft<MemberConfig> | undefined): string | undefined {
  const { address, port } = member?.mesh ?? {};
  return address === undefined || port === undefined ? undefined : `${address} port ${port}`;
}

/** Checks that a managed pod has `mesh.bind` and `control`, without which the operator cannot reach it. */
function checkManaged({ managed, mesh, control }: DraftDocument, root: DocumentPosition): void {
  if (managed !== true) return;
  const bind = root.key('mesh.bind');
  if (mesh !== undefined && mesh.bind === undefined && !bind.hasProblem())
    bind.missing('the roster has no address for it yet');
  if (control === undefined && !root.key('control').hasProblem())
    root.key('control').missing('the operator needs it to control the pod');
}

function checkFromOperator({ managed, listeners }: DraftDocument, list: DocumentPosition): void {
  for (const [{ advertise }, listener] of list.each(listeners)) {
    if (advertise?.fromOperator !== true) continue;
    const at = listener.key('advertise.fromOperator');
    if (managed !== true) at.conflict('needs an operator: set managed');
    else if (advertise.address !== undefined)
      at.conflict('cannot be combined with address: remove one of them');
  }
}

function checkShards(document: DraftDocument, root: DocumentPosition): void {
  const { managed, shards } = document;
  if (Array.isArray(shards)) checkUnique(shards, root.key('shards'));
  if (managed === true) return;
  if (Array.isArray(shards) && shards.length === 0)
    root.key('shards').problem('CONFIG_VALUE', 'must have at least 1 entries');
  checkPlacement(document, root);
  checkGroups(document, root);
}

/** Names of the shards; undefined if they could not be read. */
function shardsOf({ shards, cluster }: DraftDocument): ReadonlySet<string | undefined> | undefined {
  if (typeof shards !== 'number') return shards && new Set(shards);
  return cluster === undefined ? undefined : new Set(numberedShards(cluster, shards));
}

function checkPlacement(document: DraftDocument, root: DocumentPosition): void {
  const shards = shardsOf(document);
  const members = document.roster?.members;
  const proxies =
    members && new Set(members.map((each) => (each?.role === 'witness' ? undefined : each?.pod)));
  for (const [shard, pod] of Object.entries(document.placement ?? {})) {
    const at = root.key('placement').key(shard);
    checkReference(shard, shards, 'shard', at);
    checkReference(pod, proxies, 'roster member that carries calls', at);
  }
}

function checkGroups(document: DraftDocument, root: DocumentPosition): void {
  const shards = shardsOf(document);
  const groups = document.shardGroups ?? {};
  for (const shard of Object.keys(groups))
    checkReference(shard, shards, 'shard', root.key('shardGroups').key(shard));
  const names = new Set(Object.values(groups));
  for (const [{ shardGroup }, at] of root.key('routes').each(document.routes))
    checkReference(shardGroup, names, 'group in shardGroups', at.key('shardGroup'));
}

function checkMesh({ mesh, failover }: DraftDocument, root: DocumentPosition): void {
  if (mesh === undefined) return;
  const at = root.key('mesh');
  const isGiven = mesh.keys !== undefined || mesh.keyFile !== undefined;
  if (!isGiven && !at.key('keys').hasProblem() && !at.key('keyFile').hasProblem())
    at.key('keys').missing('set keys or keyFile');
  checkKeys(mesh, at);
  const lease = mesh.isolationAfterMs;
  const suspect = failover?.suspectAfterMs;
  if (lease === undefined || suspect === undefined || lease <= MAX_LEASE_SHARE * suspect) return;
  at.key('isolationAfter').conflict(
    `must be at most ${MAX_LEASE_SHARE} x failover.suspectAfter, which is ${MAX_LEASE_SHARE * suspect}ms`,
  );
}

function checkKeys({ keys, keyFile }: Draft<ProxyDocument['tokens']> = {}, at: DocumentPosition): void {
  if (keys !== undefined && keyFile !== undefined)
    at.key('keyFile').conflict('cannot be combined with keys: remove one of them');
}

function checkListeners({ role, listeners }: DraftDocument, root: DocumentPosition): void {
  if (listeners === undefined) return;
  const all = root.key('listeners');
  if (role === 'witness' && listeners.length > 0) all.conflict('must be empty: a witness carries no calls');
  const sockets = new Set<string>();
  for (const [listener, at] of all.each(listeners)) {
    checkUnique(listener.transports ?? [], at.key('transports'));
    checkSockets(listener, sockets, at.key('port'));
    checkTls(listener, at);
    checkProxyProtocol(listener, at);
    checkAdvertised(listener, at.key('advertise.address'));
  }
}

function checkSockets(
  { bind, port, transports }: Draft<ListenerDocument>,
  taken: Set<string>,
  at: DocumentPosition,
): void {
  if (bind === undefined || port === undefined) return;
  for (const protocol of protocolsOf(transports)) {
    const socket = `${protocol} ${bind} port ${port}`;
    if (taken.has(socket)) at.problem('CONFIG_DUPLICATE', `${socket} is used by another listener`);
    taken.add(socket);
  }
}

function checkAdvertised({ bind, advertise }: Draft<ListenerDocument>, at: DocumentPosition): void {
  if (bind === undefined || !isWildcard(bind)) return;
  const address = advertise?.address;
  if (address === undefined) at.missing(`endpoints cannot send to ${bind}, the bound address`);
  else if (isWildcard(parseAdvertised(address)?.address ?? ''))
    at.problem('CONFIG_VALUE', `endpoints cannot send to ${address}`);
}

function checkOffset(
  { portOffset = 0, listeners, mesh, control, http }: DraftDocument,
  at: DocumentPosition,
): void {
  const sockets = [mesh?.bind, control?.bind, http?.bind, ...(listeners ?? [])];
  const highest = sockets.reduce((most, each) => Math.max(most, each?.port ?? 0), 0);
  if (portOffset > 0 && highest + portOffset > MAX_PORT)
    at.conflict(`moves port ${highest} to ${highest + portOffset}, above ${MAX_PORT}`);
}

/** Reports routes whose listener has another IP family than their targets. */
export function checkFamilies(
  { managed, listeners, routes, targets }: DraftRouting & Pick<DraftDocument, 'managed'>,
  root: DocumentPosition,
): void {
  // Managed pods skip this check: the author of a SipCluster cannot know their IP family, and one useless route must
  // not stop them.
  if (managed === true) return;
  const listenersByName = byName(listeners);
  const families = new Map([...byName(targets)].map(([name, target]) => [name, familiesOf(target)]));
  const calledBy = calledTargets(targets);
  for (const [route, at] of root.key('routes').each(routes)) {
    const family = ipFamily(listenersByName.get(route.via)?.bind ?? '');
    for (const name of calledBy(route)) {
      if (reaches(family, families.get(name))) continue;
      at.key('via').conflict(`sends by IPv${family}, but target ${name} has no such address`);
    }
  }
}

/** The IP families of the addresses of a target; 0 for a name. */
function familiesOf({ addresses = [] }: DraftTarget): Set<number> {
  return new Set(addresses.map((each) => ipFamily(each?.address ?? '')));
}

/**
 * Whether a socket of this IP family can send to a target with these families. One matching address is enough; 0 stands
 * for a name or an unknown family.
 */
function reaches(family: number, families: ReadonlySet<number> = new Set()): boolean {
  return family === 0 || families.size === 0 || families.has(0) || families.has(family);
}
