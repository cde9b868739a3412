import { hostPortKey } from '../../common/host-port.ts';
import { parsePeer } from '../../schema/base/address.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import { withSite } from '../../schema/routing/target-address.ts';

/**
 * Normalizes the name of a server to `host:port`, with `;site=` if the text has it; undefined if the text names no
 * server.
 */
export function serverName(text: string): string | undefined {
  const [, where = text, site] = /^(.*);site=([a-z0-9-]+)$/.exec(text) ?? [];
  const peer = parsePeer(where, 0);
  return peer && peer.port !== 0 ? withSite(hostPortKey(peer.address, peer.port), site) : undefined;
}

/** The servers that the annotation of a SipCluster cordons. */
export function cordonedServers({ annotations }: ObjectMeta): string[] {
  const entries = (annotations?.[ANNOTATIONS.cordonServers.key] ?? '').split(/[\s,]+/);
  return [...new Set(entries.flatMap((entry) => serverName(entry) ?? []))];
}
