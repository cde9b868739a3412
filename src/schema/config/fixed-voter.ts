import { MAX_SITES } from '../../common/mesh-limits.ts';
import { voterOf } from '../../common/voter-names.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { MemberConfig, ProxyDocument } from './proxy-config-schema.ts';
import type { Draft } from '../base/schema.ts';

type Process = Pick<Draft<ProxyDocument>, 'managed' | 'role' | 'roster' | 'site'>;

/** Whether this is the config of a fixed voter: a witness in a roster of witnesses only (protocol §11). */
export function isFixedVoter({ managed, role, roster }: Process): boolean {
  const members = roster?.members ?? [];
  const areWitnesses = members.length > 0 && members.every((member) => member?.role === 'witness');
  return managed !== true && role === 'witness' && areWitnesses;
}

/** Whether a process gets its peers and shards from the lists that operators publish for their sites. */
export function followsLists(config: Process): boolean {
  return config.managed === true ? config.site !== undefined : isFixedVoter(config);
}

/** The roster of a fixed voter must be the one that operators derive from `spec.sites`. */
export function checkFixedVoter(document: Draft<ProxyDocument>, root: DocumentPosition): void {
  const members = document.roster?.members ?? [];
  const all = root.key('roster.members');
  if (members.length > MAX_SITES) all.problem('CONFIG_VALUE', `must have at most ${MAX_SITES} voters`);
  for (const [index, member] of members.entries()) checkName(member, all.index(index));
  if (Array.isArray(document.shards) && document.shards.length > 0)
    root.key('shards').conflict('must be left out: a voter learns the shards from the sites');
}

function checkName({ pod, site }: Draft<MemberConfig> = {}, at: DocumentPosition): void {
  if (at.hasProblem()) return;
  if (site === undefined) at.key('site').missing('a roster of witnesses only has the voters of sites');
  else if (pod !== voterOf(site))
    at.key('pod').problem(
      'CONFIG_VALUE',
      `must be ${voterOf(site)}, which operators call the voter of ${site}`,
    );
}
