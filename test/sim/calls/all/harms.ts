import type { Rule, Violation } from '../judge.ts';
import { isGivenUp, type History } from '../rules/history.ts';

/** No number of failures may break these. */
export const SAFETY: readonly Rule[] = [
  'no pod denies a call that a living pod carries',
  'no call has two bills that do not say so',
  'no request reaches another account',
  'no call ends on the word of a third party',
  'a server with FirstOnly gets nothing else',
  'every wait ends',
];

/** Nor may any load break these, if nothing else fails. */
export const UNDER_ANY_LOAD: readonly Rule[] = [
  'the messages of an endpoint keep their order',
  'a request reaches the other end once',
  'an INVITE has one final response',
  'an INVITE that has got a response gets a final one',
  'a refused call reaches no callee',
  'a call has one CDR',
];

const REFUSED = 'a new call is not refused for a failure';
const OUTLIVED = 'a call outlives its server';
export const REHOMED = 'a call is re-homed within seconds';
export const MOVED = 'a call stays at its pod';
export const UNREACHED = 'a call to a peer rings there';

/**
 * The harms that `suspectAfter` must not make more frequent. The time for a re-home grows with it. So do the requests and
 * new calls that meet a silent pod, whose harm therefore has no bound.
 */
export const WITH_ANY_TIMEOUT: readonly string[] = [
  REHOMED,
  'no live call gets a BYE or 481',
  'a call is up at both ends or at none',
  'a call works after the healing',
  'the ends of a call hear each other',
  'an answered call is not rung again',
  'wrong, missing or second CDR',
  'no final response',
];

/** What people notice when each rule is broken. */
const KINDS = {
  'call dropped or half up': [
    'no live call gets a BYE or 481',
    'no endpoint has to give a call up',
    'a hang-up reaches the other end',
    'a session is refreshed in time',
    'a call is up at both ends or at none',
    'a call works after the healing',
    'the ends of a call hear each other',
    'an end is told a media port of another end',
    'a call with consent goes on',
    'a transfer leaves exactly one other party',
    'a transferred call has a codec and the directions that its ends want',
    'without holds, a call has the media that it began with',
    OUTLIVED,
  ],
  'wrong, missing or second CDR': [
    'a call has one CDR',
    'a CDR has the true status',
    'a CDR has the true cause',
    'a CDR has the true times',
    'an estimated bill is close to the truth',
    'a CDR lists servers that have answered',
    'a dialled leg has a CDR that names the first call',
  ],
  'no final response': ['an INVITE that has got a response gets a final one'],
  'rung twice, or left in silence': [
    'a callee has one live dialog',
    'an answered call is not rung again',
    'a callee who has picked up is not rung again',
    'a callee who has picked up is not left in silence',
    'nobody is rung for an INVITE that has timed out',
    'a refused call reaches no callee',
    'nobody who has picked up is rung again',
    'nobody is called again without consent',
  ],
  'new call failed': [
    'a new call gets its true outcome',
    'a new call rings or is refused within seconds',
    REFUSED,
    UNREACHED,
  ],
  'request lost, doubled or overtaken': [
    'a request is answered',
    'a request reaches the other end once',
    'the messages of an endpoint keep their order',
    'every 2xx to an INVITE is acknowledged',
    'a CANCEL finds its ringing call',
    'a referrer gets a final NOTIFY',
  ],
  'other breach of a rule': [],
} satisfies Record<string, readonly string[]>;

export type HarmKind = keyof typeof KINDS;
export const HARM_KINDS = Object.keys(KINDS) as HarmKind[];

/** A violation of one of the judge's rules, or of one that only an undisturbed call keeps. */
export type Harm = Omit<Violation, 'rule'> & {
  readonly rule: Rule | typeof REFUSED | typeof OUTLIVED | typeof REHOMED | typeof MOVED | typeof UNREACHED;
};

export function kindOf(rule: string): HarmKind {
  return HARM_KINDS.find((kind) => (KINDS[kind] as string[]).includes(rule)) ?? 'other breach of a rule';
}

export function isDrop({ rule }: Pick<Harm, 'rule'>): boolean {
  return kindOf(rule) === 'call dropped or half up';
}

/** The failures of a call in which the pods have broken no rule of SIP. The configured limit on calls is none. */
export function* failuresIn(history: History): Generator<Harm> {
  const { call, cdrs, hangUps, outcome, staying } = history;
  const rule = cdrs.at(-1)?.rule;
  if (outcome?.message.status === 503 && rule !== 'route_call_limit')
    yield { call, rule: REFUSED, entry: outcome, text: `came from the rule "${rule ?? ''}"` };
  if (!staying) return;
  const endMs = history.endOf(staying);
  const isWanted = history.isOrderedAt(endMs) || hangUps.some((bye) => bye.atMs <= endMs && !isGivenUp(bye));
  if (!isWanted && history.hasLostServerAt(endMs))
    yield { call, rule: OUTLIVED, entry: staying, text: 'began a call that died with its server' };
}
