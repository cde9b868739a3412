import { list, MAX_TABLE_ENTRIES, object, type ValueOf } from '../base/schema.ts';
import {
  choice,
  headerName,
  headerPattern,
  host,
  integer,
  line,
  matching,
  numberLike,
  withoutRule,
} from '../base/schema-value.ts';

const MAX_HEADERS = 16;
const MAX_PARAMETERS = 16;

/**
 * The characters of a URI parameter's name and value (RFC 3261 §25.1). A name may have no escapes and no asterisk here.
 */
const NAME = "[A-Za-z0-9_.!~'+-]";
const VALUE = "([A-Za-z0-9_.!~*'()/:&+$\\[\\]-]|%[0-9A-Fa-f]{2})+";
const parameterPattern = withoutRule(
  matching('the name of a URI parameter, or its beginning and * as in x-*', `^(${NAME}+|${NAME}*\\*)$`, 64),
);
const parameter = withoutRule(
  matching('a URI parameter without its semicolon, such as user=phone', `^${NAME}+(=${VALUE})?$`, 256),
);

/** Digits and signs of a dialled number. */
export const DIALLED = '^[+*#0-9]*$';
const digits = numberLike(matching('the beginning of a telephone number, such as +49', DIALLED, 32));

const USER_FIELDS = [
  'RequestUri',
  'From',
  'To',
  'AssertedIdentity',
  'PreferredIdentity',
  'RemotePartyId',
  'Diversion',
] as const;

/** A part of a request that has a user or number. */
export const userField = choice(...USER_FIELDS);
export type UserField = ValueOf<typeof userField>;

const address = object({
  copyFrom: {
    schema: choice(...USER_FIELDS, 'FirstCalled'),
    doc: 'Field whose user, as it was received, replaces the current user part. A missing header is created. Only a transfer has `FirstCalled`.',
    optional: true,
  },
  format: {
    schema: choice('E164', 'International', 'National'),
    doc: 'Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456.',
    optional: true,
  },
  prefixes: {
    schema: list(
      object({
        strip: {
          schema: digits,
          doc: 'Prefix to remove, in quotes. Without it, all numbers match.',
          default: '',
        },
        add: { schema: digits, doc: 'Prefix to add instead, in quotes. `#` is sent as `%23`.', default: '' },
        length: { schema: integer(1, 32), doc: 'Digits that the whole number must have.', optional: true },
      }),
      { maxItems: MAX_TABLE_ENTRIES },
    ),
    doc: 'Prefixes of telephone numbers. Only the first entry that matches the number applies. User parts that are not numbers stay.',
    default: [],
  },
  user: {
    schema: numberLike(
      matching('the user part of a SIP URI, such as alice', "^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$", 256),
    ),
    doc: 'New user part, such as the name of an account.',
    optional: true,
  },
  domain: {
    schema: host,
    doc: 'Host name or address, instead of the given one and its port. A tel URI becomes a SIP URI.',
    optional: true,
  },
  removeParameters: {
    schema: list(parameterPattern, { maxItems: MAX_PARAMETERS }),
    doc: 'Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.',
    optional: true,
  },
  setParameters: {
    schema: list(parameter, { maxItems: MAX_PARAMETERS }),
    doc: 'URI parameters that are then added or replaced, such as `user=phone`. Only a SIP URI with a user part gets `user`.',
    optional: true,
  },
});

const rewritten = (what: string): { schema: typeof address; doc: string; optional: true } => ({
  schema: address,
  doc: what,
  optional: true,
});

/** How requests are changed on their way to a target. */
export const rewrite = {
  schema: object({
    requestUri: rewritten('Changes to the Request-URI.'),
    from: rewritten('Changes to the URI in From. An anonymous one (RFC 3323) stays.'),
    to: rewritten('Changes to the URI in To.'),
    assertedIdentity: rewritten('Changes to the URIs in P-Asserted-Identity.'),
    preferredIdentity: rewritten('Changes to the URIs in P-Preferred-Identity.'),
    diversion: rewritten('Changes to the URIs in Diversion.'),
    identities: rewritten(
      'Changes to From, P-Asserted-Identity, P-Preferred-Identity and Remote-Party-ID, as far as their own rules set nothing else. Its `format` and `prefixes` also hold for Diversion, History-Info and Referred-By, and its `domain` for Referred-By.',
    ),
    removeHeaders: {
      schema: list(withoutRule(headerPattern), { maxItems: MAX_HEADERS }),
      doc: 'Headers that are removed. * at the end matches any rest. Headers that SIP itself needs, such as Via, are never removed.',
      default: [],
    },
    setHeaders: {
      schema: list(
        object({
          name: { schema: headerName, doc: 'Name of the header.' },
          value: {
            schema: numberLike(line),
            doc: 'Its value. In a config, `{caller}`, `{called}`, `{account}` and `{header:Name}` stand for parts of the first request. If the request lacks a part, or withholds it for privacy, the header is removed.',
          },
        }),
        { maxItems: MAX_HEADERS, keys: ['name'] },
      ),
      doc: 'Headers that are added, or replaced if the request has them.',
      default: [],
    },
  }),
  doc: 'Changes to what is sent to the target in calls to it, not in calls from it. The other end of the call does not see them: it keeps its own From and To. `rehome plan --message` shows a request before and after.',
  optional: true,
} as const;

/** How requests are changed on their way to a target. */
export type RewriteConfig = ValueOf<(typeof rewrite)['schema']>;
/** How one address of a request, such as From, is rewritten. */
export type AddressRewriteConfig = ValueOf<typeof address>;
