import { beforeEach, describe, expect, it } from '@jest/globals';
import type { MeshKey } from '../../../src/schema/config/proxy-config.ts';
import { SECRETS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { keysIn } from '../../../src/operator/steps/key-secret.ts';
import { KeyRing } from '../../../src/mesh/node/key-ring.ts';
import { newKeyId } from '../../../src/reconcile/config/key-id.ts';
import { KEY_SECRET } from '../../../src/reconcile/config/key-secret.ts';
import type { KeyRingName } from '../../../src/reconcile/views/observed.ts';
import { NAMESPACE, sipCluster } from '../../unit/operator/memory.ts';
import { World } from './world.ts';

const REF = { namespace: NAMESPACE, name: KEY_SECRET };
const OLD = newKeyId(Date.parse('2026-01-01T00:00:00Z'));
const LIMIT_MS = 120_000;

let world: World;
beforeEach(async () => {
  world = new World();
  await world.start({ replicas: 2, shards: 2 });
  await world.untilSettled(2);
});

async function keys(ring: KeyRingName): Promise<readonly MeshKey[]> {
  return keysIn(await world.api.get(SECRETS, REF), 'edge', ring) ?? [];
}

async function idsOf(ring: KeyRingName): Promise<string[]> {
  return (await keys(ring)).map(({ id }) => id);
}

/** Waits until there are `count` keys; `isOldFirst`: whether the old key is still the first one. */
async function untilKeys(ring: KeyRingName, count: number, isOldFirst = false): Promise<void> {
  const isReached = async (): Promise<boolean> => {
    const ids = await idsOf(ring);
    return ids.length === count && (ids[0] === OLD) === isOldFirst;
  };
  await world.until(isReached, `the ring ${ring} has ${count} keys`);
}

/** The pods read the Secret and report their keys. */
async function read(tokensInUse: string[] = []): Promise<void> {
  const ring = KeyRing.of(await keys('mesh'));
  const report = { mesh: await idsOf('mesh'), tokens: await idsOf('tokens'), tokensInUse };
  for (const name of ['edge-0', 'edge-1']) {
    const { server } = world.fleet.named(name);
    server.ring.replaceBy(ring);
    server.change({ keys: report });
  }
}

describe('the keys of a cluster', () => {
  it(
    'are rotated in step with the pods',
    async () => {
      // The keys are too old at first, and new for the rest of the test after the rotation.
      const data = Object.fromEntries(
        await Promise.all(
          (['mesh', 'tokens'] as const).map(async (ring) => {
            const [key] = await keys(ring);
            return [`edge.${ring}`, Buffer.from(`${OLD} ${key?.secret ?? ''}\n`).toString('base64')];
          }),
        ),
      ) as Record<string, string>;
      await world.api.patch(SECRETS, REF, [{ op: 'replace', path: '/data', value: data }]);
      await world.setSpec('keys', { rotateEvery: '1h' });
      await untilKeys('mesh', 2, true);
      await untilKeys('tokens', 2, true);
      await read();
      await untilKeys('mesh', 2);
      await untilKeys('tokens', 2);
      await world.untilSaid('KeysRotated');
      await read([OLD]);
      await untilKeys('mesh', 1);
      expect((await idsOf('tokens'))[1]).toBe(OLD);
      await read();
      await untilKeys('tokens', 1);
    },
    LIMIT_MS,
  );

  it(
    'are restored when someone deletes the Secret, and are removed with the cluster',
    async () => {
      const before = await keys('mesh');
      await world.api.delete(SECRETS, REF);
      const isBack = async (): Promise<boolean> => (await world.api.list(SECRETS, {})).items.length > 1;
      await world.until(isBack, 'the Secret exists again');
      await untilKeys('tokens', 1);
      expect(await keys('mesh')).toEqual(before);
      const ref = { namespace: NAMESPACE, name: 'other' };
      await world.api.create(SIP_CLUSTERS, sipCluster('other', { replicas: 1, shards: 1 }));
      const entries = async (): Promise<string> =>
        Object.keys((await world.api.get(SECRETS, REF)).data ?? {})
          .sort()
          .join();
      await world.until(
        async () => (await entries()) === 'edge.mesh,edge.tokens,other.mesh,other.tokens',
        'the second cluster has keys',
      );
      await world.api.delete(SIP_CLUSTERS, ref);
      await world.until(
        async () => (await entries()) === 'edge.mesh,edge.tokens',
        'the keys of the deleted cluster are gone',
      );
    },
    LIMIT_MS,
  );
});
