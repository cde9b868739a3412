import { beforeAll, describe, expect, test } from '@jest/globals';
import { nightlyTest } from '../nightly.ts';
import { askedRights, rightText, type AskedRights } from './asked-rights.ts';
import { auditLogsComplete } from './api-server-process.ts';
import { HELM, objectsIn, outputOf, runTool } from './chart-tools.ts';
import { until } from '../../workbench/until.ts';
import { SITE_SECRETS } from './site-fleets.ts';

/** Permissions that only other suites need, and why. */
const NEEDED_ELSEWHERE: Readonly<Record<string, string>> = {
  'patch secrets rehome-keys': 'several clusters in a namespace, and keys.rotateEvery',
  'patch secrets rehome-operator': 'keys of the operator that are older than 30 days',
  'update sipclusters/finalizers.sip.rehome.dev': 'OwnerReferencesPermissionEnforcement asks for it',
  'delete secrets rehome-keys': 'OwnerReferencesPermissionEnforcement asks for it',
  'delete configmaps': 'OwnerReferencesPermissionEnforcement asks for it',
  'delete poddisruptionbudgets.policy': 'OwnerReferencesPermissionEnforcement asks for it',
  'delete networkpolicies.networking.k8s.io': 'networkPolicy.enabled turned off',
  'delete dialogshards.sip.rehome.dev': 'fewer DialogShards than there were',
  'get dialogshards.sip.rehome.dev': 'a move that a person asked for is taken off when it is done',
  'patch dialogshards.sip.rehome.dev': 'a move that a person asked for is taken off when it is done',
  'get configmaps': 'clusters of two pods, of which the operator is the third voter',
  'get services': 'reading one object of a kind that is listed shows nothing new',
  'get poddisruptionbudgets.policy': 'reading one object of a kind that is listed shows nothing new',
  'get networkpolicies.networking.k8s.io': 'reading one object of a kind that is listed shows nothing new',
  'get endpointslices.discovery.k8s.io': 'reading one object of a kind that is listed shows nothing new',
  'get nodes': 'reading one object of a kind that is listed shows nothing new',
  'get leases.coordination.k8s.io': 'of nodes, which are listed',
};

interface Rule {
  apiGroups: string[];
  resources: string[];
  resourceNames?: string[];
  verbs: string[];
}

/** All permissions of an operator for all namespaces. */
async function granted(): Promise<Set<string>> {
  const rendered = await outputOf(
    runTool(HELM, [
      'template',
      'rehome-operator',
      'helm/rehome-operator',
      '-n',
      'rehome-system',
      '--set',
      SITE_SECRETS,
    ]),
  );
  const roles = objectsIn(rendered).filter(
    ({ kind, metadata }) => /^(Cluster)?Role$/.test(kind) && !isForPeople(metadata.name),
  );
  const rules = roles.flatMap((role) => role['rules'] as Rule[]);
  const rights = rules.flatMap(({ apiGroups, resources, resourceNames = [''], verbs }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((resource) =>
        verbs.flatMap((verb) => resourceNames.map((name) => rightText(verb, resource, group, name))),
      ),
    ),
  );
  return new Set(rights);
}

function isForPeople(name: string): boolean {
  return /-(view|edit|commands)$/.test(name);
}

/** The other worker may still be busy with the longest file. */
const OTHERS_END_MS = 600_000;

/** Requests of all operators in the whole run; this file starts last. */
describe('the permissions of the operator', () => {
  let asked: AskedRights;
  let rights: Set<string>;

  beforeAll(async () => {
    await until(auditLogsComplete, OTHERS_END_MS, 'the other files to end');
    asked = askedRights(process.env['REHOME_AUDIT_FOLDER'] ?? '');
    rights = await granted();
  }, OTHERS_END_MS);

  test('are sufficient for all requests in this run of the suite', () => {
    expect(asked.used.size).toBeGreaterThan(0);
    expect(asked.refused).toEqual([]);
    expect([...asked.used].filter((right) => !rights.has(right))).toEqual([]);
  });

  // Only a run with the long tests makes every kind of request.
  nightlyTest('have no unused rule, except for those that other suites need', () => {
    const unused = [...rights].filter((right) => !asked.used.has(right));
    expect(unused.filter((right) => !(right in NEEDED_ELSEWHERE))).toEqual([]);
    expect(Object.keys(NEEDED_ELSEWHERE).filter((right) => !rights.has(right))).toEqual([]);
  });
});
