import { describe, expect, test } from '@jest/globals';
import type { MeshReport, SiteList } from '../../../../../src/mesh/protocol/index.ts';
import { LiveConfig } from '../../../../../src/proxy/base/live-config.ts';
import { ListedShards } from '../../../../../src/proxy/admin/control/listed-shards.ts';
import { meshReport, proxyConfig, shardReport } from '../../fakes.ts';

function listOf(site: string, pods: string[], group = ''): SiteList {
  return {
    site,
    origin: site,
    term: 1,
    revision: 1,
    pods: pods.map((pod) => ({ pod, mesh: '', node: '', zone: '' })),
    shards: [{ shard: `${site}-00`, group, placement: [] }],
  };
}

class Followed {
  readonly live = new LiveConfig(proxyConfig(), {});
  readonly timers: (() => void)[] = [];
  lists = [listOf('ams', ['a0'], 'premium'), listOf('fra', ['f0'])];
  shards = ['ams-00', 'fra-00'];
  readonly listed = new ListedShards(
    this.live,
    { report: () => this.#report() },
    { set: (_: number, run: () => void) => this.timers.push(run) },
  );

  #report(): MeshReport {
    return meshReport({
      lists: { held: this.lists, hasJoined: true, newestOwn: undefined, problems: [] },
      members: [{ pod: 'voter-par', role: 'witness', alive: true, linked: true, rttMs: 1, voter: true }],
      shards: this.shards.map((shard) => shardReport({ shard })),
    });
  }
}

describe('ListedShards', () => {
  test('puts the stored lists of all sites in force before the mesh starts', () => {
    expect(new Followed().live.current).toMatchObject({
      shards: ['ams-00', 'fra-00'],
      shardGroups: { 'ams-00': 'premium' },
      siteMap: {
        pods: { a0: 'ams', f0: 'fra', 'voter-par': 'par' },
        shards: { 'ams-00': 'ams', 'fra-00': 'fra' },
      },
    });
  });

  test('remembers the site of a pod that was replaced', () => {
    const followed = new Followed();
    followed.lists[0] = listOf('ams', ['a1']);
    followed.listed.update({ kind: 'lists' });
    expect(followed.live.current.siteMap?.pods).toMatchObject({ a0: 'ams', a1: 'ams' });
  });

  test('keeps the shard of a removed site, in a group without routes, until the mesh drops it', () => {
    const followed = new Followed();
    followed.lists.shift();
    followed.listed.update({ kind: 'lists' });
    expect(followed.live.current.shardGroups).toEqual({ 'ams-00': '(removed)' });
    followed.shards.shift();
    followed.listed.update({ kind: 'dropped', shard: 'ams-00' });
    for (const run of followed.timers) run();
    expect(followed.live.current.shards).toEqual(['fra-00']);
  });
});
