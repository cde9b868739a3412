import { BlockReader, encodeBlock, HEADER, markerOf } from '../../src/mesh/node/call-file-format.ts';
import type { SavedPart } from '../../src/mesh/protocol/index.ts';
import type { Network } from './network.ts';
import type { SimNode } from './node.ts';

const SAVE_MS = 500;

/** The call file of one process on a simulated disk, in the real format. */
export interface SimCallFile {
  readonly pieces: Uint8Array[];
  /** Saves the last changes now. */
  readonly flush: () => void;
}

/** Gives a process that has just started what the last one has saved, and saves its own copies from then on. */
export function useCallFile(node: SimNode, network: Network, saved: readonly Uint8Array[] = []): SimCallFile {
  const { mesh } = node;
  if (!mesh) throw new Error(`${node.name} does not run`);
  const restore = mesh.restore();
  let savedAtMs = 0;
  const reader = new BlockReader(markerOf(mesh.voterId), ({ parts, wallMs }) => {
    savedAtMs = wallMs;
    for (const part of parts) restore.add(part);
  });
  for (const piece of saved) reader.feed(piece);
  restore.finish(network.nowMs - savedAtMs);

  const { journal } = mesh;
  const pieces: Uint8Array[] = [HEADER];
  const append = (parts: SavedPart[]): void => {
    pieces.push(encodeBlock({ wallMs: Math.floor(network.nowMs), parts }, markerOf(mesh.voterId)));
  };
  const flush = (): void => {
    while (node.mesh === mesh && journal.hasChanges) append(journal.takeChanges());
  };
  journal.start(() => network.after(SAVE_MS, flush));
  for (const parts of journal.snapshot()) append(parts);
  return { pieces, flush };
}
