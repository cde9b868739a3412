import { compareRanks } from '../../common/order.ts';
import type { ControlState } from '../../schema/reports/control.ts';
import { digest } from '../digest.ts';
import type { IssuedList } from '../views/observed.ts';
import { answering } from './site-reports.ts';
import type { World } from '../views/world.ts';

type Content = Pick<ControlState, 'peers' | 'shards'>;
type Order = Pick<IssuedList, 'term' | 'revision'>;

/**
 * The number under which all pods publish these peers and shards as the list of their site (protocol §11). It rises with every change, and
 * goes above a list that the mesh still holds from an earlier SipCluster or Lease.
 */
export function numberSiteList(world: World, content: Content): NonNullable<ControlState['siteList']> {
  const { cluster, operator } = world.observed;
  const origin = cluster.metadata.uid ?? '';
  const { term, revision, digest: issued } = operator.siteList ?? { term: operator.term, revision: 0 };
  const higher = heldOrders(world).filter(
    (held) => compareRanks([held.term, held.revision], [term, revision]) > 0,
  );
  if (higher.length > 0)
    return { origin, term: Math.max(...higher.map((held) => held.term)) + 1, revision: 1 };
  return { origin, term, revision: issued === contentDigest(content) ? revision : revision + 1 };
}

/** What the operator remembers of the site list in a state that it sends; undefined without sites. */
export function issuedList(state: Content & Pick<ControlState, 'siteList'>): IssuedList | undefined {
  const { siteList } = state;
  return siteList && { term: siteList.term, revision: siteList.revision, digest: contentDigest(state) };
}

function contentDigest({ peers, shards }: Content): string {
  return digest([peers, shards]);
}

/**
 * The numbers of this site's list that the mesh holds. They are ignored if another SipCluster claims the same site, so
 * that the two do not raise their numbers against each other forever.
 */
function heldOrders({ pods, spec }: World): Order[] {
  const reports = answering(pods).flatMap(({ report }) => report?.status.lists ?? []);
  const isClaimed = reports.some(({ problems }) =>
    problems.some(({ kind, site }) => kind === 'claimed' && site === spec.sites?.self),
  );
  return isClaimed ? [] : reports.flatMap(({ newestOwn }) => newestOwn ?? []);
}
