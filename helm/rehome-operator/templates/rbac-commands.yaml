{{- /* After `helm upgrade --reuse-values`, the value may be missing. */}}
{{- if and .Values.rbac.create (dig "commands" true .Values.rbac) }}
# For people who run `rehome status`, `calls`, `registrations`, `trace` and `ui`. It is no part of `view`: its holder can send a GET to
# any port of any pod in the namespace, and so read calls and drain servers. `rehome hangup` also needs the right to patch the SipCluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ empty .Values.watchNamespace | ternary "ClusterRole" "Role" }}
metadata:
  name: {{ printf "%s-commands" (include "rehome-operator.clusterName" .) | quote }}
  {{- with .Values.watchNamespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels: {{- include "rehome-operator.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/proxy]
    verbs: [get]
  # For the problems that only the operator knows.
  - apiGroups: [sip.rehome.dev]
    resources: [sipclusters]
    verbs: [list]
{{- end }}
