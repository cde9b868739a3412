import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { CdrSettings } from '../../../schema/config/cdr-settings.ts';
import type { ListenerConfig, RouteConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import { volumeFolderOf } from '../../routing/numbers/volume-folder.ts';

/** The folders that a setting needs; undefined for each optional one that it does not name. */
type Folders = readonly (string | undefined)[];

/**
 * Tells which settings name a volume that the pod does not have. The operator mounts each volume at a folder of its own. That folder exists
 * even while its Secret is missing, and never in a pod that was created without the volume.
 */
export class Mounts {
  readonly #exists: (folder: string) => boolean;
  readonly #known = new Map<string, boolean>();

  constructor(exists: (folder: string) => boolean = existsSync) {
    this.#exists = exists;
  }

  /** The folders that were asked for, and are not mounted. */
  get missing(): string[] {
    return [...this.#known].flatMap(([folder, exists]) => (exists ? [] : [folder]));
  }

  haveAccountsOf({ accounts }: Pick<ListenerConfig, 'accounts'>): boolean {
    return this.#have([accounts?.file]);
  }

  haveCertificatesOf({ tls }: Pick<ListenerConfig, 'tls'>): boolean {
    return this.#have([...(tls?.directories ?? []), tls?.clients?.directory]);
  }

  haveTarget({ credentials, tls }: TargetConfig): boolean {
    return this.#have([credentials?.directory, tls?.directory, tls?.caDirectory]);
  }

  haveRoute({ hook, numbers }: RouteConfig): boolean {
    return this.#have([...foldersOf(hook?.tokenFile, hook?.caFile), volumeFolderOf(numbers)]);
  }

  haveReceiver({ http, postgres }: Partial<CdrSettings> = {}): boolean {
    return this.#have(foldersOf(http?.tokenFile, http?.caFile, postgres?.uriFile, postgres?.caFile));
  }

  #have(folders: Folders): boolean {
    const named = folders.filter((folder) => folder !== undefined);
    for (const folder of named) if (!this.#known.has(folder)) this.#known.set(folder, this.#exists(folder));
    return named.every((folder) => this.#known.get(folder));
  }
}

function foldersOf(...files: (string | undefined)[]): Folders {
  return files.map((file) => file && dirname(file));
}
