import type { DocumentPosition } from '../base/document-position.ts';
import { memorySize } from '../base/memory-size.ts';
import { list, object, type Draft, type ValueOf } from '../base/schema.ts';
import { headerName, line, matching, objectName, withoutRule } from '../base/schema-value.ts';
import { checkAuthority, serviceFiles, serviceSecrets, serviceUrl } from '../routing/service-settings.ts';

const SQL_NAME = '[a-z_][a-z0-9_]{0,62}';
const CDR_DOC =
  'The receiver of CDRs: `postgres` or `http`. A CDR has replicas until the receiver has confirmed it (docs/configure/cdrs.md#delivery-to-a-receiver).';
const POSTGRES_DOC = 'Writes each CDR to a row of a PostgreSQL table.';
const HTTP_DOC = 'Posts CDRs in batches, as lines of JSON. A 2xx response confirms them.';
const URI_DOC = 'the connection URI, such as `postgresql://USER:PASSWORD@HOST/DATABASE`';
const CA_DOC = 'the CA certificates that verify the server. It implies `sslmode=verify-full`.';

const url = { schema: serviceUrl, doc: 'HTTP or HTTPS URL that gets the batches.' };

const table = {
  schema: matching('a name in lower case, such as billing.cdrs', `^(${SQL_NAME}[.])?${SQL_NAME}$`, 127),
  doc: 'The table, with or without its schema. Pods create it if it is missing. Default: cdrs.',
  optional: true,
} as const;

const buffer = {
  schema: memorySize,
  doc: 'Memory for the CDRs that wait at each pod; its standbys need as much again. A pod takes at most an eighth of its memory limit. Default: 64Mi, which holds an hour of 10 calls a second.',
  optional: true,
} as const;

const headers = {
  schema: list(withoutRule(headerName), { maxItems: 8 }),
  doc: 'Headers of the INVITE that each CDR keeps, such as P-Charge-Info, with up to 256 bytes each. This needs no receiver. An untrusted listener has removed `P-*` and `X-*` by then.',
  optional: true,
} as const;

const postgres = object({
  uriFile: { schema: line, doc: `File with ${URI_DOC}. A change needs no restart.` },
  caFile: { schema: line, doc: `PEM file with ${CA_DOC}`, optional: true },
  table,
});

const http = object({ url, ...serviceFiles });

/** The receiver of CDRs, as pods have it. */
export const cdr = {
  schema: object({
    postgres: { schema: postgres, doc: POSTGRES_DOC, optional: true },
    http: { schema: http, doc: HTTP_DOC, optional: true },
    buffer,
    headers,
  }),
  doc: CDR_DOC,
  optional: true,
} as const;

const clusterPostgres = object({
  secretName: {
    schema: withoutRule(objectName),
    mount: 'Secret',
    doc: `Secret whose key \`uri\` has ${URI_DOC}. Running pods follow its content.`,
  },
  caSecretName: {
    ...serviceSecrets.caSecretName,
    doc: `Secret whose \`ca.crt\` has ${CA_DOC} Running pods follow its content, and get no \`ca.key\`.`,
  },
  table,
});

/** The receiver of CDRs in a SipCluster. */
export const clusterCdr = {
  schema: object({
    postgres: { schema: clusterPostgres, doc: POSTGRES_DOC, optional: true },
    http: {
      schema: object({ url, ...serviceSecrets }),
      doc: `${HTTP_DOC} Its host needs \`policy.hooks\` in the Helm chart of the operator.`,
      optional: true,
    },
    buffer,
    headers,
  }),
  doc: CDR_DOC,
  optional: true,
} as const;

export type CdrSettings = ValueOf<typeof cdr.schema>;
export type ClusterCdrSettings = ValueOf<typeof clusterCdr.schema>;
export type PostgresSettings = ValueOf<typeof postgres>;
export type HttpReceiverSettings = ValueOf<typeof http>;

/** Reports what cannot work in `cdr`. */
export function checkCdr(
  given: Draft<CdrSettings | ClusterCdrSettings> | undefined,
  at: DocumentPosition,
): void {
  if (given?.http) checkAuthority(given.http, at.key('http'));
  if (given?.http && given.postgres) at.key('http').conflict('cannot be combined with postgres');
  if (given?.buffer === 0) at.key('buffer').problem('CONFIG_VALUE', 'must be at least 1Mi');
}
