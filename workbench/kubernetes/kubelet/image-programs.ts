import { resolve } from 'node:path';
import { UsageError } from '../../../src/runtime/usage-error.ts';

/** The programs that stand in for images, from `REHOME_LOCAL_IMAGES`: IMAGE=PATH, separated by commas. Throws UsageError. */
export function imagePrograms(text: string = process.env['REHOME_LOCAL_IMAGES'] ?? ''): Map<string, string> {
  const entries = text.split(',').filter((entry) => entry.trim() !== '');
  return new Map(
    entries.map((entry) => {
      const [, image, path] = /^([^=]+)=(.+)$/.exec(entry.trim()) ?? [];
      if (image === undefined || path === undefined)
        throw new UsageError(`REHOME_LOCAL_IMAGES must list IMAGE=PATH, has ${JSON.stringify(entry)}`);
      return [image, resolve(path)];
    }),
  );
}
