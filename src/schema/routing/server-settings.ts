import { replacement, whenServerDrains } from './replacement-settings.ts';
import { choice } from '../base/schema-value.ts';

/** Settings of a target for the calls of a server that goes away. */
export const serverSettings = {
  whenServerLost: {
    schema: choice('Keep', 'HangUp', 'Replace'),
    doc: 'What happens to the calls of a server that no longer answers, or has restarted. Keep: they stay until an endpoint or a timer ends them. HangUp: the other endpoint gets a BYE with a Reason at once. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others end as with HangUp. With HangUp and Replace, a target without `probe` is probed with its defaults. Default: Keep.',
    optional: true,
  },
  whenServerDrains,
  replacement,
} as const;
