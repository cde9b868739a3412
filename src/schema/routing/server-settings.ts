import { MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { choice, headerPattern, integer, withoutRule } from '../base/schema-value.ts';
import { list, object } from '../base/schema.ts';

const MAX_KEPT_HEADERS = 16;

/** How the servers of a target are replaced. */
const replacement = {
  schema: object({
    calls: {
      schema: choice('WithState', 'All'),
      doc: 'Which calls may get another server. WithState: those whose server has sent a key in `X-Rehome-State`. All: also those whose server has sent no such header; use it only if a second call does no harm. An empty value always withdraws the consent. Default: WithState.',
      optional: true,
    },
    keepHeaders: {
      schema: list(withoutRule(headerPattern), { maxItems: MAX_KEPT_HEADERS }),
      doc: "Headers of the caller's INVITE that the new server gets again, up to 2,048 bytes for each call. * at the end matches any rest. Credentials, Identity and the headers of the dialog are never repeated. Default: none.",
      optional: true,
    },
    giveUpAfterMs: {
      schema: duration(SECOND_MS, 5 * MINUTE_MS),
      doc: 'How long the pod looks for a new server. After that, the caller of a lost server gets a BYE, and the call of a draining one stays there. If there is a further server, one that is silent is given up after 4s, and one that rings after half of this time. Default: 10s.',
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

/** Settings of a target for what the pods do in the place of its servers. */
export const serverSettings = {
  whenServerLost: {
    schema: choice('Keep', 'HangUp', 'Replace'),
    doc: 'What happens to the calls of a server that no longer answers, or has restarted. Keep: they stay until an endpoint or a timer ends them. HangUp: the other endpoint gets a BYE with a Reason at once. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others end as with HangUp. With HangUp and Replace, a target without `probe` is probed with its defaults. Default: Keep.',
    optional: true,
  },
  whenServerDrains: {
    schema: choice('Wait', 'Replace'),
    doc: 'What happens to the calls of an address that drains. Wait: they stay until they end. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others stay. Default: Wait.',
    optional: true,
  },
  replacement,
  transfers: {
    schema: choice('Pass', 'Handle'),
    doc: 'What happens to a REFER that a server sends within a call. Pass: the other endpoint gets it. Handle: the pod calls the new party by the routes of the listener of that server, and connects the other endpoint within its dialog. Default: Pass.',
    optional: true,
  },
  dtmf: {
    schema: choice('Pass', 'RFC4733'),
    doc: 'How the servers get keys that the other endpoint sends by INFO. Pass: as that INFO. RFC4733: as RTP events, if the call goes through rtpengine. Default: Pass.',
    optional: true,
  },
} as const;
