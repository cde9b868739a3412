import { parseSipClusterSpec, type SipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { podObject } from '../../../src/reconcile/pods/pod-template.ts';
import { templateHash } from '../../../src/reconcile/pods/template-hash.ts';

export const METADATA = { name: 'edge', namespace: 'sip', uid: 'cluster-uid' };

/** A valid spec with two listeners, a route and a target. */
export function specOf(written: Record<string, unknown> = {}): SipClusterSpec {
  const parsed = parseSipClusterSpec({
    listeners: [
      { name: 'public', transports: ['UDP', 'TCP'], port: 5060 },
      { name: 'internal', port: 5070 },
    ],
    routes: [
      { from: 'public', match: { source: ['192.0.2.0/24'] }, to: 'media', via: 'public', shardGroup: 'gold' },
    ],
    targets: [{ name: 'media', addresses: ['10.0.3.10:5060', '10.0.3.11:5061;transport=tcp'] }],
    ...written,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

/** The manifest of a pod. */
export function podOf(spec: SipClusterSpec, name = 'edge-0'): Pod {
  return podObject({ metadata: METADATA, spec, templateHash: templateHash(spec) }, name);
}
