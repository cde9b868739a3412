import { hash } from 'node:crypto';
import { Duplex } from 'node:stream';
import type { ProxyConfig } from '../../api/proxy-config.ts';
import { CodecReader } from '../../common/codec-reader.ts';
import { HEADER_LENGTH } from '../../common/codec-writer.ts';
import { systemClock } from '../../runtime/clock.ts';
import { TimingWheel } from '../../runtime/timing-wheel.ts';
import { MessageEdit, parseMessage, SipMessage } from '../../sip/index.ts';
import { DeliveryQueue } from '../calls/delivery-queue.ts';
import type { Runtime } from '../runtime.ts';
import { inviteFor } from './simulated-endpoints.ts';
import { SimulatedPod } from './simulated-pod.ts';

/**
 * Creates objects of the classes that calls and takeovers use only briefly. In a quiet process, V8 runs a garbage collection that returns
 * memory to the system. It discards compiled code that refers to a class without a live object, and would thus undo the warm-up (decision 0016).
 */
export function newSpecimens(
  runtime: Runtime,
  rehoming: Pick<ProxyConfig['rehoming'], 'body' | 'method'>,
): readonly unknown[] {
  // Time stands still for this pod, so it keeps its transactions and jobs.
  const nowMs = runtime.monotonicMs();
  const wheel = new TimingWheel({ ...systemClock, after: () => undefined });
  const pod = new SimulatedPod({ ...runtime, monotonicMs: () => nowMs, wheel }, rehoming);
  pod.step();
  pod.reply();
  pod.step();
  const message = parseMessage(inviteFor(0));
  return [
    pod,
    wheel,
    message instanceof SipMessage && [message.target, new MessageEdit(message)],
    new CodecReader(new Uint8Array(HEADER_LENGTH)),
    new DeliveryQueue(runtime),
    // Classes of Node: an Immediate, and a Buffer that C++ code has created, as it does for each datagram.
    setImmediate(() => undefined),
    hash('sha256', '', 'buffer'),
    // The first error of any stream discards the compiled code of all. That must not be the failed connection to a dead pod.
    new Duplex().on('error', () => undefined).destroy(new Error('specimen')),
  ];
}
