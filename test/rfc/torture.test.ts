import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import {
  H,
  headerName,
  parseMessage,
  SipMessage,
  validateRequest,
  validateResponse,
} from '../../src/sip/index.ts';
import { rfcMessages } from '../torture-messages.ts';

if (rfcMessages === undefined)
  throw new Error('REHOME_CORPORA must name the folder of the messages; see test/rfc/README.md');
const FOLDER = rfcMessages;

/** `accept`, `drop` (for a response), `refuse` (by the parser), or the status code with additional header fields. */
type Oracle = number | string;

function each(verdict: Oracle, names: string): [string, Oracle][] {
  return names.split(' ').map((name) => [name, verdict]);
}

/** Results by section of RFC 4475. Only `regaut01` differs from the RFC: see docs/reference/sip-behaviour.md. */
const RFC4475 = new Map<string, Oracle>([
  ...each(
    'accept',
    'zeromf wsinv intmeth esc01 escnull esc02 lwsdisp longreq dblreq semiuri transports mpart01 unreason noreason',
  ),
  ...each(
    400,
    'badinv01 clerr ncl scalar02 quotbal ltgtruri lwsruri lwsstart trws escruri baddate regbadct badaspec',
  ),
  ...each(400, 'mismatch01 mismatch02 insuf multi01 mcl01'),
  ...each('refuse', 'baddn test'),
  ...each('drop', 'scalarlg bcast bigcode'),
  ...each(505, 'badvers'),
  ...each('accept', 'badbranch unksm2 cparam01 cparam02 regescrt inv2543 regaut01'),
  ...each(416, 'unkscm novelsc'),
  ...each(
    '420 Unsupported: nothingSupportsThis, nothingSupportsThisEither, noProxiesSupportThis, norDoAnyProxiesSupportThis',
    'bext01',
  ),
  ...each('415 Accept: application/sdp, multipart/mixed, multipart/signed', 'invut'),
  ...each(406, 'sdp01'),
]);

const RFC5118 = new Map<string, Oracle>([
  ...each(400, 'ipv6-bad ipv6-bug-abnf-3-colons'),
  ...each(
    'accept',
    'ipv4-mapped-ipv6 ipv6-correct-abnf-2-colons ipv6-good ipv6-in-sdp mult-ip-in-header mult-ip-in-sdp',
  ),
  ...each(
    'accept',
    'port-ambiguous port-unambiguous via-received-param-no-delim via-received-param-with-delim',
  ),
]);

/** Results for a relay, where they differ from those for the recipient (RFC 3261 §16.3). */
const RELAYED = new Map<string, Oracle>([
  ...each('accept', 'baddate regbadct'),
  ...each('420 Unsupported: noProxiesSupportThis, norDoAnyProxiesSupportThis', 'bext01'),
  ...each(483, 'zeromf'),
]);

const RULES = {
  extensions: ['100rel'],
  contentTypes: ['application/sdp', 'multipart/mixed', 'multipart/signed'],
  answerTypes: ['application/sdp'],
};

function verdictOn(text: string, isRelayed = false): Oracle {
  const message = parseMessage(text);
  if (!(message instanceof SipMessage)) return text.startsWith('SIP/') ? 'drop' : 'refuse';
  if (!message.isRequest) return validateResponse(message).ok ? 'accept' : 'drop';
  const verdict = validateRequest(message, { ...RULES, isRelayed });
  if (verdict.ok) return 'accept';
  const headers = verdict.headers.map(
    ([id, value]) => `${typeof id === 'number' ? headerName(id) : id}: ${value}`,
  );
  return headers.length === 0 ? verdict.status : `${String(verdict.status)} ${headers.join(', ')}`;
}

function filesOf(folder: string): string[] {
  return readdirSync(join(FOLDER, folder));
}

function textOf(folder: string, file: string): string {
  return readFileSync(join(FOLDER, folder, file), 'latin1');
}

describe('the messages of RFC 4475', () => {
  test('all have an expected result', () => {
    expect([...RFC4475.keys()].sort()).toEqual(
      filesOf('rfc4475')
        .map((file) => file.replace('.dat', ''))
        .sort(),
    );
  });

  test.each([...RFC4475])('include %s, whose result is %s', (name, oracle) => {
    expect(verdictOn(textOf('rfc4475', `${name}.dat`))).toBe(oracle);
  });

  test.each([...RELAYED])('include %s, whose result for a relay is %s', (name, oracle) => {
    expect(verdictOn(textOf('rfc4475', `${name}.dat`), true)).toBe(oracle);
  });

  test('include a branch that is only the magic cookie, which counts as missing', () => {
    const message = parseMessage(textOf('rfc4475', 'badbranch.dat'));
    expect(message).toBeInstanceOf(SipMessage);
    expect((message as SipMessage).branch).toBeUndefined();
  });
});

describe('the messages of RFC 5118', () => {
  test('all have an expected result', () => {
    expect([...RFC5118.keys()].sort()).toEqual(filesOf('rfc5118').sort());
  });

  test.each([...RFC5118])('include %s, whose result is %s', (name, oracle) => {
    expect(verdictOn(textOf('rfc5118', name))).toBe(oracle);
  });

  test.each(['via-received-param-no-delim', 'via-received-param-with-delim'])(
    'include %s, whose received parameter is parsed',
    (name) => {
      const message = parseMessage(textOf('rfc5118', name)) as SipMessage;
      expect(message.via?.received).toBe('2001:db8::9:255');
      expect(message.list(H.Via)).toHaveLength(1);
    },
  );
});

interface Parsed {
  method?: string;
  uri?: string;
  headers: {
    'call-id'?: string;
    cseq?: { seq: number; method: string };
    via?: unknown[];
    from?: { params: { tag?: string } };
  };
}

/** The expected form of esc02 resolves escapes in a method, contrary to RFC 4475 §3.1.1.4. */
function expectedParses(): string[] {
  const messages = new Set(filesOf('rfc4475').map((file) => file.replace('.dat', '.json')));
  return filesOf('rfc4475-expected-json').filter((file) => messages.has(file) && file !== 'esc02.json');
}

describe('the parsed form of the messages of RFC 4475', () => {
  test.each(expectedParses())('equals that in %s', (file) => {
    const expected = JSON.parse(readFileSync(join(FOLDER, 'rfc4475-expected-json', file), 'utf8')) as Parsed;
    const message = parseMessage(textOf('rfc4475', file.replace('.json', '.dat'))) as SipMessage;
    const { cseq, via, from, 'call-id': callId } = expected.headers;
    expect({
      method: message.startLine.method,
      uri: message.requestUri,
      callId: message.callId,
      vias: message.list(H.Via).length,
      tag: message.fromTag,
      cseq: { seq: message.cseq, method: message.cseqMethod },
    }).toEqual({
      method: expected.method ?? '',
      uri: expected.uri ?? '',
      callId: callId ?? message.callId,
      vias: via?.length ?? 0,
      tag: from?.params.tag ?? message.fromTag,
      cseq: cseq ?? { seq: message.cseq, method: message.cseqMethod },
    });
  });
});
