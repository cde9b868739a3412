// The labels that Kubernetes recommends for all objects. Stored objects may lack them, so no selector of the
// operator may use them.

const MANAGED_BY = 'app.kubernetes.io/managed-by';
const COMMON = { 'app.kubernetes.io/part-of': 'rehome', [MANAGED_BY]: 'rehome-operator' };

/** Labels of the objects that the operator creates for itself. */
export const OPERATOR_LABELS: Readonly<Record<string, string>> = {
  'app.kubernetes.io/name': 'rehome-operator',
  'app.kubernetes.io/component': 'operator',
  ...COMMON,
};

/** Labels of the objects of a SipCluster, or without `cluster`, of an object that SipClusters share. */
export function proxyLabels(cluster?: string): Record<string, string> {
  return {
    'app.kubernetes.io/name': 'rehome',
    ...(cluster !== undefined && { 'app.kubernetes.io/instance': cluster }),
    'app.kubernetes.io/component': 'proxy',
    ...COMMON,
  };
}

/** Whether these labels name the operator as the manager of their object. */
export function isManagedByOperator(labels: Readonly<Record<string, string>>): boolean {
  return labels[MANAGED_BY] === COMMON[MANAGED_BY];
}
