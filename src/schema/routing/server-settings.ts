import { replacement, whenServerDrains } from './replacement-settings.ts';
import { choice } from '../base/schema-value.ts';

/** Settings of a target for what the pods do in the place of its servers. */
export const serverSettings = {
  whenServerLost: {
    schema: choice('Keep', 'HangUp', 'Replace'),
    doc: 'What happens to the calls of a server that no longer answers, or has restarted. Keep: they stay until an endpoint or a timer ends them. HangUp: the other endpoint gets a BYE with a Reason at once. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others end as with HangUp. With HangUp and Replace, a target without `probe` is probed with its defaults. Default: Keep.',
    optional: true,
  },
  whenServerDrains,
  replacement,
  transfers: {
    schema: choice('Pass', 'Handle'),
    doc: 'What happens to an in-dialog REFER from a server. Pass: the other endpoint gets it. Handle: the pod calls the new party by the routes of the listener of that server, and connects the other endpoint within its dialog. Default: Pass.',
    optional: true,
  },
  dtmf: {
    schema: choice('Pass', 'RFC4733'),
    doc: 'How the servers get DTMF digits that the other endpoint sends by SIP INFO. Pass: as that INFO. RFC4733: as RTP events, if the call goes through rtpengine. Default: Pass.',
    optional: true,
  },
} as const;
