import { line, numberLike, objectName, choice } from '../base/schema-value.ts';
import { list, object, type ValueOf } from '../base/schema.ts';

/** The realm of a listener whose `accounts` name none. */
export const DEFAULT_REALM = 'rehome';

const TABLE =
  'a CSV table with the columns `username`, either `password` or `ha1`, and optionally `number`, `enabled` and `maxCalls`. Changes need no restart.';

const DOC =
  'Lets endpoints outside `sources` in with a user name and password, and accepts their REGISTER unless a route takes it.';

const digestFields = {
  realm: {
    schema: line,
    doc: `Realm of the challenges. A column \`ha1\` must have been computed with it. Default: ${DEFAULT_REALM}.`,
    optional: true,
  },
  algorithms: {
    schema: list(choice('MD5', 'SHA-256'), { minItems: 1, maxItems: 2 }),
    doc: 'The algorithms that are offered, in this order. Many clients read only the first challenge, and know only MD5. SHA-256 needs a column `password` or `ha1_sha256`, and is always accepted. Default: MD5.',
    optional: true,
  },
} as const;

/** The accounts of a listener, as a pod gets them. */
export const listenerAccounts = {
  schema: object({
    file: {
      schema: line,
      doc: `Path of ${TABLE} It is relative to the config file. A directory stands for all files in it.`,
    },
    ...digestFields,
  }),
  doc: DOC,
  optional: true,
} as const;

/** The accounts of a listener in a SipCluster. */
export const clusterListenerAccounts = {
  schema: object({
    secretName: {
      schema: objectName,
      doc: `Name of a Secret in the same namespace. Each of its keys is ${TABLE}`,
      mount: 'Secret',
    },
    ...digestFields,
  }),
  doc: DOC,
  optional: true,
} as const;

/** The value of `targets[].account` that lets the dialled user name the account. */
export const DIALLED_ACCOUNT = '*';

/** The account of a target. */
export const targetAccount = {
  schema: numberLike(line),
  doc: "Instead of addresses: the account whose bindings get the requests, the newest first, with the dialled number. With `'*'`, the dialled user is the name or a number of the account. Without a binding, the target fails with 480.",
  optional: true,
} as const;

export type AccountSettings = ValueOf<(typeof listenerAccounts)['schema']>;

export type ClusterAccountSettings = ValueOf<(typeof clusterListenerAccounts)['schema']>;
