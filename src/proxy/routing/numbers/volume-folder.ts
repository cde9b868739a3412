import { MountPaths } from '../../../runtime/mount-paths.ts';
import { claimDirectory, type NumbersConfig } from '../../../schema/routing/number-settings.ts';

/** Where this process finds the files of a table on a volume; undefined for other tables. */
export function volumeFolderOf({ claimName }: NumbersConfig = {}): string | undefined {
  return claimName && new MountPaths(process.env).toMachine(claimDirectory(claimName));
}
