import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { Figure } from './figure.ts';
import { benchPairedRatio, type PairedLoad } from './paired-ratio.ts';

/** Two INVITEs, ACKs and BYEs, and the final responses. */
const MIN_PACKETS_PER_CALL = 10;

/** What the default buffer of recent messages costs. */
export function benchRecentRatio(load: PairedLoad): Promise<Figure> {
  const off = { capture: { recent: 0 } };
  return benchPairedRatio({ name: 'the buffer for traces', on: {}, off, atMost: 1.1 }, load);
}

/** What HEP costs over UDP, which takes a system call for each packet. Throws if the collector lacks packets. */
export async function benchHepRatio(load: PairedLoad): Promise<Figure> {
  let packets = 0;
  const collector = createSocket({ type: 'udp4', recvBufferSize: 4 * 1024 * 1024 }, () => packets++);
  await once(collector.bind(0, '127.0.0.1'), 'listening');
  try {
    const on = { capture: { hep: { address: `127.0.0.1:${String(collector.address().port)}` } } };
    const figure = await benchPairedRatio({ name: 'HEP', on, off: {}, atMost: 1.8, aim: 1.25 }, load);
    const perCall = packets / (load.perSecond * load.seconds * (load.rounds + 1));
    if (perCall < MIN_PACKETS_PER_CALL)
      throw new Error(`the collector got ${perCall.toFixed(1)} packets per call`);
    return { ...figure, note: `${figure.note ?? ''}; ${perCall.toFixed(1)} packets per call` };
  } finally {
    collector.close();
  }
}
