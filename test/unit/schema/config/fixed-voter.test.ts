import { describe, expect, test } from '@jest/globals';
import { followsLists } from '../../../../src/schema/config/fixed-voter.ts';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';

const MEMBERS = ['fra', 'ams', 'par'].map((site) => ({
  pod: `voter-${site}`,
  role: 'witness',
  mesh: `voter.${site}.example:7946`,
  site,
}));

function voter(members: readonly object[] = MEMBERS): object {
  const mesh = { bind: '127.0.0.1:7946', keyFile: '/keys/mesh' };
  return {
    cluster: 'calls',
    pod: 'voter-fra',
    role: 'witness',
    dataDir: '/data',
    mesh,
    roster: { number: 1, members },
  };
}

function problemsOf(document: object): string[] {
  const parsed = parseProxyConfig(document);
  return parsed.ok ? [] : parsed.problems.map(({ path, message }) => `${path} ${message}`);
}

describe('the config of a fixed voter', () => {
  test('has no shards, and the site of its entry in the roster', () => {
    const parsed = parseProxyConfig(voter());
    expect(parsed).toMatchObject({ ok: true, value: { shards: [], site: 'fra' } });
    expect(parsed.ok && followsLists(parsed.value)).toBe(true);
  });

  test('is not that of a witness among static proxies', () => {
    const parsed = parseProxyConfig(voter([...MEMBERS.slice(0, 2), { ...MEMBERS[2], role: 'proxy' }]));
    expect(parsed.ok && [followsLists(parsed.value), parsed.value.shards.length]).toEqual([false, 12]);
  });

  test('must name its members as operators do', () => {
    expect(problemsOf(voter([...MEMBERS.slice(0, 2), { ...MEMBERS[2], pod: 'paris' }]))).toEqual([
      'roster.members[2].pod must be voter-par, which operators call the voter of par',
    ]);
    expect(problemsOf(voter(MEMBERS.map((member) => ({ ...member, site: undefined }))))).toHaveLength(3);
  });

  test('must not name shards', () => {
    expect(problemsOf({ ...voter(), shards: ['fra-00'] })).toEqual([
      'shards must be left out: a voter learns the shards from the sites',
    ]);
  });
});
