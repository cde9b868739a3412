import { printable } from '../../common/printable.ts';
import { quoted } from '../../numbers/table-problems.ts';
import type { ColumnUse } from '../../proxy/b2bua/registrar/account-columns.ts';
import type { AccountFileSurvey } from '../../proxy/b2bua/registrar/account-table.ts';
import { plural } from '../output/list-text.ts';

const MAX_SHOWN_NUMBERS = 5;

const MEANINGS: Readonly<Record<ColumnUse, string>> = {
  name: 'login',
  password: 'password',
  ha1: 'MD5 hash of the password',
  ha1b: 'MD5 hash for a login with its domain',
  sha256: 'SHA-256 hash of the password',
  domain: 'domain, which decides between rows with one login',
  maxCalls: 'limit on outbound calls',
  number: 'the only numbers that the account may use',
  state: 'whether the account is enabled',
  unread: 'not read',
};

/** What the listener of a table adds to the meaning of its numbers. */
export interface AccountListener {
  readonly name: string;
  readonly isTrusted: boolean;
  readonly hasDialing: boolean;
}

/** How a file of accounts was read, as `--check` shows it. It has no passwords. */
export function accountReadingText(survey: AccountFileSurvey, listener: AccountListener): string {
  const { accounts, columns, disabled, name } = survey;
  const lines = [
    `${name}: ${plural(accounts, 'account')} for listener ${listener.name}${disabled === 0 ? '' : `, of which ${disabled} disabled`}`,
    ...columns.map(({ name: header, use }, at) => `  column ${at + 1} ${quoted(header)}: ${MEANINGS[use]}`),
    ...numberLines(survey, listener).map((line) => `  ${line}`),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function numberLines(
  { example, hasNationalNumbers, withNumbers }: AccountFileSurvey,
  { hasDialing, isTrusted }: AccountListener,
): string[] {
  if (!example) return [];
  const { line, numbers } = example;
  const more = numbers.length > MAX_SHOWN_NUMBERS ? ` and ${numbers.length - MAX_SHOWN_NUMBERS} more` : '';
  const inCalls = isTrusted
    ? 'the listener is trusted, so a call may have any number in From'
    : 'a call with another number in From gets 403, also an emergency call';
  return [
    `the column number restricts ${plural(withNumbers, 'account')}: a REGISTER for another number gets 403; ${inCalls}`,
    `for example, line ${line} has ${numbers.slice(0, MAX_SHOWN_NUMBERS).join(', ') || 'no usable number'}${more}`,
    ...(hasNationalNumbers && !hasDialing
      ? ['the listener has no dialing, so a national number does not match its international form']
      : []),
  ];
}
