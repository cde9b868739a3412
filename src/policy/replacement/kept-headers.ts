import { withoutOwnHeaders } from '../../dialog/messages/own-headers.ts';

import type { KeptHeader } from '../../dialog/record/transfer-record.ts';
import { flat, HeaderFilter, type SipMessage } from '../../sip/index.ts';

/** Maximum size of the kept headers of a call, in bytes. Every copy of its record has them. */
const MAX_KEPT_BYTES = 2_048;

/**
 * Headers that the pod writes itself, or that hold for one request only. Via, From and the like match no filter anyway.
 */
const NEVER_KEPT = new HeaderFilter([
  'Allow',
  'Authorization',
  'Content-*',
  'Date',
  'Expires',
  'Identity',
  'Join',
  'MIME-Version',
  'Min-SE',
  'P-Asserted-Identity',
  'Privacy',
  'Proxy-*',
  'Remote-Party-ID',
  'Replaces',
  'Require',
  'Session-Expires',
  'Supported',
  'Target-Dialog',
  'Timestamp',
]);

/** Caches the `HeaderFilter` for each list of patterns in use. */
const filters = new WeakMap<readonly string[], HeaderFilter>();

/** The headers of a caller's INVITE that a new server gets again. Those that exceed the limit are left out. */
export function keptHeadersOf(invite: SipMessage, patterns: readonly string[]): KeptHeader[] {
  if (patterns.length === 0) return [];
  const filter = filters.get(patterns) ?? new HeaderFilter(patterns);
  filters.set(patterns, filter);
  const kept: KeptHeader[] = [];
  let bytes = 0;
  for (const [name, value] of filter.select(NEVER_KEPT.apply(withoutOwnHeaders(invite)))) {
    if (bytes + name.length + value.length > MAX_KEPT_BYTES) continue;
    bytes += name.length + value.length;
    kept.push({ name: flat(name), value: flat(value) });
  }
  return kept;
}
