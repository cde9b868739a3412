import { HOUR_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { list, MAX_ENTRIES, type Schema } from '../base/schema.ts';
import { integer, matching, network } from '../base/schema-value.ts';

const MAX_SITE_NAME_LENGTH = 16;

/** The name of a site. It becomes part of the names of shards and pods. */
export const siteName: Schema<string> = matching(
  'a short name in lower case, such as fra or us-east-1',
  '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$',
  MAX_SITE_NAME_LENGTH,
);

/** The fields of `sites` that a config file and a SipCluster have in common. */
export const siteFields = {
  takeoverAfterMs: {
    schema: duration(0, HOUR_MS),
    doc: 'How long a site may be silent before another one takes its calls. A shorter outage of the WAN moves nothing. Default: 5s.',
    optional: true,
  },
  remoteCopies: {
    schema: integer(0, 4),
    doc: 'Number of standbys of each shard in other sites than its owner, besides replication.factor in its own. If that site has too few pods, other sites provide the missing standbys. With 0, calls die with their site. Default: 1.',
    optional: true,
  },
  reachable: {
    schema: list(network, { maxItems: MAX_ENTRIES }),
    doc: 'Private networks that are routed between all sites, so that an address means the same host in each. A pod sends nothing to other private addresses of another site. Default: none.',
    optional: true,
  },
  drainTo: {
    schema: siteName,
    doc: 'The site that gets the calls of this site, for maintenance. They return when the setting is removed. Pods of that site ignore it.',
    optional: true,
  },
} as const;

/** The sites of a cluster's pods and shards. Those without a site are left out. */
export interface SiteMap {
  /** The site of each pod, by member id. */
  readonly pods: Readonly<Record<string, string>>;
  /** The home site of each shard, to which it returns after a failover or a drain. */
  readonly shards: Readonly<Record<string, string>>;
}
