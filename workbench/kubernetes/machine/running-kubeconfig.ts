import { statSync } from 'node:fs';
import { localPaths, lockHolder } from './local-folder.ts';

/** The kubeconfig of this user's running `rehome local`; undefined if none runs. */
export function runningKubeconfig(): string | undefined {
  const paths = localPaths();
  if (lockHolder(paths) === undefined) return undefined;
  // A kubeconfig can name programs to run, and anyone can create the folder in the temporary directory.
  const isOwn = (path: string): boolean =>
    statSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.();
  return isOwn(paths.folder) && isOwn(paths.kubeconfig) ? paths.kubeconfig : undefined;
}
