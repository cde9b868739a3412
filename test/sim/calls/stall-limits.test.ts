import { expect, test } from '@jest/globals';
import { SipText } from './endpoints/sip-text.ts';
import { REQUEST_ID } from './endpoints/phone-dialog.ts';
import { limitBehind } from './stall-limits.ts';

const RETRY = 'Retry-After: 5\r\n';

/** A request that an endpoint sends, or with a status the response that it gets. */
function at(atMs: number, method: string, { cseq = 1, headers = '', pod = 'A', status = 0 } = {}) {
  const start = status ? `SIP/2.0 ${status} Text` : `${method} sip:call@pod SIP/2.0`;
  const message = new SipText(
    `${start}\r\nVia: SIP/2.0/UDP phone;branch=z9hG4bK${cseq}\r\nCSeq: ${cseq} ${method}\r\n${headers}\r\n`,
  );
  return { atMs, isSent: status === 0, endpoint: 'phone', pod, message };
}

function isExcused(violation, wire, more = {}, wasOverloaded = true): boolean {
  const [sent, received] = [true, false].map((isSent) => wire.filter((each) => each.isSent === isSent));
  const history = { sent, received, invite: wire[0], cdrs: [], seen: { wire, epochMs: 0 }, ...more };
  return limitBehind({ entry: wire[0], text: '', ...violation }, history, wasOverloaded) !== undefined;
}

test.each([
  [503, RETRY, 100, true, true],
  [503, '', 20_100, true, true],
  [503, RETRY, 100, false, false],
  [503, '', 100, true, false],
  [500, RETRY, 20_100, true, false],
])('a %i with %j after %i ms (overload: %s) is excused: %s', (...row) => {
  const [status, headers, atMs, wasOverloaded, expected] = row;
  const wire = [at(0, 'INFO'), at(atMs, 'INFO', { status, headers })];
  expect(isExcused({ rule: 'a request is answered' }, wire, {}, wasOverloaded)).toBe(expected);
});

test.each([
  ['B', ['overload', ''], true],
  ['A', ['overload', ''], false],
  ['B', ['overload', '', ''], false],
  ['B', ['unavailable', ''], false],
  ['B', [], false],
])(
  'an INVITE that A refuses, with a copy to %s and CDRs of the rules %j, is excused: %s',
  (pod, rules, expected) => {
    const wire = [
      at(0, 'INVITE'),
      at(500, 'INVITE', { pod }),
      at(900, 'INVITE', { status: 503, headers: RETRY }),
    ];
    const cdrs = rules.map((rule) => ({ rule }));
    expect(isExcused({ rule: 'a call has one CDR' }, wire, { cdrs })).toBe(expected);
    expect(isExcused({ rule: 'no call has two bills that do not say so' }, wire, { cdrs })).toBe(false);
  },
);

test.each([
  [5_500, true],
  [3_000, false],
])('the overtaking of a request that has taken %i ms is excused: %s', (atMs, expected) => {
  const headers = `${REQUEST_ID}: 1\r\n`;
  const wire = [at(0, 'INFO', { headers }), { ...at(atMs, 'INFO', { headers }), isSent: false }];
  const violation = { rule: 'the messages of an endpoint keep their order', text: 'overtook the INFO 1' };
  expect(isExcused(violation, wire)).toBe(expected);
});

test.each([
  [600, 600, true],
  [600, 20, false],
  [20, 600, false],
])(
  'an early lastAlive, with responses that took %i ms then and %i ms at the BYE, is excused: %s',
  (thenMs, byeMs, expected) => {
    const bye = at(9_000, 'BYE', { cseq: 2 });
    const wire = [
      at(0, 'INFO'),
      at(thenMs, 'INFO', { status: 200 }),
      bye,
      at(9_000 + byeMs, 'BYE', { cseq: 2, status: 200 }),
    ];
    const violation = { rule: 'an estimated bill is close to the truth', text: 'leaves out 8000 ms' };
    const more = { hangUps: [bye], cdrs: [{ lastAlive: new Date(0).toISOString() }] };
    expect(isExcused(violation, wire, more, false)).toBe(expected);
  },
);
