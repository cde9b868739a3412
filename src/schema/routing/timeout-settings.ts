import { HOUR_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { object } from '../base/schema.ts';

const limit = duration(100, HOUR_MS);

/** Field `timeouts` of a target. */
export const timeouts = {
  schema: object({
    ringingMs: {
      schema: limit,
      doc: 'Time from the INVITE until a response other than 100 Trying.',
      optional: true,
    },
    answerMs: { schema: limit, doc: 'Time from the INVITE until the final response.', optional: true },
  }),
  doc: 'How long a new call waits at each address. The pod then cancels it there, and tries the next address or target; after the last, the caller gets 408. Without them, an address that has responded has 190 s for each further response.',
  optional: true,
} as const;
