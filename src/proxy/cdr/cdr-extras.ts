import { flat } from '../../common/flat.ts';
import { hasOpenAttempt } from '../../dialog/record/billing.ts';
import type { FailedAttempt } from '../../dialog/record/billing-record.ts';
import { maskSecrets } from '../../dialog/privacy/mask-secrets.ts';
import type { DialogRecord } from '../../dialog/record/record.ts';
import type { KeptHeader } from '../../dialog/record/transfer-record.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { SipMessage } from '../../sip/index.ts';
import { maskCredentialValues } from '../base/credential-headers.ts';
import { textOf, unmaskedTextOf } from './cdr-text.ts';

/**
 * How many characters of a header value are kept. It is more than a CDR shows, so that a secret that crosses the end of
 * the shown part is still recognised and masked.
 */
const MAX_KEPT = 512;

type Attempt = Cdr['attempts'][number];

/** The values of the headers with these names, as a record keeps them. */
export function headersForCdr(invite: SipMessage, names: readonly string[]): KeptHeader[] {
  return names
    .map((name) => ({ name, value: flat(invite.allNamed(name).join(', ').slice(0, MAX_KEPT)) }))
    .filter(({ value }) => value !== '');
}

/**
 * Turns headers or hook fields into an object for a CDR, with secrets masked. Of two with the same name, the first
 * counts. Each value is masked together with its name, since some secrets are only recognised by their header.
 */
export function namedTexts(texts: readonly KeptHeader[] | undefined): Record<string, string> {
  if (!texts?.length) return {};
  const masked = ({ name, value }: KeptHeader): string =>
    maskCredentialValues(maskSecrets(`\r\n${name}: ${value}`)).slice(name.length + 4);
  const first = texts.filter(({ name }, index) => texts.findIndex((each) => each.name === name) === index);
  return Object.fromEntries(first.map((each) => [each.name, unmaskedTextOf(masked(each))]));
}

/** The fields of a CDR that come from the call's row in a number table. */
export function rowFields({ terms }: Pick<DialogRecord, 'terms'>): Pick<Cdr, 'prefix' | 'rate' | 'row'> {
  const { pattern = '', place = '', rate = '' } = terms?.row ?? {};
  return { row: textOf(place), prefix: pattern, rate };
}

/** All attempts of a call. `last` is what its CDR says about the INVITE that was sent last. */
export function attemptsOf(
  record: DialogRecord,
  last: Pick<Cdr, 'cause' | 'destination' | 'start' | 'status' | 'target'> & { endMs: number },
  timeAfter: (ms: number) => string,
): Attempt[] {
  const { answeredMs, attempts = [], createdMs, legs } = record;
  const ended: readonly (Omit<Attempt, 'cause' | 'durationMs' | 'start'> &
    Pick<FailedAttempt, 'afterMs' | 'cause'>)[] =
    answeredMs > 0 || hasOpenAttempt(record)
      ? [
          ...attempts,
          {
            target: answeredMs > 0 ? last.target : legs[1].target,
            address: last.destination,
            status: last.status,
            outcome: answeredMs > 0 ? 'answered' : unansweredOutcome(last.cause),
            afterMs: Math.round((answeredMs || last.endMs) - createdMs),
          },
        ]
      : attempts;
  return ended.map(({ address, afterMs, cause = 0, outcome, status, target }, index) => {
    const beganMs = ended[index - 1]?.afterMs ?? 0;
    const start = index === 0 ? last.start : timeAfter(beganMs);
    return { target, address, status, cause, outcome, start, durationMs: Math.max(0, afterMs - beganMs) };
  });
}

function unansweredOutcome(cause: Cdr['cause']): Attempt['outcome'] {
  if (cause === 'cancelled' || cause === 'rejected') return cause;
  return cause === 'unanswered' ? 'timeout' : 'failover';
}
