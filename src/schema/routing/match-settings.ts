import { isPlainObject } from '../../common/plain-object.ts';
import type { JsonSchema } from '../base/json-schema.ts';
import {
  list,
  MAX_ENTRIES,
  MAX_TABLE_ENTRIES,
  object,
  oneOrList,
  record,
  type Schema,
  type ValueOf,
} from '../base/schema.ts';
import { choice, line, network, numberLike, withoutRule } from '../base/schema-value.ts';

const MAX_HEADERS = 16;

/** The methods of a route without `match.methods`. */
export const DEFAULT_METHODS: readonly string[] = ['INVITE', 'MESSAGE'];

const pattern = withoutRule(line);
const patternList = list(pattern, { minItems: 1, maxItems: MAX_TABLE_ENTRIES });
const EITHER: JsonSchema = { oneOf: [patternList.json, pattern.json] };

const patterns = { ...oneOrList(pattern, patternList), json: EITHER };

/**
 * The schema of `requestUri`, which takes one pattern and no list. It has the type string in the CRD, on which typed
 * clients rely.
 */
const onePattern: Schema<string> = {
  ...numberLike(line),
  read(given, at): string | undefined {
    if (!Array.isArray(given)) return line.read(given, at);
    at.problem('CONFIG_TYPE', 'takes one pattern: write a list as requestUris');
    return undefined;
  },
};

// The API server would drop a header without a pattern, and the route would take more requests.
const headerPatterns = record({ ...patterns, json: { ...EITHER, nullable: true } }, MAX_HEADERS);
const headers: typeof headerPatterns = {
  ...headerPatterns,
  read(given, at) {
    if (isPlainObject(given) && Object.keys(given).length === 0)
      at.problem('CONFIG_VALUE', 'must have at least 1 entries');
    return headerPatterns.read(given, at);
  },
};

/** The conditions of a route. */
export const match = object({
  methods: {
    schema: list(
      choice('INFO', 'INVITE', 'MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH', 'REFER', 'REGISTER', 'SUBSCRIBE'),
      {
        minItems: 1,
        maxItems: MAX_ENTRIES,
      },
    ),
    doc: 'Methods of the requests. Without it, INVITE and MESSAGE. OPTIONS that no route takes, or that ask for the pod itself, are answered by the pod; PUBLISH, REFER, REGISTER and SUBSCRIBE without a route get 405. NOTIFY and INFO mean those outside dialogs, such as a notice of voicemail; without a route they get 481. A REFER makes phones call any number: name its sources.',
    optional: true,
  },
  requestUri: {
    schema: onePattern,
    doc: 'Pattern for the Request-URI, in any letter case: `user`, `user@host` or `user@host:port`, such as `+49*` or `*@example.com`. The only wildcard is `*`, for any text; `%2A` is the star key. The number of a tel URI counts as its user. A pattern without `@` is also compared with all of user@host, or with the host if there is no user. `sips:`, `tel:` or `urn:` before a pattern limits it to that scheme. URI parameters are not compared. For a list of patterns, use `requestUris`.',
    optional: true,
  },
  requestUris: {
    schema: patterns,
    doc: 'Patterns as in `requestUri`, one of which matches the Request-URI. If a route has both settings, a pattern of either is enough.',
    optional: true,
  },
  from: {
    schema: patterns,
    doc: 'Pattern for the URI in From (the caller ID), as in `requestUri`, or a list of which one matches. Any caller can forge its From.',
    optional: true,
  },
  to: { schema: patterns, doc: 'The same for the URI in To.', optional: true },
  assertedIdentity: {
    schema: patterns,
    doc: 'The same for the SIP and tel URIs in P-Asserted-Identity; one of them is enough. It needs a trusted listener.',
    optional: true,
  },
  account: {
    schema: patterns,
    doc: "Pattern for the account whose password the sender has proven, in any letter case, or a list of which one matches. The only wildcard is `*`, so `'*'` takes every account, and no sender without an account.",
    optional: true,
  },
  headers: {
    schema: headers,
    doc: "Headers that the request has, by name, each with a pattern for its value or a list of which one matches. The only wildcard is `*`, so `'*'` asks only for the header. Letter case does not count. Each field of a repeated header, and each element of a comma list, is a value.",
    optional: true,
  },
  source: {
    schema: list(network, { minItems: 1, maxItems: MAX_TABLE_ENTRIES }),
    doc: 'Networks, one of which contains the source address.',
    optional: true,
  },
});

/** The conditions of a route, as a config has them. */
export type RouteMatch = ValueOf<typeof match>;

/** A setting with one pattern, several or none, as a list. */
export function patternsIn<Entry = string>(
  given: string | readonly Entry[] = [],
): readonly (Entry | string)[] {
  return typeof given === 'string' ? [given] : given;
}
