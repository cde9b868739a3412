import { hash } from 'node:crypto';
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
 * Creates an object of each class that a takeover uses only briefly. In a quiet process, V8 runs a garbage collection that returns memory to the
 * system. It discards all compiled code that refers to a class without a live object, and would thus undo the warm-up (decision 0016).
 */
export function newSpecimens(
  runtime: Runtime,
  rehoming: Pick<ProxyConfig['rehoming'], 'body' | 'method'>,
): readonly unknown[] {
  // No timer of this pod ever runs, so it keeps its transactions and jobs.
  const wheel = new TimingWheel({ ...systemClock, after: () => undefined });
  const pod = new SimulatedPod({ ...runtime, wheel }, rehoming);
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
    setImmediate(() => undefined),
    // Buffers that Node's C++ code creates, such as received datagrams, differ from others.
    hash('sha256', '', 'buffer'),
  ];
}
