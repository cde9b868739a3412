import type { Figure } from './figure.ts';
import { benchPairedRatio, type PairedLoad } from './paired-ratio.ts';

/** What it costs that pods save their calls. */
export function benchDiskRatio(load: PairedLoad): Promise<Figure> {
  const [on, off] = [{ replication: { saveToDisk: true } }, { replication: { saveToDisk: false } }];
  return benchPairedRatio({ name: 'the call file', on, off, atMost: 1.1 }, load);
}
