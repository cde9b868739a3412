import { describe, expect, test } from '@jest/globals';
import { checkClusterPolicy, parseClusterPolicy } from '../../../../src/schema/resources/cluster-policy.ts';
import type { Problem } from '../../../../src/schema/base/problem.ts';
import {
  checkSipClusterChange,
  checkSipClusterPods,
  parseSipClusterSpec,
} from '../../../../src/schema/resources/sip-cluster.ts';
import { specOf } from '../../reconcile/sample-cluster.ts';
import { SITES } from '../../reconcile/sim-site.ts';

const votersIn = (...sites: string[]): object[] =>
  sites.map((site) => ({ site, mesh: `${site}.example:7946` }));
const textOf = (problems: readonly Problem[]): string =>
  problems.map(({ path, message }) => `${path} ${message}`).join('\n');

function problemsOf(sites: object | undefined, others: object = {}): string {
  const parsed = parseSipClusterSpec({
    listeners: [{ name: 'public' }],
    sites: sites && { ...SITES, ...sites },
    ...others,
  });
  return parsed.ok ? '' : textOf(parsed.problems);
}

describe('spec.sites', () => {
  test.each([
    [{ self: 'frs' }, 'spec.sites.self there is no voter with the site frs; did you mean fra?'],
    [{ drainTo: 'lon' }, 'spec.sites.drainTo there is no voter with the site lon'],
    [{ drainTo: 'fra' }, 'spec.sites.drainTo must be another site than self'],
    [{ voters: votersIn('fra', 'ams') }, 'With two locations, run the third voter in one of them'],
    [{ voters: votersIn('fra') }, 'must have 3, 5 or 7 voters, has 1'],
    [{ voters: votersIn('fra', 'ams', 'ams') }, 'ams is listed twice'],
    [
      { voters: SITES.voters.map(({ site }) => ({ site, mesh: 'a.example:1' })) },
      'a.example:1 is listed twice',
    ],
    [{ voters: SITES.voters.map(({ site }) => ({ site, mesh: site })) }, 'host:port'],
    [{ meshAddress: { from: 'Map' } }, 'spec.sites.meshAddress.map is missing'],
    [{ meshAddress: { map: {} } }, 'is only for from: Map, but from is PodIP'],
  ])('refuses %j', (sites, message) => {
    expect(problemsOf(sites)).toContain(message);
  });

  test('accepts five voters, and a single one after a reset', () => {
    expect(problemsOf({ voters: votersIn('fra', 'ams', 'par', 'lon', 'mad') })).toBe('');
    expect(problemsOf({ voters: votersIn('fra'), rosterNumber: 2, rosterResets: 1 })).toBe('');
  });

  test('excludes the rotation of keys, and is needed for meshFrom', () => {
    expect(problemsOf({}, { keys: { rotateEvery: '1d' } })).toContain('spec.keys.rotateEvery must be 0s');
    expect(problemsOf(undefined, { networkPolicy: { meshFrom: [] } })).toContain(
      'is only for a cluster with sites',
    );
  });

  test('needs names that fit, and an address for every pod', () => {
    expect(textOf(checkSipClusterPods('e'.repeat(45), specOf({ sites: SITES })))).toContain('is too long');
    const meshAddress = { from: 'Map', map: { 'fra-edge-0': 'a.example:1', 'edge-1': 'a.example:2' } };
    const spec = specOf({ replicas: 2, sites: { ...SITES, meshAddress } });
    expect(textOf(checkSipClusterPods('edge', spec))).toBe(
      'spec.sites.meshAddress.map has no address for fra-edge-1',
    );
  });

  test('needs the consent of the policy for its Secret', () => {
    const refusal = (document: object): string => {
      const policy = parseClusterPolicy(document);
      return policy.ok
        ? textOf(checkClusterPolicy(specOf({ sites: SITES }), 'sip', policy.value))
        : 'invalid';
    };
    expect(refusal({ secrets: ['*'] })).toContain('add it to policy.siteSecrets');
    expect(refusal({ siteSecrets: ['sip/shared'] })).toBe('');
  });
});

describe('a change of spec.sites', () => {
  const refusal = (old: object | undefined, changed: object | undefined): string => {
    const [before, after] = [old, changed].map((sites) => specOf({ sites: sites && { ...SITES, ...sites } }));
    return before && after ? textOf(checkSipClusterChange(before, after)) : 'invalid';
  };

  test.each([
    [undefined, {}, 'create a second SipCluster'],
    [{}, undefined, 'create a second SipCluster'],
    [{}, { self: 'ams' }, 'spec.sites.self a SipCluster cannot join, leave or change its site'],
    [{ rosterNumber: 2 }, {}, 'must be at least 2'],
    [{ rosterResets: 1 }, { rosterNumber: 2 }, 'a reset cannot be undone'],
    [{}, { rosterResets: 1 }, 'spec.sites.rosterNumber must be above 1'],
    [{}, { voters: votersIn('fra', 'ams', 'lon') }, 'spec.sites.rosterNumber must be above 1'],
    [{}, { voters: votersIn('fra', 'mad', 'lon'), rosterNumber: 2 }, 'replace one voter at a time'],
    [
      {},
      { voters: votersIn('fra', 'ams', 'par', 'mad', 'lon'), rosterNumber: 2 },
      'replace one voter at a time',
    ],
  ])('from %j to %j is refused', (old, changed, message) => {
    expect(refusal(old, changed)).toContain(message);
  });

  test.each([
    { voters: SITES.voters.map(({ site }) => ({ site, mesh: `${site}.example:1` })).toReversed() },
    { voters: votersIn('fra', 'ams', 'lon'), rosterNumber: 2 },
    { voters: votersIn('fra'), rosterNumber: 2, rosterResets: 1 },
  ])('to %j is accepted', (changed) => {
    expect(refusal({}, changed)).toBe('');
  });
});
