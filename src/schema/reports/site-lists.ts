import { list, object, type ValueOf } from '../base/schema.ts';
import { anyText, choice, integer, name } from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';

const number = integer(0, Number.MAX_SAFE_INTEGER);

/** How an operator numbers the list of its site's pods and shards (protocol §11). */
export const listNumberSchema = object({
  origin: { schema: name, doc: 'Identifies the SipCluster, so that two with one site name are noticed.' },
  term: { schema: number, doc: 'A list replaces one of the same site with a lower (term, revision).' },
  revision: { schema: number, doc: 'Raised whenever the peers or shards change.' },
});

const order = {
  term: { schema: count, doc: 'Term of the list.', default: 0 },
  revision: { schema: count, doc: 'Revision of the list.', default: 0 },
} as const;

const heldList = object({
  site: { schema: anyText, doc: 'Name of the site.' },
  ...order,
  pods: { schema: count, doc: 'Number of pods in the list.', default: 0 },
  shards: { schema: count, doc: 'Number of shards in the list.', default: 0 },
});

const listProblem = object({
  site: { schema: anyText, doc: 'The site that has the problem.' },
  kind: {
    schema: choice('claimed', 'collision', 'invalid', 'timing'),
    doc: 'Two SipClusters have its name; a name in its list collides with one in another list; the list breaks a rule or limit; its voter cuts leases short.',
  },
  why: { schema: anyText, doc: 'The problem in a sentence.', default: '' },
});

/** What a pod or a fixed voter reports about the lists of the sites. */
export const listsStatusSchema = object({
  held: { schema: list(heldList), doc: 'The lists in force.', default: [] },
  newestOwn: {
    schema: object(order),
    doc: 'The highest number that a list of the site of this pod has in the mesh. The operator must not stay below it.',
    optional: true,
  },
  problems: { schema: list(listProblem), doc: 'Lists that were refused, and other faults.', default: [] },
});

/** The lists of the sites as one process knows them. */
export type ListsStatus = ValueOf<typeof listsStatusSchema>;
