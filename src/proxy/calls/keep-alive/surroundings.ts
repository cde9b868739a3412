import type { LiveConfig } from '../../base/live-config.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { RegisteredServers } from '../../cluster/registered-trunks/registered-servers.ts';
import type { Call } from '../call.ts';
import type { CallReviews } from './call-reviews.ts';

/** The sections of the config that affect deadlines, the flows of phones, or gateways. */
const SECTIONS = [
  'calls',
  'listeners',
  'rehoming',
  'roster',
  'routes',
  'siteMap',
  'sites',
  'targets',
] as const;

export interface Surroundings {
  readonly live: LiveConfig;
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly reconnections: Reconnections;
  readonly registered: RegisteredServers;
}

/** Has the calls reviewed after each event outside them that may make something due. */
export function followSurroundings(
  { live, mesh, reach, reconnections, registered }: Surroundings,
  reviews: CallReviews,
): void {
  const reviewAll = (): void => {
    reviews.reviewAll();
  };
  const hasMoved = ({ record: { legs } }: Call): boolean =>
    reconnections.hasMoved(legs[0]) || reconnections.hasMoved(legs[1]);
  live.onChange(SECTIONS, reviewAll);
  mesh.onAlive(reviewAll);
  mesh.onDeath(reviewAll);
  mesh.onStream(reviewAll);
  reach.onChange(reviewAll);
  registered.onNewHolder(reviewAll);
  reconnections.onLearnt = reviews.reviewAll.bind(reviews, hasMoved);
}
