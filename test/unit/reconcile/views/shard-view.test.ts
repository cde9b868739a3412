import { describe, expect, it } from '@jest/globals';
import type { ControlReport, TakeoverReport } from '../../../../src/schema/reports/control.ts';
import type { ObservedShard } from '../../../../src/reconcile/views/observed.ts';
import type { PodView } from '../../../../src/reconcile/views/pod-view.ts';
import { viewShards, type ShardView } from '../../../../src/reconcile/views/shard-view.ts';

const SHARD = { metadata: { name: 'one' }, spec: { group: '' } } as unknown as ObservedShard;
const OWNED = { shard: 'one', owner: 'b.1', epoch: 2, role: 'owner', standbys: [], standbysInSync: [] };

/** A shard that its owner took over with 11 dialogs, and then counted again. */
function dialogsWhen(dialogs: ControlReport['dialogs'], takeoverEpoch = 2): number | undefined {
  return viewOf([{ epoch: takeoverEpoch, claim: 'handover' }], dialogs)?.dialogs;
}

function viewOf(
  takeovers: readonly Pick<TakeoverReport, 'epoch' | 'claim'>[],
  dialogs: ControlReport['dialogs'] = {},
): ShardView | undefined {
  const reported = takeovers.map((each) => ({ ...each, shard: 'one', dialogs: 11 }));
  const report = { status: { shards: [OWNED] }, takeovers: reported, dialogs };
  const pod = { member: 'b.1', dead: false, reachable: true, report } as unknown as PodView;
  return viewShards([SHARD], [pod])[0];
}

describe('the number of dialogs in a shard', () => {
  it('is the one that its owner has counted', () => {
    expect(dialogsWhen({ one: 7 })).toBe(7);
    expect(dialogsWhen({ one: 0 })).toBe(0);
  });

  it('is that of the takeover until the new owner has counted', () => {
    expect(dialogsWhen({ other: 3 })).toBe(11);
    expect(dialogsWhen({}, 1)).toBe(0);
  });
});

describe('the arrival of a shard', () => {
  it('is its last takeover', () => {
    expect(viewOf([{ epoch: 2, claim: 'handover' }])?.arrival).toMatchObject({ epoch: 2 });
    expect(viewOf([{ epoch: 1, claim: 'handover' }])?.arrival).toBeUndefined();
  });

  it('is an earlier takeover if the owner has only renewed its claim since', () => {
    const renewed = viewOf([
      { epoch: 1, claim: 'handover' },
      { epoch: 2, claim: 'renew' },
    ]);
    expect(renewed).toMatchObject({ takeover: { epoch: 2 }, arrival: { epoch: 1, claim: 'handover' } });
    expect(viewOf([{ epoch: 2, claim: 'renew' }])?.arrival).toBeUndefined();
  });
});
