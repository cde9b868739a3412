import { describe, expect, test } from '@jest/globals';
import { cseqOrder, legOfRequest, refusalOf } from '../../../../src/dialog/messages/in-dialog-check.ts';
import { calleesRequest, callersInvite, callersRequest, message, parsed, ringingCall } from '../call-flow.ts';
import { answeredCall } from '../conversation.ts';

describe('legOfRequest', () => {
  test('finds the leg by Call-ID and tags', () => {
    const { record } = answeredCall();
    expect(legOfRequest(record, callersRequest('BYE', 103))).toBe(0);
    expect(legOfRequest(record, calleesRequest('BYE', 1))).toBe(1);
  });

  test.each([
    ['another From tag', 'tag=alice-tag', 'tag=mallory'],
    ['another To tag', 'tag=bob-tag', 'tag=mallory'],
    ['another Call-ID', 'call-1@', 'call-2@'],
  ])('finds no leg for a request with %s', (_, right, wrong) => {
    const { record } = answeredCall();
    expect(
      legOfRequest(record, parsed(callersRequest('BYE', 103).text.replace(right, wrong))),
    ).toBeUndefined();
  });

  test('finds the other leg when the tags are swapped', () => {
    const { record } = answeredCall();
    const swapped = message([
      'BYE sip:x SIP/2.0',
      'From: <sip:alice@example.com>;tag=bob-tag',
      'To: <sip:bob@example.com>;tag=alice-tag',
      'Call-ID: call-1@192.0.2.10',
      'CSeq: 9 BYE',
    ]);
    expect(legOfRequest(record, swapped)).toBe(1);
  });

  test('finds the leg of the caller of a ringing call, whichever early dialog the request names', () => {
    const record = ringingCall();
    expect(legOfRequest(record, callersInvite())).toBe(0);
    expect(legOfRequest(record, callersRequest('PRACK', 103))).toBe(0);
    expect(legOfRequest(record, calleesRequest('UPDATE', 1))).toBe(1);
  });
});

describe('cseqOrder and refusalOf', () => {
  test.each([
    [103, 'new'],
    [102, 'repeat'],
    [101, 'lower'],
  ] as const)('classify CSeq number %i after 102 as %s', (cseq, order) => {
    const { record } = answeredCall();
    expect(cseqOrder(record.legs[0], callersRequest('INFO', cseq))).toBe(order);
  });

  test('reject a lower CSeq number with 500, except in an ACK', () => {
    const { record } = answeredCall();
    expect(refusalOf(record.legs[0], callersRequest('INFO', 101))?.status).toBe(500);
    expect(refusalOf(record.legs[0], callersRequest('INFO', 102))).toBeUndefined();
    expect(refusalOf(record.legs[0], callersRequest('ACK', 90))).toBeUndefined();
  });
});
