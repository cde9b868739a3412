import { describe, expect, test } from '@jest/globals';
import {
  checkClusterPolicy,
  parseClusterPolicy,
  type ClusterPolicy,
} from '../../../../src/schema/resources/cluster-policy.ts';
import { specOf } from '../../reconcile/sample-cluster.ts';
import { HARMLESS_SPEC, POLICY_CASES } from '../policy-cases.ts';

function policy(document: object = {}): ClusterPolicy {
  const parsed = parseClusterPolicy(document);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

const alone = { routes: [], targets: [] };

describe('the policy for SipClusters', () => {
  test.each(POLICY_CASES)('forbids $path without consent', ({ spec, path, consent }) => {
    const parsed = specOf({ ...alone, ...spec });
    const problems = checkClusterPolicy(parsed, 'sip', policy());
    expect(problems).toEqual([
      { path: `spec.${path}`, code: 'CONFIG_FORBIDDEN', message: expect.any(String) },
    ]);
    expect(problems[0]?.message).toContain(`policy.${Object.keys(consent).join()}`);
    expect(checkClusterPolicy(parsed, 'sip', policy(consent))).toEqual([]);
  });

  test('allows what any pod may use', () => {
    expect(checkClusterPolicy(specOf({ ...alone, ...HARMLESS_SPEC }), 'sip', policy())).toEqual([]);
  });

  test('allows a name in one namespace only', () => {
    const spec = specOf({ podTemplate: { imagePullSecrets: ['own'] } });
    const allowing = policy({ secrets: ['telephony/own'] });
    expect(checkClusterPolicy(spec, 'telephony', allowing)).toEqual([]);
    expect(checkClusterPolicy(spec, 'office', allowing)).toHaveLength(1);
  });

  test('has a problem for each unknown or malformed value', () => {
    const parsed = parseClusterPolicy({ hostNetwork: 'yes', secret: [] });
    expect(parsed.ok ? [] : parsed.problems.map(({ path }) => path)).toEqual([
      'policy.secret',
      'policy.hostNetwork',
    ]);
  });
});
