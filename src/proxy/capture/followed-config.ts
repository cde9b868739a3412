import { stat } from 'node:fs/promises';
import type { Logger } from '../../runtime/logger.ts';
import { WatchedFiles } from '../../runtime/watched-files.ts';
import type { CaptureSettings } from '../../schema/capture-settings.ts';
import type { parseProxyConfig } from '../../schema/proxy-config.ts';

/** Calls wait while the file is parsed, so a larger one is read only at the start. */
const MAX_FOLLOWED_BYTES = 64 * 1024;

/** The config file of a process. */
export interface ConfigFile {
  readonly path: string;
  read(): ReturnType<typeof parseProxyConfig>;
}

/** What changes with each write to a file, and when it is replaced. */
interface FileVersion {
  readonly ino: number;
  readonly mtimeMs: number;
  readonly size: number;
}

/** Watches the config file of a pod without an operator, and calls `apply` with its section `capture` after each change. */
export function watchCapture(
  file: ConfigFile,
  log: Logger,
  apply: (settings: CaptureSettings | undefined) => void,
): WatchedFiles<FileVersion | undefined> {
  let hasStarted = false;
  const keep = (error: string): void => {
    log.warn('config file not read again; keeping the previous capture settings', {
      code: 'CONFIG_RELOAD',
      error,
    });
  };
  const reload = ({ size }: FileVersion): void => {
    const config = size > MAX_FOLLOWED_BYTES ? undefined : file.read();
    if (config === undefined) keep(`the file is larger than ${String(MAX_FOLLOWED_BYTES / 1024)} KiB`);
    else if (config.ok) apply(config.value.capture);
    else keep(config.problems.map(({ path, message }) => `${path}: ${message}`).join('; '));
  };
  return new WatchedFiles(() => versionOf(file.path), {
    changed: (version) => {
      // The process has started with the first version.
      if (version && hasStarted) reload(version);
      hasStarted = true;
    },
    failed: (error) => {
      keep(String(error));
    },
  });
}

/** Undefined for a pipe, which can be read only once. */
async function versionOf(path: string): Promise<FileVersion | undefined> {
  const found = await stat(path);
  return found.isFile() ? { ino: found.ino, mtimeMs: found.mtimeMs, size: found.size } : undefined;
}
