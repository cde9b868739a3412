import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';

/** Makes a folder for all temporary files of this process from now on. It is deleted when the process exits, after SIGINT or SIGTERM too. */
export function useScratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-against-'));
  process.env['TMPDIR'] = folder;
  const remove = (): void => {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
  process.once('exit', remove);
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      // Pods and sipp write to the folder, so the listeners that kill them must run first.
      process.off('exit', remove).once('exit', remove);
      process.exit(128 + constants.signals[signal]);
    });
  return folder;
}
