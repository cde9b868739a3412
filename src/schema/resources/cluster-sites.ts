import { MAX_RESETS } from '../../common/epoch.ts';
import { voterOf } from '../../common/voter-names.ts';
import { parseHostPort } from '../base/address.ts';
import { checkReference, checkUnique } from '../routing/checks.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Problem } from '../base/problem.ts';
import { list, MAX_ENTRIES, object, record, type Draft, type Schema, type ValueOf } from '../base/schema.ts';
import { choice, integer, objectName, text } from '../base/schema-value.ts';
import { siteFields, siteName } from '../config/site-settings.ts';

const MAX_VOTERS = 7;
const MAX_ROSTER_NUMBER = 1_000_000;
const FIXED = 'It is part of the names of pods and shards.';

/** The message for a change that adds or removes `sites`, or changes `sites.self`. */
export const SITE_IS_FIXED =
  'a SipCluster cannot join, leave or change its site, because pods and shards are named after it: create a second SipCluster, and delete this one when its calls have ended';

const meshAddress: Schema<string> = text({
  expected: 'host:port such as voter.example:7946, IPv6 in brackets',
  parse: (given) => ((parseHostPort(given)?.port ?? 0) === 0 ? undefined : given),
  json: { pattern: '^(\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9.-]+):[1-9][0-9]{0,4}$', maxLength: 261 },
});

const voter = object({
  site: { schema: siteName, doc: 'Site of the voter.' },
  mesh: { schema: meshAddress, doc: 'host:port at which the pods of this site reach it, by TCP and UDP.' },
});

/** The schema of `spec.sites` of a SipCluster. */
export const clusterSites = object({
  self: { schema: siteName, doc: 'The site of this SipCluster. It cannot be changed.', restart: FIXED },
  voters: {
    schema: list(voter, { minItems: 1, maxItems: MAX_VOTERS, keys: ['site'] }),
    doc: 'The voters, one for each site: three, or five or seven with more sites. All SipClusters and voters list the same sites. With only two locations, run the third voter in one of them, under a site name of its own.',
  },
  rosterNumber: {
    schema: integer(1, MAX_ROSTER_NUMBER),
    doc: 'Number of the list of voters. Raise it everywhere when a voter is replaced or has lost its volume. Default: 1.',
    optional: true,
  },
  rosterResets: {
    schema: integer(0, MAX_RESETS),
    doc: 'How often a quorum of the voters was lost for good. Raise it together with `rosterNumber`, and only when they are off. Default: 0.',
    optional: true,
  },
  keysSecretName: {
    schema: objectName,
    doc: 'Name of a Secret in the same namespace with the keys `mesh` and `tokens`, which have the same content in all sites. The operator reads it, and never changes it.',
    mount: 'Secret',
  },
  meshAddress: {
    schema: object({
      from: {
        schema: choice('PodIP', 'HostIP', 'Map'),
        doc: 'Source of the address. PodIP: the pod, if pod networks are routed between the sites. HostIP: the internal address of its node, on which the mesh port is then opened. Map: a map by pod name.',
        restart: 'It decides whether the mesh port is opened on the node.',
        default: 'PodIP',
      },
      map: {
        schema: record(meshAddress, MAX_ENTRIES),
        doc: 'host:port by pod name (SITE-CLUSTER-0 and so on); only for `from: Map`. Every pod needs an entry, which must forward TCP and UDP to its mesh port.',
        optional: true,
      },
    }),
    doc: 'The address at which voters and pods of all sites reach a pod of this site. Default: the address of the pod.',
    optional: true,
  },
  ...siteFields,
});

/** `spec.sites` of a SipCluster. */
export type ClusterSites = ValueOf<typeof clusterSites>;

/** What the names of the pods and shards of a cluster begin with. */
export function namePrefix(cluster: string, { sites }: { sites?: ClusterSites | undefined }): string {
  return sites === undefined ? cluster : `${sites.self}-${cluster}`;
}

/** Checks the fields of `sites` against each other. */
export function checkSites(sites: Draft<ClusterSites>, at: DocumentPosition): void {
  const { self, voters, drainTo, meshAddress: { from, map } = {} } = sites;
  checkVoters(sites, at.key('voters'));
  if (voters !== undefined && !at.key('voters').hasProblem()) {
    const names = new Set(voters.map((each) => each?.site));
    checkReference(self, names, 'voter with the site', at.key('self'));
    checkReference(drainTo, names, 'voter with the site', at.key('drainTo'));
  }
  if (drainTo !== undefined && drainTo === self)
    at.key('drainTo').problem('CONFIG_CONFLICT', `must be another site than self, which is ${self}`);
  const mapAt = at.key('meshAddress').key('map');
  if (from === 'Map' && map === undefined && !mapAt.hasProblem())
    mapAt.problem('CONFIG_REQUIRED', 'is missing, but from is Map');
  if (from !== undefined && from !== 'Map' && map !== undefined)
    mapAt.problem('CONFIG_CONFLICT', `is only for from: Map, but from is ${from}`);
}

/**
 * Checks that the voters are distinct, and an odd number. A single voter is allowed only after a reset, which may leave
 * no more.
 */
function checkVoters({ voters, rosterResets = 0 }: Draft<ClusterSites>, at: DocumentPosition): void {
  if (voters === undefined || at.hasProblem()) return;
  checkUnique(
    voters.map((each) => each?.mesh),
    at,
    'mesh',
  );
  if (voters.length % 2 === 1 && (voters.length > 1 || rosterResets > 0)) return;
  at.problem(
    'CONFIG_VALUE',
    `must have 3, 5 or 7 voters, has ${voters.length}: a quorum must survive the loss of a site. With two locations, run the third voter in one of them, under a site name of its own`,
  );
}

/** Problems of a change of `sites` between two valid specs. */
export function checkSitesChange(
  old: ClusterSites | undefined,
  changed: ClusterSites | undefined,
): Problem[] {
  if (old?.self !== changed?.self) return conflict(old && changed ? '.self' : '', SITE_IS_FIXED);
  return old && changed ? checkRosterChange(rosterOf(old), rosterOf(changed)) : [];
}

function conflict(field: string, message: string): Problem[] {
  return [{ path: `spec.sites${field}`, code: 'CONFIG_CONFLICT', message }];
}

function checkRosterChange(was: FixedRoster, is: FixedRoster): Problem[] {
  if (is.number < was.number)
    return conflict('.rosterNumber', `must be at least ${was.number}: pods never go back to a lower one`);
  if (is.resets < was.resets)
    return conflict('.rosterResets', `must be at least ${was.resets}: a reset cannot be undone`);
  const kept = is.members.filter(({ pod }) => was.members.some((each) => each.pod === pod)).length;
  const changes = was.members.length + is.members.length - 2 * kept;
  if (is.number === was.number && (changes > 0 || is.resets > was.resets))
    return conflict('.rosterNumber', `must be above ${was.number}, because voters or rosterResets changed`);
  const isOneReplaced = is.members.length === was.members.length && kept >= was.members.length - 1;
  if (isOneReplaced || is.resets > was.resets) return [];
  return conflict('.voters', 'replace one voter at a time: any other change needs a higher rosterResets');
}

/** The roster of all sites. */
export interface FixedRoster {
  number: number;
  resets: number;
  members: { pod: string; role: 'witness'; mesh: string }[];
}

/** The roster that `sites` describes, with its voters in the order of their names. */
export function rosterOf({ rosterNumber = 1, rosterResets = 0, voters }: ClusterSites): FixedRoster {
  const members = voters
    .map(({ site, mesh }) => ({ pod: voterOf(site), role: 'witness' as const, mesh }))
    .sort((left, right) => (left.pod < right.pod ? -1 : 1));
  return { number: rosterNumber, resets: rosterResets, members };
}
