import type { FixedLimit } from './fixed-limits.ts';

/** The fixed limits of the replacement of servers. */
export const REPLACEMENT_LIMITS: readonly FixedLimit[] = [
  {
    what: 'the key in `X-Rehome-State`',
    constant: ['policy/replacement/consent.ts', 'MAX_KEY_BYTES'],
    unit: 'bytes',
    beyond: 'The consent is withdrawn, and an INFO gets 400.',
  },
  {
    what: 'the headers of a call in `replacement.keepHeaders`',
    constant: ['policy/replacement/kept-headers.ts', 'MAX_KEPT_BYTES'],
    unit: 'bytes',
    beyond: 'Those that do not fit are left out.',
  },
  {
    what: 'replaced servers in a CDR',
    constant: ['policy/replacement/steps.ts', 'MAX_FORMER_SERVERS'],
    beyond: 'The first one and the last ones are listed.',
  },
];
