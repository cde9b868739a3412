import { HOUR_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { Invalid, list, MAX_ENTRIES, object, quoted, value, type Schema } from '../base/schema.ts';

/** A status code, a class of them such as `5xx`, or a Q.850 cause such as `cause 34`. */
export type StatusPattern = number | string;

const PATTERN = '^([456]([0-9]{2}|[xX]{2})|cause ([1-9][0-9]?|1[01][0-9]|12[0-7]))$';
const EXPECTED =
  'a status code from 400 to 699, one of 4xx, 5xx and 6xx, or a Q.850 cause such as "cause 34"';

const statusPattern: Schema<StatusPattern> = value<StatusPattern>(
  {
    oneOf: [
      { type: 'integer', minimum: 400, maximum: 699 },
      { type: 'string', pattern: PATTERN, maxLength: 9 },
    ],
  },
  (given) => {
    const text = typeof given === 'number' || typeof given === 'string' ? String(given) : '';
    if (!new RegExp(PATTERN).test(text))
      return new Invalid('CONFIG_VALUE', `must be ${EXPECTED}, is ${quoted(given)}`);
    return Number(text) || text.toLowerCase();
  },
);

/** The statuses after which a request goes to the next address or target. */
export const statusPatterns: Schema<readonly StatusPattern[]> = list(statusPattern, {
  maxItems: MAX_ENTRIES,
});

/**
 * The statuses that `4xx` does not cover. They ask the sender to repeat its request with a password or a longer
 * interval, so they have to reach it.
 */
const FOR_SENDER: readonly number[] = [401, 407, 422, 423];

/** Whether a `nextOn` has the status of a response, or the Q.850 cause in its Reason, which is 0 for none. */
export function listsResponse(nextOn: readonly StatusPattern[], status: number, cause: number): boolean {
  if (nextOn.includes(status)) return true;
  if (status < 400 || FOR_SENDER.includes(status)) return false;
  return (
    nextOn.includes(`${String(Math.floor(status / 100))}xx`) || nextOn.includes(`cause ${String(cause)}`)
  );
}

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
