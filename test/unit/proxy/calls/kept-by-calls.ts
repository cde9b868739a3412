/** Prints how much memory calls take whose INVITE has a long header. Run with --expose-gc. */
import { memoryUsage } from 'node:process';
import { CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

/** Memory of one call in bytes. */
export interface CallMemory {
  header: string;
  /** After its answer. */
  taken: number;
  /** What the pod counts for it. */
  estimated: number;
  /** After its end. */
  left: number;
}

/** What this program prints. */
export interface KeptByCalls {
  calls: CallMemory[];
  /** Memory of a call right after its BYE, in bytes: with a long header that only the INVITE has, and with one that the record has, too. */
  justEnded: { invite: number; record: number };
}

const CALLS = 200;
const TARGET = '10.0.0.9';
const HEADERS: readonly string[] = [
  'Subject: none',
  `Subject: ${'x'.repeat(14_000)}`,
  `User-Agent: ${'x'.repeat(14_000)}`,
  `P-Asserted-Identity: <sip:${'x'.repeat(14_000)}@b>`,
  `Record-Route: <sip:${'x'.repeat(14_000)}@b;lr>`,
  `Record-Route: ${Array<string>(1_000).fill('<sip:a;lr>').join()}`,
  `Via: ${Array<string>(1_000).fill('SIP/2.0/UDP a').join()}`,
];

function memoryWith(header: string): CallMemory {
  const pod = new TestPod();
  const before = heapBytes();
  for (let index = 0; index < CALLS; index++) {
    const invite = requestText('INVITE', 'sip:c@203.0.113.1', { branch: String(index) });
    pod.receive(invite.replace('Max-Forwards', `${header}\r\nMax-Forwards`), CALLER);
    pod.answer(pod.sentTo(TARGET, 'INVITE')[0], 200);
    pod.sent.length = 0;
    // Below the limit of calls per second.
    pod.clock.advance(20);
  }
  waitForRepeats(pod);
  const taken = heapBytes() - before;
  const { bytes, size } = pod.pod.calls;
  if (size !== CALLS) throw new Error(`${String(size)} calls with ${header}`);
  for (const call of pod.pod.calls.values()) pod.pod.closer.close(call, 'bye');
  waitForRepeats(pod);
  const left = heapBytes() - before;
  return { header: header.slice(0, 30), taken: taken / CALLS, estimated: bytes / CALLS, left: left / CALLS };
}

function memoryAfterBye(header: string): number {
  const pod = new TestPod();
  const before = heapBytes();
  for (let index = 0; index < CALLS; index++) {
    const invite = requestText('INVITE', 'sip:c@203.0.113.1', { branch: String(index) });
    pod.receive(invite.replace('Max-Forwards', `${header}\r\nMax-Forwards`), CALLER);
    pod.answer(pod.sentTo(TARGET, 'INVITE')[0], 200);
    for (const call of pod.pod.calls.values())
      pod.receive(callersRequest(call, 'BYE', 2).replace('BYE2', `BYE${String(index)}`));
    pod.answer(pod.sentTo(TARGET, 'BYE')[0], 200);
    pod.sent.length = 0;
    pod.clock.advance(20);
  }
  if (pod.cdrs.length !== CALLS) throw new Error(`${String(pod.cdrs.length)} calls have ended`);
  return (heapBytes() - before) / CALLS;
}

/** Until nothing is repeated any more. */
function waitForRepeats(pod: TestPod): void {
  pod.clock.advance(40_000);
  pod.sent.length = 0;
}

function heapBytes(): number {
  globalThis.gc?.();
  return memoryUsage().heapUsed;
}

memoryWith('Subject: warm-up');
const kept: KeptByCalls = {
  calls: HEADERS.map(memoryWith),
  justEnded: {
    invite: memoryAfterBye(`Subject: ${'x'.repeat(14_000)}`),
    record: memoryAfterBye(`Allow: ${'X'.repeat(14_000)}`),
  },
};
process.stdout.write(JSON.stringify(kept));
