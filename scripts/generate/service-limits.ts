import type { FixedLimit } from './fixed-limits.ts';

/** The fixed limits of `routes[].hook` and `routes[].ask`. */
export const SERVICE_LIMITS: readonly FixedLimit[] = [
  {
    what: 'open questions of a pod to one hook or redirect server',
    constant: ['proxy/b2bua/hooks/hook-gate.ts', 'MAX_OPEN_QUESTIONS'],
    beyond: 'Further requests follow `onFailure` at once.',
  },
  {
    what: 'failures of one service in a row',
    constant: ['proxy/b2bua/hooks/hook-gate.ts', 'FAILURES_BEFORE_PAUSE'],
    beyond:
      'The pod pauses the service for 5 s, and requests follow `onFailure` at once. The timeouts of a hook do not count.',
  },
  {
    what: 'the answer of a hook',
    constant: ['schema/routing/hook-messages.ts', 'MAX_ANSWER_BYTES'],
    unit: 'bytes',
    beyond: 'The answer is invalid.',
  },
  {
    what: 'that answer with its HTTP headers, trailers and the framing of chunks',
    constant: ['runtime/http-client.ts', 'MAX_RESPONSE_BYTES'],
    unit: 'bytes',
    beyond: 'The hook has failed, and the connection is closed. So is one that gets bytes between requests.',
  },
  {
    what: 'interim responses (1xx) before that answer',
    constant: ['runtime/http-client.ts', 'MAX_INTERIM_RESPONSES'],
    beyond: 'The hook has failed.',
  },
  {
    what: '`headers` in that answer',
    constant: ['schema/routing/hook-messages.ts', 'MAX_HEADERS'],
    beyond: 'The answer is invalid.',
  },
  {
    what: '`prefixes` of one address in that answer',
    constant: ['schema/routing/hook-messages.ts', 'MAX_ANSWER_PREFIXES'],
    beyond: 'The answer is invalid.',
  },
  {
    what: 'Contacts in the answer of a redirect server',
    constant: ['proxy/b2bua/hooks/redirect-answer.ts', 'MAX_ASKED_CONTACTS'],
    beyond: 'Those with the lowest `q` are ignored.',
  },
  {
    what: 'provisional responses of a redirect server',
    constant: ['proxy/b2bua/hooks/redirect-question.ts', 'MAX_PROVISIONAL_RESPONSES'],
    beyond: 'The INVITE is cancelled, and the next address is asked.',
  },
];
