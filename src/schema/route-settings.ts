import { callLimits } from './limit-settings.ts';
import { rewrite } from './rewrite-settings.ts';
import { list, MAX_ENTRIES, MAX_TABLE_ENTRIES, object } from './schema.ts';
import type { ValueOf } from './schema.ts';
import { choice, line, listenerName, name, network, numberLike, targetName } from './schema-value.ts';

/** A route for requests outside dialogs. */
export const route = object({
  from: { schema: listenerName, doc: 'Name of the listener that received the request.' },
  match: {
    schema: object({
      methods: {
        schema: list(
          choice(
            'INFO',
            'INVITE',
            'MESSAGE',
            'NOTIFY',
            'OPTIONS',
            'PUBLISH',
            'REFER',
            'REGISTER',
            'SUBSCRIBE',
          ),
          {
            minItems: 1,
            maxItems: MAX_ENTRIES,
          },
        ),
        doc: 'Methods of the requests. Without it, INVITE and MESSAGE. OPTIONS that no route takes, or that ask for the pod itself, are answered by the pod; PUBLISH, REFER, REGISTER and SUBSCRIBE without a route get 405. NOTIFY and INFO mean those outside dialogs, such as a notice of voicemail; without a route they get 481. A REFER makes phones call any number: name its sources.',
        optional: true,
      },
      requestUri: {
        schema: numberLike(line),
        doc: 'Pattern for the Request-URI, in any letter case: `user`, `user@host` or `user@host:port`, such as `+49*` or `*@example.com`. The only wildcard is `*`, for any text; `%2A` is the star key. The number of a tel URI counts as its user. A pattern without `@` is also compared with all of user@host, or with the host if there is no user. `sips:`, `tel:` or `urn:` before a pattern limits it to that scheme. URI parameters are not compared.',
        optional: true,
      },
      source: {
        schema: list(network, { minItems: 1, maxItems: MAX_TABLE_ENTRIES }),
        doc: 'Networks, one of which contains the source address.',
        optional: true,
      },
    }),
    doc: 'Further conditions. All of them must hold.',
    optional: true,
    mayBeEmpty: true,
  },
  to: { schema: targetName, doc: 'Name of the target that the request is sent to.' },
  overflow: {
    schema: list(targetName, { maxItems: MAX_ENTRIES }),
    doc: 'Further targets, in this order, for calls and other requests outside calls that the target in `to` cannot take: it has no room (its `maxCalls` or `callsPerSecond`), cannot be reached, or answers 408 or 5xx before the callee rings. If all are full, the caller gets 503 with Retry-After. REGISTER needs a route of its own then, whose `overflow` names registrars.',
    optional: true,
  },
  via: {
    schema: listenerName,
    doc: 'Name of the listener that sends the request. This leg of the call stays on it.',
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
});

/** A route as a config has it. */
export type RouteConfig = ValueOf<typeof route>;
