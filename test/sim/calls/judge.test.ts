import { beforeAll, describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import { EXPIRED } from './endpoints/session-timer.ts';
import { SipText } from './endpoints/sip-text.ts';
import { historiesOf, judge, type CdrSummary, type WireEntry } from './judge.ts';
import { PBX } from './sip-network.ts';

/** A call with a digit, which nothing has disturbed. */
let wire: WireEntry[];
let cdr: CdrSummary;

beforeAll(async () => {
  const run = new CallWorld(1);
  await run.run(4_000);
  const call = run.call('A');
  await run.run(1_000);
  call.caller?.send('INFO');
  await run.run(40_000);
  call.caller?.hangUp();
  await run.finish();
  wire = run.sip.wire.filter(({ message }) => message.method !== 'OPTIONS');
  [cdr] = run.cdrs;
});

/** The messages of the PBX with this method, with changed text and a second later. */
function again(method: string, change: (text: string) => string = (text) => text): WireEntry[] {
  return wire
    .filter(({ endpoint, message }) => endpoint === PBX && message.method === method)
    .map((entry) => ({
      ...entry,
      atMs: entry.atMs + 1_000,
      message: new SipText(change(entry.message.text.replace('z9hG4bK', 'z9hG4bKagain'))),
    }));
}

function without(isLeftOut: (entry: WireEntry) => boolean): WireEntry[] {
  return wire.filter((entry) => !isLeftOut(entry));
}

function edited(entry: WireEntry, from: RegExp, to: string): WireEntry {
  return { ...entry, message: new SipText(entry.message.text.replace(from, to)) };
}

/** A 503 at the moment of the INVITE. */
function refusal(): WireEntry {
  return { ...edited(wire[0], /^.*/, 'SIP/2.0 503 Unavailable'), isSent: false };
}

function isAnswerAtCaller({ endpoint, message }: WireEntry): boolean {
  return endpoint !== PBX && message.isInitial && message.isSuccess;
}

function isDigitAtPbx({ endpoint, message }: WireEntry): boolean {
  return endpoint === PBX && message.method === 'INFO';
}

it('takes a NOTIFY without an id for the result of the first REFER only', () => {
  const digit = wire.find((entry) => entry.isSent && entry.message.method === 'INFO');
  const answer = wire.find(
    (entry) => !entry.isSent && entry.message.method === 'INFO' && !isDigitAtPbx(entry),
  );
  const refers = [900, 901].map((cseq) =>
    edited(edited(digit, /^INFO/, 'REFER'), /\d+ INFO/, `${cseq} REFER`),
  );
  const start = 'NOTIFY sip:caller SIP/2.0\r\nEvent: refer\r\nSubscription-State: terminated';
  const notify = edited(edited(answer, /^.*/, start), /\d+ INFO/, '1 NOTIFY');
  const [history] = historiesOf([...wire, ...refers, notify], [cdr]);
  expect(refers.map((refer) => history.resultsOf(refer).length)).toEqual([1, 0]);
});

describe('an endpoint that is no end of the call', () => {
  const stranger = '192.0.2.9:5060';
  const denied = (entry: WireEntry): WireEntry => edited(entry, /(?<=^SIP\/2.0) 200 /, ' 481 ');
  const atStranger = (entry: WireEntry): WireEntry => ({ ...denied(entry), endpoint: stranger });
  const withCopy = (): WireEntry[] =>
    wire.flatMap((entry) => (isDigitAtPbx(entry) ? [entry, atStranger(entry)] : entry));
  const rulesFor = (entries: WireEntry[], sitePods: string[] = []): string[] =>
    judge(entries, [cdr], { sitePods }).map(({ rule }) => rule);

  it('may deny a copy of a request, if the pod ignores that', () => {
    expect(rulesFor(withCopy())).toEqual([]);
  });

  it('must get no request if it is another account', () => {
    expect(rulesFor(withCopy(), [stranger])).toEqual(['no request reaches another account']);
  });

  it('must not have its 481 passed on, unlike an end of the call', () => {
    const rule = 'no call ends on the word of a third party';
    const passedOn = wire.map((entry) => (entry.message.method === 'INFO' ? denied(entry) : entry));
    expect(rulesFor(passedOn)).not.toContain(rule);
    expect(rulesFor(passedOn.map((entry) => (isDigitAtPbx(entry) ? atStranger(entry) : entry)))).toContain(
      rule,
    );
  });

  it('does not make a third party of the caller by getting its answer', () => {
    const [invite] = wire;
    const answer = wire.find(isAnswerAtCaller);
    const bye = wire.find(({ endpoint, message }) => endpoint === PBX && message.method === 'BYE');
    const denial = {
      ...edited(denied(answer), /^CSeq: .*/m, 'CSeq: 9 INVITE'),
      atMs: bye.atMs - 1,
      isSent: true,
    };
    const seen = wire.filter((entry) => entry.atMs < answer.atMs || entry.endpoint === PBX);
    const rulesIfDeniedBy = (endpoint: string): string[] => {
      const entries = [...seen, { ...answer, endpoint: stranger }, { ...denial, endpoint }];
      return rulesFor(entries.toSorted((a, b) => a.atMs - b.atMs));
    };
    const rule = 'no call ends on the word of a third party';
    expect(rulesIfDeniedBy(invite.endpoint)).not.toContain(rule);
    expect(rulesIfDeniedBy('192.0.2.10:5060')).toContain(rule);
  });
});

it.each([
  [59_000, true],
  [61_000, false],
])('a shutdown that ends the ringing after %i ms is a false cause: %s', (afterMs, isFalse) => {
  const ringing = wire.filter(({ message }) => message.isInitial && message.isRequest);
  const violations = judge(
    [...ringing, { ...refusal(), atMs: ringing[0].atMs + afterMs }],
    [{ ...cdr, status: 503, cause: 'shutdown' }],
  );
  expect(violations.some(({ rule }) => rule === 'a CDR has the true cause')).toBe(isFalse);
});

it.each([
  ['is exact', 0, 0, []],
  ['ends an hour late', 3_600_000, 0, ['an estimated bill is close to the truth']],
  [
    'leaves out a time in which both ends sent digits',
    0,
    32_000,
    ['an estimated bill is close to the truth'],
  ],
])('the judge bounds an estimated bill that %s', async (_what, lateMs, shortMs, rules) => {
  const run = new CallWorld(1);
  await run.run(4_000);
  const call = run.call('A');
  await run.run(40_000);
  for (const end of [call.caller, call.callee]) end.send('INFO');
  await run.run(1_000);
  call.caller.hangUp();
  await run.finish();
  const [exact] = run.cdrs;
  const [end, lastAlive] = [lateMs, -shortMs].map((ms) => new Date(Date.parse(exact.end) + ms).toISOString());
  const estimate = { ...exact, endGuessed: true, end, lastAlive, durationMs: exact.durationMs + lateMs };
  expect(judge(run.sip.wire, [estimate]).map(({ rule }) => rule)).toEqual(rules);
});

describe('the judge', () => {
  it('finds nothing in an undisturbed call', () => {
    expect(judge(wire, [cdr])).toEqual([]);
  });

  it.each([
    ['no CSeq is used twice', () => [...wire, ...again('INFO')]],
    [
      'a request reaches the other end once',
      () => [...wire, ...again('INFO', (text) => text.replace('CSeq: ', '$&9'))],
    ],
    [
      'a request reaches the other end once',
      () => without((each) => each.endpoint === PBX && each.message.method === 'INFO'),
    ],
    ['every 2xx to an INVITE is acknowledged', () => without(({ message }) => message.method === 'ACK')],
    ['a callee has one live dialog', () => [...wire, ...again('INVITE')]],
    ['an answered call is not rung again', () => [...wire, ...again('INVITE')]],
    [
      'no live call gets a BYE or 481',
      () => without((each) => each.endpoint !== PBX && each.message.method === 'BYE'),
    ],
    [
      'a request is answered',
      () => without(({ message }) => message.method === 'INFO' && !message.isRequest),
    ],
    ['an INVITE that has got a response gets a final one', () => without(isAnswerAtCaller)],
    ['a callee who has picked up is not left in silence', () => without(isAnswerAtCaller)],
    ['a callee who has picked up is not rung again', () => [...wire, ...again('INVITE')]],
    [
      'a new call gets its true outcome',
      () => wire.map((each) => (isAnswerAtCaller(each) ? edited(each, / 200 /, ' 486 ') : each)),
    ],
    ['a new call rings or is refused within seconds', () => wire.with(0, { ...wire[0], atMs: -20_000 })],
    ['nobody is rung for an INVITE that has timed out', () => wire.with(0, { ...wire[0], atMs: -40_000 })],
    [
      'an end is told a media port of another end',
      () => wire.map((each) => (isAnswerAtCaller(each) ? edited(each, /audio \d+/, 'audio 0') : each)),
    ],
    ['an INVITE has one final response', () => [...wire, refusal()]],
    ['a refused call reaches no callee', () => wire.toSpliced(1, 0, { ...refusal(), atMs: 0 })],
    [
      'the messages of an endpoint keep their order',
      () => [...without(isDigitAtPbx), ...wire.filter(isDigitAtPbx)],
    ],
    [
      'a hang-up reaches the other end',
      () => without((each) => each.endpoint === PBX && each.message.method === 'BYE'),
    ],
    [
      'a call is up at both ends or at none',
      () => without((each) => each.endpoint === PBX && each.message.method === 'BYE'),
    ],
    [
      'a session is refreshed in time',
      () => wire.map((each) => edited(each, /^CSeq: \d+ BYE/m, `$&\r\nReason: ${EXPIRED}`)),
    ],
  ])('notices a breach of the rule that %s', (rule, changed) => {
    expect(judge(changed(), [cdr]).map((violation) => violation.rule)).toContain(rule);
  });

  it('takes a 481 for a denial if a living pod has carried the call at that moment', () => {
    const response = wire.find(
      ({ isSent, message }) => !isSent && message.method === 'INFO' && message.isSuccess,
    );
    const denials = [edited(response, / 200 /, ' 481 ')];
    const rules = judge(wire, [cdr], { denials }).map(({ rule }) => rule);
    expect(rules).toEqual(['no pod denies a call that a living pod carries']);
  });

  it.each([
    [false, ['a call has one CDR', 'no call has two bills that do not say so']],
    [true, ['a call has one CDR']],
  ])('judges a second bill by whether it is marked as a guess: %s', (endGuessed, rules) => {
    const found = judge(wire, [cdr, { ...cdr, cdr: 'other', endGuessed }]).map(({ rule }) => rule);
    expect(found.sort()).toEqual(rules);
  });

  it.each([
    ['a call has one CDR', () => []],
    ['a CDR has the true status', () => [{ ...cdr, status: 503 }]],
    ['a CDR has the true cause', () => [{ ...cdr, cause: 'lost' }]],
    ['a CDR has the true cause', () => [{ ...cdr, endedBy: 'callee' }]],
    ['a CDR has the true times', () => [{ ...cdr, start: cdr.end }]],
    ['a CDR has the true times', () => [{ ...cdr, answer: cdr.end, durationMs: 0 }]],
    ['a CDR has the true times', () => [{ ...cdr, end: cdr.answer, durationMs: 0 }]],
    ['a CDR has the true times', () => [{ ...cdr, durationMs: cdr.durationMs + 1_000 }]],
    ['a CDR lists servers that have answered', () => [{ ...cdr, servers: ['10.0.9.1:5060'] }]],
    ['a call gets a bounded number of servers', () => [{ ...cdr, servers: Array(5).fill(PBX) }]],
  ])('notices a breach of the rule that %s', (rule, cdrs) => {
    expect(judge(wire, cdrs()).map((violation) => violation.rule)).toEqual([rule]);
  });
});
