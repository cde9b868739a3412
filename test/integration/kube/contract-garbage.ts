import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { CONFIG_MAPS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import type { ConfigMap } from '../../../src/kube/objects.ts';
import { until } from '../../../workbench/until.ts';
import { cluster, configMap, EDGE } from '../../unit/kube/samples.ts';
import type { Implementation } from './api-under-test.ts';
import { describeApi } from './contract-frame.ts';

/** Only for implementations with a garbage collector, which an API server alone does not have. */
export function garbageContract(implementation: Implementation): void {
  describeApi(implementation, (its) => {
    test('the dependents of an object are deleted with it, including indirect ones', async () => {
      const owned = (name: string, owner: KubeObject): ConfigMap => {
        const made = configMap(name);
        const { apiVersion, kind, metadata } = owner;
        made.metadata.ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '' }];
        return made;
      };
      const owner = await its.api.create(SIP_CLUSTERS, cluster());
      const child = await its.api.create(CONFIG_MAPS, owned('child', owner));
      await its.api.create(CONFIG_MAPS, owned('grandchild', child));
      await its.api.create(CONFIG_MAPS, configMap('nobodys'));
      await its.api.delete(SIP_CLUSTERS, EDGE);
      const names = async (): Promise<string> =>
        (await its.api.list(CONFIG_MAPS, {})).items.map(({ metadata }) => metadata.name).join();
      await until(async () => (await names()) === 'nobodys', 60_000, 'the collection of what was owned');
      await its.api.create(CONFIG_MAPS, owned('late', owner));
      await until(async () => (await names()) === 'nobodys', 60_000, 'the collection of what came late');
      expect(await names()).toBe('nobodys');
    });
  });
}
