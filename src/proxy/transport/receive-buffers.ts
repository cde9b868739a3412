import type { ReceiveBuffer } from '../../runtime/receive-buffer.ts';
import type { Runtime } from '../base/runtime.ts';

/** Exports the receive buffers by the names of their sockets, and logs one warning if the kernel has capped any. */
export function reportReceiveBuffers(
  { log, metrics }: Pick<Runtime, 'log' | 'metrics'>,
  buffers: Readonly<Record<string, ReceiveBuffer | undefined>>,
): void {
  const capped: ReceiveBuffer[] = [];
  for (const [socket, buffer] of Object.entries(buffers)) {
    if (buffer === undefined) continue;
    metrics.receiveBuffer.set({ socket }, buffer.grantedBytes);
    metrics.wantedReceiveBuffer.set({ socket }, buffer.wantedBytes);
    if (buffer.grantedBytes < buffer.wantedBytes) capped.push(buffer);
  }
  const [largest] = capped.sort((one, other) => other.wantedBytes - one.wantedBytes);
  if (largest === undefined) return;
  const event =
    'the kernel has capped the UDP receive buffer; raise the sysctl net.core.rmem_max of the node';
  log.warn(event, { code: 'RECEIVE_BUFFER_CAPPED', ...largest });
}
