import { isPlainObject } from '../../common/plain-object.ts';
import { TRANSPORTS } from '../../common/transport.ts';
import { didYouMean } from '../base/did-you-mean.ts';
import { DocumentPosition } from '../base/document-position.ts';
import type { Parsed } from '../base/problem.ts';
import { checkHeaderName, checkRewrite } from './rewrite-checks.ts';
import { rewrite } from './rewrite-settings.ts';
import { checkRejection } from './route-outcome-checks.ts';
import { callDuration, rejection } from './route-settings.ts';
import {
  Invalid,
  value,
  list,
  MAX_ENTRIES,
  object,
  record,
  type ValueOf,
  type Schema,
} from '../base/schema.ts';
import {
  anyText,
  choice,
  headerName,
  integer,
  listenerName,
  matching,
  port,
  targetName,
} from '../base/schema-value.ts';

/** The version of the hook's messages. It changes only if a field is removed or gets another meaning. */
export const HOOK_VERSION = 1;
/** The longest body of an answer. It is small because a call keeps the answer's rewrites in its record. */
export const MAX_ANSWER_BYTES = 16_384;
/** The most headers in an answer, the same as in `rewrite.setHeaders`. */
const MAX_HEADERS = 16;
/**
 * The most prefixes in one list of an answer's `rewrite`. Replicas of a call leave out longer lists, which can only be
 * restored from a config.
 */
export const MAX_ANSWER_PREFIXES = 64;

const version = integer(HOOK_VERSION, HOOK_VERSION);
const headerValue = matching(
  'one line without control characters',
  '^[^\\x00-\\x08\\x0a-\\x1f\\x7f]+$',
  4096,
);

const MAX_FIELDS = 8;

/** A value in `fields`: a text, or a number, which is kept as text. */
const fieldValue: Schema<string> = value(
  { oneOf: [{ type: 'string', maxLength: 256 }, { type: 'number' }] },
  (given) =>
    typeof given === 'number' || (typeof given === 'string' && given.length <= 256)
      ? String(given)
      : new Invalid('CONFIG_VALUE', 'must be a number, or a text of at most 256 characters'),
);

const address = object({
  uri: { schema: anyText, doc: 'The URI as it is written.' },
  user: {
    schema: anyText,
    doc: 'Its user or telephone number, without parameters; empty if it has none. A number has no separators, and begins with the prefix in its `phone-context`. With `dialing`, a public one is in E.164.',
  },
});

/** What a pod posts to a hook. */
export const hookRequestSchema = object({
  version: { schema: version, doc: 'Version of this format. Fields may be added within a version.' },
  method: { schema: anyText, doc: 'Method of the request: INVITE for a call.' },
  callId: { schema: anyText, doc: 'Call-ID of the sender. After the death of a pod it may come again.' },
  requestUri: { schema: address, doc: 'The Request-URI, before any rewrite.' },
  from: { schema: address, doc: 'The address in From.' },
  to: { schema: address, doc: 'The address in To.' },
  assertedIdentity: { schema: list(address), doc: 'The addresses in P-Asserted-Identity.' },
  source: {
    schema: object({
      address: { schema: anyText, doc: 'IP address.' },
      port: { schema: port, doc: 'Port to which responses go.' },
      transport: { schema: choice(...TRANSPORTS), doc: 'Transport.' },
    }),
    doc: 'Where the request came from.',
  },
  listener: { schema: listenerName, doc: 'Name of the listener that received it.' },
  account: {
    schema: anyText,
    doc: 'The account whose password the sender has proven; absent if there is none.',
    optional: true,
  },
  target: { schema: targetName, doc: 'The target that gets it unless the answer names others.' },
  headers: {
    schema: record(list(anyText)),
    doc: 'The values of each header in `sendHeaders` that the request has, by its name as written there.',
  },
});

/** What a hook answers. */
export const hookAnswerSchema = object({
  version: { schema: version, doc: 'Version of this format.', optional: true },
  reject: {
    schema: rejection,
    doc: 'The sender gets this response, whatever else the answer has. Of the other fields, only `headers` and `fields` are used.',
    optional: true,
  },
  targets: {
    schema: list(targetName, { minItems: 1, maxItems: MAX_ENTRIES }),
    doc: 'Names of configured targets, tried in this order instead of the targets of the route.',
    optional: true,
  },
  rewrite: {
    ...rewrite,
    doc: `Applied after the rewrite of the route and before the rewrite of the target, for the whole call. A list has at most ${MAX_ANSWER_PREFIXES} prefixes.`,
  },
  headers: {
    schema: record(headerValue, MAX_HEADERS),
    doc: 'Headers by name, set in this request only, or in the response of `reject`. Privacy and the identities of the caller hold for the whole call. Those that SIP itself needs, such as Via, are not allowed.',
    optional: true,
  },
  maxDurationMs: {
    schema: callDuration,
    doc: 'The call ends this long after its answer at the latest: a number of seconds, or a text such as `5m`. It holds whatever else the answer has. With a value that is invalid, such as 0, the sender gets 503.',
    optional: true,
  },
  fields: {
    schema: record(fieldValue, MAX_FIELDS),
    doc: `At most ${MAX_FIELDS} texts for \`fields\` in the CDR, by names of letters, digits, \`_\`, \`.\` and \`-\`. Empty ones are left out.`,
    optional: true,
  },
  hashKey: {
    schema: matching('a key', '.', 256),
    doc: 'Takes the place of the key of `balance: Hash`, whatever the `balance` of the target is: calls with the same key go to the same server.',
    optional: true,
  },
});

export type HookRequest = ValueOf<typeof hookRequestSchema>;
export type HookAnswer = ValueOf<typeof hookAnswerSchema>;

const ANSWER_KEYS = Object.keys(hookAnswerSchema.json.properties ?? {});
/** The status of a rejection whose own status cannot be used. */
const FORBIDDEN = 403;

/** The rejection in the JSON of an answer, if it has one, without the parts that are invalid. */
export function rejectionIn(document: unknown): HookAnswer | undefined {
  if (!isPlainObject(document) || (document['reject'] ?? false) === false) return undefined;
  const { fields, headers, reject } = document;
  const { reason, status } = isPlainObject(reject) ? reject : { reason: undefined, status: reject };
  const valid = (part: object): HookAnswer | undefined => {
    const parsed = parseHookAnswer(part);
    return parsed.ok ? parsed.value : undefined;
  };
  return {
    reject: { status: FORBIDDEN },
    ...(valid({ reject: { status, reason } }) ?? valid({ reject: { status } })),
    ...valid({ headers }),
    ...valid({ fields }),
  };
}

/** The `maxDuration` in the JSON of an answer, if it has one, in ms. */
export function durationLimitIn(document: unknown): number | 'unreadable' | undefined {
  const given = isPlainObject(document) ? (document['maxDuration'] ?? undefined) : undefined;
  return given === undefined ? undefined : (callDuration.sanitise(given) ?? 'unreadable');
}

/**
 * Reads the JSON of an answer: all its problems, or the answer. An unknown field may be the service's own word for a
 * rejection, so it is ignored only beside a `maxDuration`, which allows the call, and only if it is no typing error.
 */
export function parseHookAnswer(document: unknown): Parsed<HookAnswer> {
  const isMistyped = (key: string): boolean => (didYouMean(key, ANSWER_KEYS) ?? key) !== key;
  const isKept = ([key]: [string, unknown]): boolean => ANSWER_KEYS.includes(key) || isMistyped(key);
  const isAllowed = isPlainObject(document) && durationLimitIn(document) !== undefined;
  const at = new DocumentPosition();
  const draft = hookAnswerSchema.read(
    isAllowed ? Object.fromEntries(Object.entries(document).filter(isKept)) : document,
    at,
  );
  // Without problems the draft is complete.
  if (at.problems.length === 0) checkAnswer(draft as HookAnswer, at);
  return at.result(draft);
}

function checkAnswer(answer: HookAnswer, at: DocumentPosition): void {
  checkRejection(answer.reject, at.key('reject'));
  for (const name of Object.keys(answer.headers ?? {}))
    checkHeaderName(headerName.read(name, at.key('headers')), at.key('headers'));
  for (const name of Object.keys(answer.fields ?? {}))
    if (!/^[\w.-]{1,64}$/.test(name))
      at.key('fields').problem(
        'CONFIG_VALUE',
        'has a name with other signs than letters, digits, _, . and -',
      );
  if (answer.rewrite) checkAnswerRewrite(answer.rewrite, at.key('rewrite'));
}

function checkAnswerRewrite(rules: NonNullable<HookAnswer['rewrite']>, at: DocumentPosition): void {
  checkRewrite(rules, at);
  for (const [index, { value }] of rules.setHeaders.entries())
    headerValue.read(value, at.key('setHeaders').index(index).key('value'));
  for (const [key, rule] of Object.entries(rules))
    if ('prefixes' in rule && rule.prefixes.length > MAX_ANSWER_PREFIXES)
      at.key(key).problem('CONFIG_VALUE', `must have at most ${MAX_ANSWER_PREFIXES} prefixes`);
}
