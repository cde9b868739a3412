import { hash } from 'node:crypto';
import { Duplex } from 'node:stream';
import { CodecReader } from '../../common/codec-reader.ts';
import { HEADER_LENGTH } from '../../common/codec-writer.ts';
import { Bits } from '../../mesh/protocol/index.ts';
import { TimingWheel } from '../../runtime/timing-wheel.ts';
import { MessageEdit, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { inviteFor } from './simulated-endpoints.ts';
import { SimulatedPod, type RehomingPolicy } from './simulated-pod.ts';

/** A queued leg starts within this time, in ms. With `Challenge`, the second leg is queued only after the first. */
const LEG_START_MS = 10;

/**
 * Creates objects of the classes that calls and takeovers use only briefly. In a quiet process, V8 runs a garbage collection that returns
 * memory to the system. It discards compiled code that refers to a class without a live object, and would thus undo the warm-up (docs/internals/v8.md).
 */
export function newSpecimens(runtime: Runtime, rehoming: RehomingPolicy): readonly unknown[] {
  const message = parseMessage(inviteFor(0));
  return [
    frozenPod(runtime, rehoming),
    message instanceof SipMessage && [message.target, new MessageEdit(message)],
    new CodecReader(new Uint8Array(HEADER_LENGTH)),
    new Bits(0),
    // Classes of Node: an Immediate, and a Buffer that C++ code has created, as it does for each datagram.
    setImmediate(() => undefined),
    hash('sha256', '', 'buffer'),
    // The sender of a datagram. Node adds its properties one by one, so a literal would have another class.
    Object.fromEntries(Object.entries({ address: '', family: '', port: 0, size: 0 })),
    // A failed stream. The first error of any stream discards the compiled code of all streams, so it is caused here,
    // and not by the connection to a dead pod.
    new Duplex().on('error', () => undefined).destroy(new Error('specimen')),
  ];
}

/** A pod that has re-homed a call, and has begun its next takeover. Time stands still for it, so it keeps its transactions and jobs. */
function frozenPod(runtime: Runtime, rehoming: RehomingPolicy): readonly unknown[] {
  let nowMs = runtime.monotonicMs();
  const timers: (() => void)[] = [];
  const wheel = new TimingWheel({ nowMs: () => nowMs, after: (_, callback) => timers.push(callback) });
  const pod = new SimulatedPod({ ...runtime, monotonicMs: () => nowMs, wheel }, rehoming);
  pod.step();
  pod.reply();
  pod.step();
  for (let leg = 0; leg < 2; leg++) {
    nowMs += LEG_START_MS;
    for (const callback of timers.splice(0)) callback();
    pod.reply();
  }
  pod.step();
  return [pod, wheel];
}
