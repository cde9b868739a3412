import { expect, test } from '@jest/globals';
import { proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const SOURCES = 1_000;
const MESSAGES = 6_000;
const BODY = 'x'.repeat(10_000);
const MOST_BYTES = 8_000_000;
/** Requests of existing calls have a reserve of a quarter, and each limit is exceeded by one message at most. */
const ALL_BYTES = 1.25 * MOST_BYTES + 2 * BODY.length;
const METHODS = ['INVITE', 'OPTIONS', 'REGISTER', 'MESSAGE', 'BYE', 'INFO', 'CANCEL', 'SUBSCRIBE'];

/** A long request of one of many sources, each with a transaction and a call of its own. */
function floodMessage(index: number): string {
  const method = METHODS[index % METHODS.length] ?? '';
  const toTag = index % 3 === 0 && method !== 'INVITE' ? 'x' : '';
  const text = requestText(method, 'sip:c@203.0.113.1', { toTag, branch: `f${String(index)}` });
  return withBody(text.replace('Call-ID: x', `Call-ID: ${String(index)}`));
}

function withBody(text: string): string {
  return text.replace('Content-Length: 0\r\n\r\n', `Content-Length: ${String(BODY.length)}\r\n\r\n${BODY}`);
}

test('a flood from a thousand addresses stays within the limits of memory, and calls go on during it', () => {
  const limits = { transactionBytes: MOST_BYTES, callBytes: MOST_BYTES };
  const pod = new TestPod(proxyConfig({ limits }));
  const { calls, transactions } = pod.pod;
  const call = pod.addCall();
  let relayed = 0;
  for (let index = 0; index < MESSAGES; index++) {
    const address = `198.18.${String((index % SOURCES) >> 8)}.${String((index % SOURCES) & 255)}`;
    pod.receive(floodMessage(index), { ...CALLER, address });
    expect(transactions.bytes).toBeLessThan(ALL_BYTES);
    expect(calls.bytes).toBeLessThan(ALL_BYTES);
    if (index % 100 !== 0) continue;
    pod.clock.advance(100);
    pod.sent.length = 0;
    pod.receive(callersRequest(call, 'INFO', 200 + index));
    const [info] = pod.sentTo(BOB, 'INFO');
    if (info) relayed++;
    pod.answer(info, 200);
  }
  expect(relayed).toBe(MESSAGES / 100);
  // Ringing calls end after four minutes at most, and nothing of the flood is left.
  pod.clock.advance(300_000);
  expect([transactions.count, calls.size]).toEqual([0, 1]);
});

test('the endpoints of one call cannot take the room of all others, and each can still hang up', () => {
  const pod = new TestPod(proxyConfig({ limits: { transactionBytes: MOST_BYTES } }));
  const [flooded, other] = [pod.addCall(), pod.addCall({ id: pod.newToken() })];
  const transactions = pod.pod.transactions;
  for (let cseq = 200; cseq < 1_000; cseq++) pod.receive(withBody(callersRequest(flooded, 'INFO', cseq)));
  expect(transactions.bytes).toBeLessThan(MOST_BYTES / 50 + 3 * BODY.length);
  pod.sent.length = 0;
  pod.receive(callersRequest(other, 'INFO', 2_000));
  pod.receive(callersRequest(flooded, 'BYE', 2_000));
  expect(pod.lines).toEqual([expect.stringMatching(/^INFO /), expect.stringMatching(/^BYE /)]);
  pod.clock.advance(100_000);
  expect(flooded.transactions.bytes).toBe(0);
});
