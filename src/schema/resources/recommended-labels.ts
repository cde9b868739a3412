// The labels that Kubernetes recommends for all objects. They only inform: stored objects may lack them, so no selector of the
// operator may use them.

const COMMON = { 'app.kubernetes.io/part-of': 'rehome', 'app.kubernetes.io/managed-by': 'rehome-operator' };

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
