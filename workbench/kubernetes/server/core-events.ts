import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { ResourceKind } from '../../../src/kube/api.ts';
import type { KubeEvent } from '../../../src/kube/objects.ts';

/** Events as core/v1 has them, which is how kubectl reads them. They are stored as events.k8s.io/v1. */
export const CORE_EVENTS: ResourceKind = {
  group: '',
  version: 'v1',
  kind: 'Event',
  plural: 'events',
  namespaced: true,
};

/** The core/v1 form of an Event. */
export function coreEvent(object: KubeObject): KubeObject {
  const { regarding, note, reportingController, deprecatedCount, deprecatedLastTimestamp, ...same } =
    object as KubeEvent;
  const lastTimestamp = same.series?.lastObservedTime ?? deprecatedLastTimestamp ?? same.eventTime;
  return {
    ...same,
    apiVersion: 'v1',
    involvedObject: regarding,
    message: note,
    source: { component: reportingController },
    reportingComponent: reportingController,
    firstTimestamp: same.eventTime,
    lastTimestamp,
    count: same.series?.count ?? deprecatedCount ?? 1,
  } as KubeObject;
}
