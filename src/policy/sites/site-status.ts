import { flag, list, struct, text, uint, type Fields } from '../../common/codec.ts';

/** What a pod in a cluster with sites announces about itself (protocol §11). */
export interface AnnouncedSiteStatus {
  isReady: boolean;
  /** False if it is cordoned or stops, or its site is drained. */
  takesShards: boolean;
  isAskedToDrain: boolean;
  isLeaving: boolean;
  /** The number of shards whose calls `needs` counts. */
  shards: number;
  needs: SiteNeed[];
}

/** How many calls of a pod need a site. */
export interface SiteNeed {
  site: string;
  calls: number;
  /** How many of these calls need the pods of that site, and not only a server or relay there. */
  callsThroughPods: number;
}

export const siteStatusFields: Fields<AnnouncedSiteStatus> = {
  isReady: [1, flag],
  takesShards: [2, flag],
  isAskedToDrain: [3, flag],
  isLeaving: [4, flag],
  shards: [5, uint],
  needs: [6, list(struct<SiteNeed>({ site: [1, text], calls: [2, uint], callsThroughPods: [3, uint] }))],
};
