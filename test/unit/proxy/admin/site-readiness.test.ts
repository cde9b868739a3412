import { describe, expect, test } from '@jest/globals';
import type { MemberReport, MeshReport, ShardReport } from '../../../../src/mesh/protocol/index.ts';
import { Readiness } from '../../../../src/proxy/admin/readiness.ts';
import { meshReport, POD, shardReport } from '../fakes.ts';

const isRemote = (name: string): boolean => name.includes('ams') || name.includes('par');
const PARTS = {
  accountFiles: { missing: [] },
  assignment: { missing: [] },
  sites: {
    exist: true,
    own: 'fra',
    isLocal: (pod: string) => !isRemote(pod),
    homeOf: (shard: string) => (isRemote(shard) ? 'ams' : 'fra'),
  },
  serviceStates: {},
  tables: { missing: [] },
  dependencies: {},
  transports: { uncertified: [] },
  voterFile: { hasWritten: true, trouble: '' },
};
const LISTED = { held: [], newestOwn: undefined, hasJoined: true, problems: [] };

function hearing(...alive: string[]): MemberReport[] {
  return ['fra-1', 'voter-fra', 'ams-0', 'voter-ams', 'voter-par'].map((pod) => ({
    pod,
    role: pod.startsWith('voter') ? 'witness' : 'proxy',
    alive: alive.includes(pod),
    linked: true,
    rttMs: 1,
    voter: pod.startsWith('voter'),
  }));
}

function copyOf(shard: string, owner?: string): ShardReport {
  const known = owner === undefined ? undefined : { epoch: 1, pod: owner, boot: 'b' };
  return shardReport({ shard, owner: known, role: 'standby', phase: 'none', inSync: false });
}

const OWN = shardReport({ shard: 'fra-00', owner: { epoch: 1, pod: POD, boot: 'b0' } });
const WITHOUT_LEASE: ShardReport = { ...OWN, phase: 'isolated' };

function reason(changes: Partial<MeshReport>, parts = PARTS): string {
  const report = meshReport({ voter: false, lists: LISTED, shards: [OWN], ...changes });
  return new Readiness('proxy', parts).unreadyReason(report);
}

describe('the readiness of a pod with a site', () => {
  test('needs no vote under operators, and no file for one', () => {
    expect(reason({})).toBe('');
    expect(reason({}, { ...PARTS, voterFile: { hasWritten: true, trouble: 'disk full' } })).toBe('');
    expect(reason({ lists: undefined })).toBe('not joined: no vote in roster 2 yet');
  });

  test('waits until a voter knows the pod, and names the cause', () => {
    const lists = { ...LISTED, hasJoined: false };
    expect(reason({ lists })).toBe('not joined: no voter has a list of fra with this pod yet');
    const problems = [{ site: 'fra', kind: 'claimed', why: 'two SipClusters' }];
    expect(reason({ lists: { ...lists, problems } })).toBe('not joined: two SipClusters');
  });

  test('depends only on shards of the site that are in the site', () => {
    expect(reason({ shards: [OWN, copyOf('ams-00'), copyOf('fra-01', 'ams-0')] })).toBe('');
    expect(reason({ shards: [OWN, copyOf('fra-01')] })).toBe('no known owner of fra-01');
    expect(reason({ shards: [OWN, copyOf('fra-01', 'fra-1')] })).toBe(
      'not in sync: incomplete replica of fra-01',
    );
  });

  test.each([LISTED, undefined])(
    'lasts while the site is cut off, from the end of its leases on',
    (lists) => {
      const cutOff = { lists, voter: lists === undefined, members: hearing('fra-1') };
      expect(reason({ ...cutOff, shards: [WITHOUT_LEASE] })).toBe('');
      expect(reason({ ...cutOff, majorityAlive: false, shards: [WITHOUT_LEASE] })).toBe('');
      expect(reason({ ...cutOff, majorityAlive: false, shards: [copyOf('fra-00', 'fra-1')] })).toBe('');
    },
  );

  test('ends without a majority if the pod hears too few of its site, or no owner there', () => {
    const isolated = { majorityAlive: false, shards: [WITHOUT_LEASE] };
    expect(reason({ ...isolated, members: hearing() })).toMatch(/^isolated: hears no other pod/);
    const shards = [copyOf('fra-00', 'fra-1')];
    expect(reason({ ...isolated, members: hearing('voter-fra'), shards })).toMatch(/^isolated/);
  });
});
