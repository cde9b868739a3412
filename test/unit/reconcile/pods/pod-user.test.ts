import { describe, expect, it } from '@jest/globals';
import type { Pod } from '../../../../src/kube/objects.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { settled } from '../settled.ts';

const RESTRICTED = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };

/** The pod that replaces a lost one, in a cluster whose other pods name this user. */
function replacement(podTemplate: object, runAsUser?: number): Pod {
  const cluster = settled({ shards: 3, podTemplate });
  cluster.kill('edge-0');
  const observed = cluster.observed();
  if (runAsUser !== undefined) for (const pod of observed.pods) pod.runAsUser = runAsUser;
  return plan(observed, cluster.nowMs).steps.find((step) => step.type === 'createPod')?.object as Pod;
}

describe('a new pod', () => {
  it.each([undefined, 1_000_680_000])(
    'leaves user and groups to the platform (user of the others: %s)',
    (user) => {
      const { securityContext, containers, volumes } = replacement({}, user).spec;
      expect(securityContext).toEqual(RESTRICTED);
      expect(JSON.stringify(containers)).not.toContain('runAs');
      // With a stricter mode, only fsGroup would let the process read them.
      expect(JSON.stringify(volumes)).not.toMatch(/mode/i);
    },
  );

  it('keeps user 1000 if the existing pods name it', () => {
    const user = { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 };
    expect(replacement({}, 1000).spec.securityContext).toEqual({ ...RESTRICTED, ...user });
  });

  it('has the user of the spec, and not the group of root', () => {
    const { securityContext } = replacement({ securityContext: { runAsUser: 2000 } }).spec;
    expect(securityContext).toEqual({ ...RESTRICTED, runAsUser: 2000, runAsGroup: 1000 });
  });

  it('has no user or group that the spec sets to null', () => {
    const securityContext = { runAsUser: null, runAsGroup: null, fsGroup: null };
    expect(replacement({ securityContext }, 1000).spec.securityContext).toMatchObject(securityContext);
  });
});
