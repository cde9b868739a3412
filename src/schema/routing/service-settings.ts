import { SECOND_MS } from '../../common/time-units.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { duration } from '../base/duration-schema.ts';
import { Invalid, list, MAX_ENTRIES, object, type Draft, type Schema, type ValueOf } from '../base/schema.ts';
import { choice, headerName, line, objectName, targetName, text, withoutRule } from '../base/schema-value.ts';

/** Defaults of `hook.timeout` and `ask.timeout`, in ms. A redirect server over UDP gets its INVITE three times by then. */
const HOOK_TIMEOUT_MS = 2_000;
export const ASK_TIMEOUT_MS = 2_000;
/** The longest `hook.timeout` or `ask.timeout`, in ms. */
export const MAX_SERVICE_TIMEOUT_MS: number = 10 * SECOND_MS;

const MAX_HEADERS = 16;

/**
 * The pattern of a service's URL. It allows no user, password or fragment, so that every URL parser finds the same
 * host.
 */
const URL_PATTERN = '^https?://([A-Za-z0-9_.-]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?(/[!-"$-~]*)?$';
const URL_EXPRESSION = new RegExp(URL_PATTERN);

const A_URL = 'a URL without a user and a password, such as http://router.telephony:8080/route';
/** The error for a malformed URL. It does not quote the URL, which may have a secret. */
const NO_URL = new Invalid('CONFIG_VALUE', `must be ${A_URL}`);

/** The URL of an HTTP service. */
export const serviceUrl: Schema<string> = withoutRule(
  text({
    expected: A_URL,
    parse: (given) => (URL_EXPRESSION.test(given) && URL.canParse(given) ? given : NO_URL),
    json: { pattern: URL_PATTERN, maxLength: 1024 },
  }),
);

const timeout = duration(10, MAX_SERVICE_TIMEOUT_MS);
/** Names of SIP headers. */
export const headerNames: Schema<readonly string[]> = list(headerName, { maxItems: MAX_HEADERS });
const targetNames = list(withoutRule(targetName), { maxItems: MAX_ENTRIES });

const onFailure = { schema: choice('Default', 'Reject'), optional: true } as const;
const ON_FAILURE_DOC =
  'What becomes of a request without a valid answer in time. Default: it goes on as if the service had no objection. Reject: its sender gets 503.';

const hookFields = {
  url: {
    schema: serviceUrl,
    doc: 'HTTP or HTTPS URL that gets a POST for each request that the route takes.',
  },
  timeoutMs: { schema: timeout, doc: 'Time for the whole answer. Default: 2s.', optional: true },
  onFailure: {
    ...onFailure,
    doc: `${ON_FAILURE_DOC} Without the setting, Reject, but Default on a route with \`admitFirst\`.`,
  },
  targets: {
    schema: targetNames,
    doc: 'Targets that an answer may name, besides the targets of the route. Without it, all targets; but a target is probed, and checked against `via`, only if some route names it.',
    optional: true,
  },
  sendHeaders: { schema: headerNames, doc: 'Names of further headers that the hook gets.', optional: true },
} as const;

const HOOK_DOC =
  'Asks an HTTP service, which rejects the request or names its targets, rewrites and headers (docs/configure/routing.md).';

/** The credentials for an HTTP service, as pods have them. */
export const serviceFiles = {
  tokenFile: {
    schema: line,
    doc: 'File with a token, which is sent as `Authorization: Bearer`. A change needs no restart.',
    optional: true,
  },
  caFile: {
    schema: line,
    doc: 'With HTTPS, a PEM file with the CA certificates that verify the service. Default: the public CAs that Node.js trusts.',
    optional: true,
  },
} as const;

/** The credentials for an HTTP service, as a SipCluster names them. */
export const serviceSecrets = {
  secretName: {
    schema: withoutRule(objectName),
    mount: 'Secret',
    doc: 'Secret with the key `token`, which is sent as `Authorization: Bearer`. Running pods follow its content.',
    optional: true,
  },
  caSecretName: {
    schema: withoutRule(objectName),
    mount: 'Secret',
    doc: 'With HTTPS, a Secret whose `ca.crt` has the CA certificates that verify the service. Default: the public CAs that Node.js trusts.',
    optional: true,
  },
} as const;

const podHook = object({ ...hookFields, ...serviceFiles });
const clusterHookSchema = object({ ...hookFields, ...serviceSecrets });

/** The hook of a route, as pods have it. */
export const hook = { schema: podHook, doc: HOOK_DOC, optional: true } as const;

/** The hook of a route in a SipCluster. */
export const clusterHook = {
  schema: clusterHookSchema,
  doc: `${HOOK_DOC} Its host needs \`policy.hooks\` in the Helm chart of the operator.`,
  optional: true,
} as const;

/** The redirect server of a route. */
export const ask = {
  schema: object({
    target: { schema: withoutRule(targetName), doc: 'Name of the target with the redirect servers.' },
    timeoutMs: { schema: timeout, doc: 'Time for the final response. Default: 2s.', optional: true },
    onFailure: { ...onFailure, doc: `${ON_FAILURE_DOC} Without the setting, Default.` },
    copyHeaders: {
      schema: headerNames,
      doc: 'Names of headers that are copied from a 302, or from the URI in its Contact, into the INVITE, besides Identity. Headers with these names from the caller are removed, except P-Asserted-Identity.',
      optional: true,
    },
    targets: {
      schema: targetNames,
      doc: 'Targets to which the Contacts of a 302 may lead the call. Without it, or if no Contact names an address of such a target, the call keeps its targets.',
      optional: true,
    },
  }),
  doc: 'Sends each INVITE to a SIP redirect server first, such as a STIR/SHAKEN service, and copies Identity and `verstat` from its 302 (docs/configure/routing.md).',
  optional: true,
} as const;

export type HookSettings = ValueOf<typeof podHook>;
export type ClusterHookSettings = ValueOf<typeof clusterHookSchema>;
type HookTerms = Pick<HookSettings, 'onFailure' | 'timeoutMs'>;

/** The timeout and `onFailure` of a route's hook, with their defaults. */
export function hookTerms(route: {
  readonly admitFirst?: boolean;
  readonly hook?: HookTerms;
}): Required<HookTerms> {
  return {
    timeoutMs: route.hook?.timeoutMs ?? HOOK_TIMEOUT_MS,
    onFailure: route.hook?.onFailure ?? (route.admitFirst === true ? 'Default' : 'Reject'),
  };
}

/** The host of a valid URL as it is written there, with its port if it has one. */
export function hostOf(hookUrl: string): string {
  return hookUrl.split('/')[2] ?? '';
}

/** The URL of a hook as logs, traces and plans show it: without its query, which may have a secret. */
export function shownUrl(hookUrl: string): string {
  return hookUrl.replace(/\?.*/, '');
}

/** Reports a CA for an HTTP service without TLS. */
export function checkAuthority(
  service: Draft<HookSettings & ClusterHookSettings>,
  at: DocumentPosition,
): void {
  for (const key of ['caFile', 'caSecretName'] as const)
    if (service[key] !== undefined && service.url?.startsWith('http:') === true)
      at.key(key).conflict('has no effect, because url does not begin with https');
}
