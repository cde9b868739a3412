import { beforeAll, describe, expect, it } from '@jest/globals';
import { CallWorld } from '../call-world.ts';
import { SipText } from '../endpoints/sip-text.ts';
import type { Rule, WireEntry } from '../judge.ts';
import { History, idOf } from '../rules/history.ts';
import { addressOf, PBX, PHONES } from '../sip-network.ts';
import { EXCUSES } from './excuses.ts';
import { explain, Facts } from './explanation.ts';
import type { Fault } from './stage.ts';

/** Harm that is invented for an undisturbed call at the pod A, and its cause. Messages are named as `nameOf` does. */
interface Harm {
  readonly shows: readonly [message: string, text: string, rule: Rule];
  /** It begins so many ms after that message, and lasts for 6 s. */
  readonly fault?: readonly [kind: Fault['kind'], message: string, afterMs: number];
  readonly lost?: string;
  readonly change?: (wire: WireEntry[]) => WireEntry[];
  readonly hasSites?: boolean;
}

const nameOf = ({ endpoint, isSent, message }: WireEntry) =>
  `${endpoint === PBX ? 'PBX' : 'phone'} ${isSent ? '>' : '<'} ${String(message)}`;
const edited = (entry: WireEntry, from: RegExp, to: string) => ({
  ...entry,
  message: new SipText(entry.message.text.replace(from, to)),
});
const overTcp = (wire: WireEntry[]) => wire.map((entry) => edited(entry, /\/UDP/, '/TCP'));
const refused = (wire: WireEntry[]) =>
  wire.map((entry) => (nameOf(entry) === ANSWER ? edited(entry, /200/, '503') : entry));
/** Adds a copy of a message at the pod C. */
const alsoAtC =
  (name: string, branch = '$&') =>
  (wire: WireEntry[]) =>
    wire.flatMap((entry) =>
      nameOf(entry) === name
        ? [entry, { ...edited(entry, /z9hG4bK/, branch), pod: addressOf('C', PHONES) }]
        : entry,
    );

function toRegisteredPhone([invite, ...rest]: WireEntry[]): WireEntry[] {
  const register = edited(edited(invite, /INVITE|call0/g, 'REGISTER'), /^To:/m, 'Path: <sip:flow>\r\n$&');
  return refused([{ ...register, atMs: 0 }, edited(invite, /^To:/m, 'Route: <sip:flow>\r\n$&'), ...rest]);
}

const INVITE = 'phone > INVITE 1';
const ANSWER = 'phone < 200 to INVITE 1';
const DIGIT = 'phone > INFO 2';
const BYE = 'phone > BYE 4';
const NO_CDR = [INVITE, 'has 0 CDRs', 'a call has one CDR'] as const;
const TWO_CDRS = [INVITE, 'has 2 CDRs: refused, bye', 'a call has one CDR'] as const;
const REFUSAL = [INVITE, 'got 503', 'a new call gets its true outcome'] as const;
const NO_RESPONSE = [DIGIT, 'got no final response', 'a request is answered'] as const;

const HARMS: Record<keyof typeof EXCUSES, Harm> = {
  'a pod died before a ringing call had a copy': { shows: TWO_CDRS, fault: ['crash', INVITE, 200] },
  'a ringing call ended with its connection, or with all pods': {
    shows: REFUSAL,
    fault: ['crash', INVITE, 1_000],
    change: (wire) => refused(overTcp(wire)),
  },
  'a pod died before an answer had a copy': { shows: TWO_CDRS, fault: ['crash', 'PBX > 200 to INVITE 1', 1] },
  'a pod died with a request': {
    shows: [DIGIT, 'got 500', 'a request is answered'],
    fault: ['crash', DIGIT, 1],
  },
  'a pod died before it acknowledged the 2xx to a re-INVITE': {
    shows: ['PBX > 200 to INVITE 3', 'got no ACK', 'every 2xx to an INVITE is acknowledged'],
    fault: ['crash', 'PBX > 200 to INVITE 3', 1],
  },
  'a pod died as a call ended': { shows: NO_CDR, fault: ['crash', BYE, 10] },
  'a pod died with the only knowledge of a relay session': {
    shows: [INVITE, 'still has a session at the relay', 'no pod keeps an ended call'],
    fault: ['crash', INVITE, 200],
  },
  'a pod died with the flow or the binding of a phone': {
    shows: REFUSAL,
    fault: ['crash', INVITE, -500],
    change: toRegisteredPhone,
  },
  'a ringing call over TCP met a silence of more than 5 s': {
    shows: REFUSAL,
    fault: ['mute', INVITE, 1_000],
    change: (wire) => refused(overTcp(wire)),
  },
  'a request went to a pod that was dead': { shows: NO_RESPONSE, fault: ['crash', DIGIT, -100] },
  'an endpoint could not reach the site of its pod': { shows: NO_RESPONSE, fault: ['offline', DIGIT, -100] },
  'a request needed a site that was cut off or dead': {
    shows: NO_RESPONSE,
    fault: ['cut', DIGIT, -100],
    change: alsoAtC(DIGIT),
    hasSites: true,
  },

  'a request was repeated to another pod, after a lost response or across a cut': {
    shows: TWO_CDRS,
    fault: ['cut', INVITE, -100],
    change: alsoAtC(INVITE),
  },
  'a call rang when its site was cut off': {
    shows: TWO_CDRS,
    fault: ['cut', INVITE, 1_000],
    change: alsoAtC('PBX < INVITE 1', '$&again'),
    hasSites: true,
  },
  'a BYE was lost': { shows: [ANSWER, 'has the cause left', 'a CDR has the true cause'], lost: BYE },
  'a description had not reached a standby': {
    shows: [
      'phone < 200 to INVITE 3',
      'has other content in the same version',
      'the caller sees one session',
    ],
    fault: ['crash', ANSWER, 1],
  },
};

let run: CallWorld;

beforeAll(async () => {
  run = new CallWorld(1);
  await run.run(4_000);
  const call = run.call('A', { ringMs: 2_000 });
  await run.run(4_000);
  call.caller?.send('INFO');
  await run.run(2_000);
  call.caller?.reinvite('sendonly');
  await run.run(2_000);
  call.caller?.hangUp();
  await run.finish();
});

/** The pod that an excuse names for its harm, if the cause hits this pod and call, so much later. */
function blamedFor(
  name: string,
  { call = 'call0', laterMs = 0, pod = 'A', shows = HARMS[name].shows } = {},
): string | undefined {
  const { change, fault, hasSites, lost } = HARMS[name] as Harm;
  const [shown, text, rule] = shows;
  const wire = change?.(run.sip.wire) ?? run.sip.wire;
  const find = (message: string) => wire.find((entry) => nameOf(entry) === message);
  const faultOf = ([kind, message, afterMs]: Harm['fault']): Fault => {
    const atMs = find(message).atMs + afterMs + laterMs;
    return { kind, pod, atMs, untilMs: atMs + 6_000, calls: [call] };
  };
  const recording = {
    wire,
    tap: wire,
    cdrs: run.cdrs.map((cdr) => ({ ...cdr, cause: 'left' })),
    deathsMs: new Map(),
    scenario: { pods: 5, servers: 'public', traits: new Set(hasSites ? ['sites'] : []) },
    faults: fault ? [faultOf(fault)] : [],
    forwards: new Map([[idOf(find(DIGIT)), new Set(['C'])]]),
    lost: lost ? [edited(find(lost), /call0/g, call)] : [],
  };
  const facts = new Facts(
    { call: 'call0', entry: find(shown), rule, text },
    new History('call0', recording),
    recording,
  );
  return explain(facts, { [name]: EXCUSES[name] })?.pod;
}

describe.each(Object.keys(EXCUSES))('the excuse that %s', (name) => {
  it('covers its victim, and names the pod', () => {
    expect(blamedFor(name)).toBe('A');
  });

  it('covers no bystander of the same mishap at another pod', () => {
    expect(blamedFor(name, { pod: 'E', call: 'call1' })).toBeUndefined();
  });

  it('does not cover another rule', () => {
    expect(blamedFor(name, { shows: HARMS[name].shows.with(2, 'no CSeq is used twice') })).toBeUndefined();
  });
});

const LATER_ACK = ['PBX > 200 to INVITE 3', 'got no ACK', 'every 2xx to an INVITE is acknowledged'];
const WRONG_CAUSE = [ANSWER, 'has the cause lost', 'a CDR has the true cause'];
const wrongTime = (field: string) => [ANSWER, `has its ${field} at 0 ms`, 'a CDR has the true times'];

it.each([
  ['a pod died before a ringing call had a copy', [NO_CDR, LATER_ACK, WRONG_CAUSE, wrongTime('end')]],
  ['a ringing call ended with its connection, or with all pods', [LATER_ACK]],
  ['a ringing call over TCP met a silence of more than 5 s', [LATER_ACK]],
  ['a call rang when its site was cut off', [NO_CDR, WRONG_CAUSE, wrongTime('end')]],
  ['a request was repeated to another pod, after a lost response or across a cut', [NO_CDR]],
  ['a pod died before an answer had a copy', [LATER_ACK, NO_RESPONSE]],
  ['a pod died as a call ended', [wrongTime('start'), wrongTime('answer')]],
  ['a BYE was lost', [wrongTime('start'), wrongTime('answer')]],
])('the excuse that %s covers no other harm to its victim', (name, harms) => {
  expect(harms.filter((shows) => blamedFor(name, { shows }))).toEqual([]);
});

it.each(Object.keys(HARMS).filter((name) => HARMS[name].fault))(
  'the excuse that %s does not hold for a fault at another time',
  (name) => {
    expect([-12_000, 3_000].map((laterMs) => blamedFor(name, { laterMs }))).toEqual([undefined, undefined]);
  },
);
