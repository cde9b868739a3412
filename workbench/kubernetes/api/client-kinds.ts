import type { V1Deployment, V1Namespace } from '@kubernetes/client-node';
import type { CustomResourceDefinition } from '../../../src/schema/resources/crd.ts';
import type { Resource } from '../../../src/schema/resources/object-type.ts';
import type { ResourceKind } from '../../../src/kube/api.ts';

// Kinds that Rehome does not use, but kubectl and other clients of a cluster do.

export type Namespace = Resource<'Namespace', V1Namespace>;
export type Deployment = Resource<'Deployment', V1Deployment, 'spec'>;

export const NAMESPACES: ResourceKind<Namespace> = {
  group: '',
  version: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};

export const DEPLOYMENTS: ResourceKind<Deployment> = {
  group: 'apps',
  version: 'v1',
  kind: 'Deployment',
  plural: 'deployments',
  namespaced: true,
};

export const DEFINITIONS: ResourceKind<CustomResourceDefinition> = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};
