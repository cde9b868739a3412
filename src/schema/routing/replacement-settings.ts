import { MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { list, object } from '../base/schema.ts';
import { choice, headerPattern, integer, withoutRule } from '../base/schema-value.ts';

const MAX_KEPT_HEADERS = 16;

/** What happens to the calls of a server that drains. */
export const whenServerDrains = {
  schema: choice('Wait', 'Replace'),
  doc: 'What happens to the calls of an address that drains. Wait: they stay until they end. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others stay. Default: Wait.',
  optional: true,
} as const;

/** How the servers of a target are replaced. */
export const replacement = {
  schema: object({
    calls: {
      schema: choice('WithState', 'All'),
      doc: 'Which calls may get another server. WithState: calls whose server has sent a key in `X-Rehome-State`. All: also calls whose server has sent no such header; use it only if a second call does no harm. An empty value always withdraws the consent. Default: WithState.',
      optional: true,
    },
    keepHeaders: {
      schema: list(withoutRule(headerPattern), { maxItems: MAX_KEPT_HEADERS }),
      doc: "Headers of the caller's INVITE that the new server gets again, up to 2,048 bytes for each call. * at the end matches any rest. Credentials, Identity and the headers of the dialog are never repeated. Default: none.",
      optional: true,
    },
    giveUpAfterMs: {
      schema: duration(SECOND_MS, 5 * MINUTE_MS),
      doc: 'How long the pod looks for a new server. After that, the caller of a lost server gets a BYE, and the call of a draining server stays there. If there is a further server, a silent server is given up after 4s, and a ringing server after half of this time. Default: 10s.',
      optional: true,
    },
    maxPerCall: {
      schema: integer(1, 100),
      doc: 'Maximum number of new servers for one call, since one call may crash every server. A server counts unless it has refused the call or could not be reached. Moves by hand do not count. Default: 3.',
      optional: true,
    },
  }),
  doc: 'How a call gets another server, with `whenServerLost: Replace`, `whenServerDrains: Replace` or `rehome move-calls --to-server`.',
  optional: true,
} as const;
