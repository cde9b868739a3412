import { RESERVED_PREFIX } from './api-group.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { metadataKey } from '../base/schema-value.ts';

/** Checks the keys of labels or annotations. */
export function checkKeys(
  entries: Readonly<Record<string, unknown>> | undefined,
  at: DocumentPosition,
): void {
  for (const key of Object.keys(entries ?? {})) {
    metadataKey.read(key, at.key(key));
    if (key.startsWith(RESERVED_PREFIX))
      at.key(key).problem(
        'CONFIG_VALUE',
        `starts with ${RESERVED_PREFIX}, which is reserved for the operator`,
      );
  }
}
