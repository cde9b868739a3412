// A target may read a number in several ways: as national or international, with or without a technical prefix or its
// phone-context. This file lists those readings, so that `Blocks` can check each against the routes that reject numbers.

import { countryCodeOf, type Dialing } from '../../../common/phone-number.ts';
import { globalNumberIn } from '../../../dialog/addresses/uri-number.ts';
import { possibleE164sOf } from '../../../numbers/carrier-variants.ts';
import { afterExit, domesticPartOf, e164Of, isWholeGlobal } from '../../../numbers/dialing.ts';
import { dialledIn } from '../../../numbers/number-keys.ts';
import { calledBy } from './matching/called.ts';
import { e164In } from './matching/request-numbers.ts';
import type { NumberForm } from './number-forms.ts';

/** One way in which a target may interpret the number in a Request-URI. */
export interface Reading {
  /** Its spellings, as patterns see them. */
  readonly users: readonly string[];
  /** Beginnings that the caller has not chosen. A pattern that matches one of them alone says nothing about this number. */
  readonly given: readonly string[];
  /** Whether digits without `+` lack a country code: they have a known E.164, or a rule of the config has made them. */
  readonly isLocal?: boolean;
}

/** How the sender of a request and its target write numbers. */
export interface Habits {
  readonly sender: Dialing | undefined;
  readonly receiver: Dialing | undefined;
}

/** All ways in which a target may interpret these forms of a number. */
export function readingsOf(forms: readonly NumberForm[], habits: Habits): Reading[] {
  const leaving = forms.at(-1)?.user ?? '';
  // A form that does not reach the target, not even behind a prefix, means what it means to the sender.
  return forms
    .filter((form) => !isStripped(form, habits))
    .flatMap((form) =>
      readingsBy(leaving.endsWith(form.user) ? habits.receiver : habits.sender, form, habits),
    );
}

/** Whether the config has taken only the `+` from a whole number. Such digits are the pod's own, and have no reading but that number. */
function isStripped({ madeFrom, user }: NumberForm, { sender }: Habits): boolean {
  return madeFrom !== undefined && afterExit(madeFrom.user, sender) === user && isWholeGlobal(user);
}

/** The reading of a number that stood behind the country code of the dialled one, and has come to the front: 0033… from +49033…. */
export function uncoveredIn(dialled: string, { user }: NumberForm, habits: Habits): Reading | undefined {
  const uncovered = afterExit(user, habits.receiver);
  const global = dialled.startsWith('+') ? dialled.slice(1) : (afterExit(dialled, habits.sender) ?? '');
  if (uncovered === undefined || !global.endsWith(uncovered)) return undefined;
  const cutOff = global.slice(0, -uncovered.length);
  const isWhole = cutOff.length <= countryCodeOf(global).length && !cutOff.startsWith('0');
  return isWhole ? undefined : { users: [user, `+${uncovered}`], given: [] };
}

function readingsBy(dialing: Dialing | undefined, form: NumberForm, habits: Habits): Reading[] {
  const { uri, user } = form;
  // The number is also read without its phone-context, which a target may ignore.
  const globals = [
    globalNumberIn(uri),
    e164In(uri, dialing),
    dialing && e164Of(dialledIn(user), dialing),
  ].filter((each) => each !== undefined);
  const spellings = calledBy({ method: '', requestUri: uri.text, target: uri }).users;
  const prefix = addedPrefixOf(form, habits);
  // Without `dialing` of the sender, `+*` stands for foreign numbers.
  const isDomestic = dialing && globals.every((each) => domesticPartOf(each, dialing) !== undefined);
  const plus = isDomestic && !habits.sender && !user.startsWith('+') ? ['+'] : [];
  return [
    {
      users: [...new Set([...spellings, ...globals])],
      given: prefix === '' ? plus : [prefix, ...plus],
      isLocal: dialing !== undefined || form.madeFrom !== undefined,
    },
    // An exception for one spelling must not hide a block of another.
    ...[...new Set(globals)].filter((each) => each !== user).map((each) => ({ users: [each], given: plus })),
    ...(dialing && prefix === '' ? guessesOf(form, dialing) : []),
  ];
}

/**
 * Guesses the E.164 numbers that a target may take these digits for. Each country code counts as `given`, since a guess
 * is not enough for the block of a whole country.
 */
function guessesOf({ user }: NumberForm, dialing: Dialing): Reading[] {
  const [digits] = /^\+?\d+/.exec(dialledIn(user)) ?? [];
  if (digits === undefined) return [];
  return possibleE164sOf(digits, dialing).map((each) => ({
    users: [each],
    given: [`+${countryCodeOf(each.slice(1))}`],
  }));
}

/**
 * What the config has put before a number that it has otherwise kept: a technical prefix, a country code or a trunk prefix. '' for none, and
 * for the prefix for abroad, after which the caller chooses the country.
 */
function addedPrefixOf({ madeFrom, user }: NumberForm, { receiver, sender }: Habits): string {
  if (!madeFrom) return '';
  const e164 = e164In(madeFrom.uri, sender ?? receiver);
  const global = afterExit(madeFrom.user, sender);
  const kept = [
    e164 && receiver && domesticPartOf(e164, receiver),
    madeFrom.user,
    global ?? madeFrom.user.replace(/^0/, ''),
    global?.slice(countryCodeOf(global).length),
  ].find((each) => each && user.endsWith(each));
  const prefix = kept ? user.slice(0, -kept.length) : '';
  return afterExit(`${prefix}1`, receiver) === '1' ? '' : prefix;
}
