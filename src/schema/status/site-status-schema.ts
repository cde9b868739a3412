import { object, record, type ValueOf } from '../base/schema.ts';
import { anyText, flag } from '../base/schema-value.ts';
import { count } from './status-schema.ts';

/** The schema of an entry of `status.sites` of a SipCluster. */
export const siteStatusSchema = object({
  name: { schema: anyText, doc: 'Name of the site.' },
  own: { schema: flag, doc: 'Whether it is the site of this SipCluster.', default: false },
  voterHeard: { schema: flag, doc: 'Whether a pod of this SipCluster hears its voter.', default: false },
  pods: { schema: count, doc: 'Number of its pods; 0 for a site with only a voter.', default: 0 },
  alivePods: {
    schema: count,
    doc: 'Number of those that a pod of this SipCluster hears; in the own site, of those that answer the operator.',
    default: 0,
  },
  shards: { schema: count, doc: 'Number of the shards that belong to it.', default: 0 },
  shardsAt: {
    schema: record(count),
    doc: 'How many of these shards have a living owner in each site; absent if none has.',
    optional: true,
  },
  remoteCopiesInSync: {
    schema: count,
    doc: 'How many of the shards that its pods own have a complete replica in another site; only for the own site.',
    optional: true,
  },
  drainTo: {
    schema: anyText,
    doc: 'The site that gets its calls; absent unless it is drained.',
    optional: true,
  },
});

/** A site as the pods of a SipCluster see it. */
export type SiteStatus = ValueOf<typeof siteStatusSchema>;
