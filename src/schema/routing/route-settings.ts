import { DAY_MS, SECOND_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { callLimits } from '../config/limit-settings.ts';
import { match } from './match-settings.ts';
import { statusPatterns, timeouts } from './next-on.ts';
import { numbers } from './number-settings.ts';
import { rewrite } from './rewrite-settings.ts';
import { list, MAX_ENTRIES, object, type Schema } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import {
  flag,
  integer,
  listenerName,
  matching,
  name,
  targetName,
  withoutRule,
} from '../base/schema-value.ts';
import { ask, clusterHook, hook } from './service-settings.ts';

/** The most Contacts of a redirect. Each gets a `q` that is 0.1 lower than the one before. */
const MAX_CONTACTS = 10;

const USER = "([A-Za-z0-9_.!~*'()&=+$,;?/-]|%[0-9A-Fa-f]{2})+";
const HOST_PORT = '([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?';
const PARAMETERS = "(;[A-Za-z0-9_.!~*'()%/:&+$=\\[\\]-]+)*";
const contact = withoutRule(
  matching(
    'a URI such as sip:100@pbx.example, or sip:pbx.example to keep the dialled user',
    `^(sips?:(${USER}@)?${HOST_PORT}|tel:[0-9+*().-]+)${PARAMETERS}$`,
    256,
  ),
);
const phrase = withoutRule(matching('a line of text', '^[^\\x00-\\x1f\\x7f]+$', 100));

/** A limit on the duration of one call. */
export const callDuration: Schema<number> = duration(SECOND_MS, 30 * DAY_MS);

/** A response by which a request is refused. */
export const rejection = object({
  status: { schema: integer(400, 699), doc: 'Status code, such as 403. 401 and 407 are not possible.' },
  reason: {
    schema: phrase,
    doc: 'Reason phrase. Without it, the standard phrase of the status.',
    optional: true,
  },
});

/** What a route has in a config file and in a SipCluster. */
const routeFields = {
  from: { schema: listenerName, doc: 'Name of the listener that received the request.' },
  match: {
    schema: match,
    doc: 'Further conditions. All of them must hold.',
    optional: true,
  },
  to: {
    schema: targetName,
    doc: 'Name of the target that the request is sent to. A route has exactly one of `to`, `numbers`, `reject` and `redirect`, or both `to` and `numbers`.',
    optional: true,
  },
  numbers,
  reject: {
    schema: rejection,
    doc: 'The pod refuses the request with this response.',
    optional: true,
  },
  redirect: {
    schema: object({
      contacts: {
        schema: list(contact, { minItems: 1, maxItems: MAX_CONTACTS }),
        doc: 'SIP or tel URIs, the preferred one first. One without a user gets the dialled user, after the `rewrite.requestUri` of the route.',
      },
    }),
    doc: 'The pod answers the request with 302 and these Contacts.',
    optional: true,
  },
  overflow: {
    schema: list(withoutRule(targetName), { maxItems: MAX_ENTRIES }),
    doc: 'Further targets, in this order, for calls and other out-of-dialog requests that the target in `to` or `numbers` cannot take: it has no room (its `maxCalls` or `callsPerSecond`), cannot be reached, or answers 408 or 5xx before the callee rings (`nextOn` chooses other statuses). If all are full, the caller gets 503 with Retry-After. REGISTER needs a route of its own then, whose `overflow` names registrars.',
    optional: true,
  },
  nextOn: {
    schema: statusPatterns,
    doc: 'Takes the place of the `nextOn` of each target, for the requests of this route.',
    optional: true,
  },
  timeouts: {
    ...timeouts,
    doc: 'Each takes the place of that in the `timeouts` of a target, for the calls of this route.',
  },
  maxDurationMs: {
    schema: callDuration,
    doc: 'Maximum duration of its answered calls, which then get a BYE. If a hook or `calls.maxDuration` sets a shorter limit, the shortest limit applies.',
    optional: true,
  },
  via: {
    schema: listenerName,
    doc: 'Name of the listener that sends the request. This leg of the call stays on it. A route needs none if it has `reject`, `redirect`, or a table whose rows all reject.',
    optional: true,
  },
  media: {
    schema: targetName,
    doc: 'Name of a target with `mediaRelays`. The media of the calls then flows through one of these relays. Without it, the endpoints send their media to each other.',
    optional: true,
  },
  shardGroup: {
    schema: name,
    doc: 'Group of DialogShards that carry the calls of this route. Without it, the calls get shards of no group.',
    optional: true,
  },
  rewrite,
  ...callLimits,
  admitFirst: {
    schema: flag,
    doc: 'An overloaded pod takes the requests that this route leads to a target before all other new requests, and refuses them last. Emergency numbers get that without this setting. Limits such as `maxCalls` still apply to other numbers.',
    optional: true,
  },
  ask,
} as const;

/** A route for requests outside dialogs. */
export const route = object({ ...routeFields, hook });

/** A route in a SipCluster, whose hook names Secrets instead of files. */
export const clusterRoute = object({ ...routeFields, hook: clusterHook });

/** A route as a config has it. */
export type RouteConfig = ValueOf<typeof route>;
/** A route as a SipCluster has it. */
export type ClusterRoute = ValueOf<typeof clusterRoute>;
