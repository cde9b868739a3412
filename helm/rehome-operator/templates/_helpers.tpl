{{- define "rehome-operator.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* Name of the release, followed by that of the chart unless it contains it. Names of Services have no dots, and start with a letter. */}}
{{- define "rehome-operator.fullname" -}}
{{- $name := include "rehome-operator.name" . }}
{{- $release := .Release.Name | replace "." "-" }}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 63 | trimSuffix "-" }}
{{- else if regexMatch "^[0-9]" $release }}
{{- printf "%s-%s" $name $release | trunc 63 | trimSuffix "-" }}
{{- else if contains $name $release }}
{{- $release | trunc 63 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" $release $name | trunc 63 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- define "rehome-operator.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride }}
{{- end }}

{{/* Name of cluster-wide objects, unique for each release. */}}
{{- define "rehome-operator.clusterName" -}}
{{- printf "%s:%s" (include "rehome-operator.namespace" .) (include "rehome-operator.fullname" .) }}
{{- end }}

{{- define "rehome-operator.selectorLabels" -}}
app.kubernetes.io/name: rehome-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Labels of the pod for `helm test`. */}}
{{- define "rehome-operator.testLabels" -}}
app.kubernetes.io/name: rehome-operator-test
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The user's labels take precedence over those that only inform. */}}
{{- define "rehome-operator.labels" -}}
{{ include "rehome-operator.selectorLabels" . }}
app.kubernetes.io/component: operator
{{- $own := dict "app.kubernetes.io/managed-by" .Release.Service
      "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") }}
{{- $users := omit .Values.commonLabels "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
{{ merge $own $users (dict "app.kubernetes.io/version" .Chart.AppVersion "app.kubernetes.io/part-of" "rehome") | toYaml }}
{{- end }}

{{- define "rehome-operator.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "rehome-operator.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- define "rehome-operator.image" -}}
{{- if .Values.image.digest }}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}

{{/* An installed operator that names user 1000 keeps it: its image may have no numeric USER, which runAsNonRoot would need. */}}
{{- define "rehome-operator.podSecurityContext" -}}
{{- $context := deepCopy (default dict .Values.podSecurityContext) }}
{{- if and .Release.IsUpgrade $context.runAsNonRoot (not (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $installed := lookup "apps/v1" "Deployment" (include "rehome-operator.namespace" .) (include "rehome-operator.fullname" .) }}
{{- if eq (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $installed | int) 1000 }}
{{- $context = merge $context (dict "runAsUser" 1000) }}
{{- end }}
{{- end }}
{{- /* A user that the image does not know would have the group of root. */}}
{{- if and $context.runAsUser (not (hasKey $context "runAsGroup")) }}
{{- $_ := set $context "runAsGroup" 1000 }}
{{- end }}
{{- toYaml $context }}
{{- end }}

{{/* A validation in CEL: every name in `lists`, a list of lists, must be allowed. */}}
{{- define "rehome-operator.allowedNames" -}}
{{- if not (has "*" .allowed) }}
{{- $allowed := toJson .allowed }}
{{- $isAllowed := printf "(name in %s || request.namespace + '/' + name in %s)" $allowed $allowed }}
{{- $advice := printf "is not allowed: add it to policy.%s in the Helm chart of the operator" .value -}}
- expression: {{ printf "%s.all(names, names.all(name, %s))" .lists $isAllowed | toJson }}
  message: {{ printf "a name %s" $advice | toJson }}
  messageExpression: {{ printf "%s.map(names, names.filter(name, !%s).join(', ')).filter(text, text != '').join(', ') + ' %s'" .lists $isAllowed $advice | toJson }}
{{- end }}
{{- end }}

{{/* Permissions in the watched namespaces. A test compares them with the requests of the operator. */}}
{{- define "rehome-operator.rules" -}}
- apiGroups: [sip.rehome.dev]
  resources: [sipclusters]
  verbs: [get, list, watch]
- apiGroups: [sip.rehome.dev]
  resources: [sipclusters/status]
  verbs: [patch]
- apiGroups: [sip.rehome.dev]
  resources: [dialogshards]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [sip.rehome.dev]
  resources: [dialogshards/status]
  verbs: [patch]
{{- if .Values.rbac.finalizers }}
- apiGroups: [sip.rehome.dev]
  resources: [sipclusters/finalizers]
  verbs: [update]
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [rehome-keys]
  verbs: [delete]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [delete]
{{- end }}
# With `patch`, the operator adopts pods that have lost their owner.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, create, patch, delete]
# The operator takes a dead pod out of its Services by its condition Ready.
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch]
# The keys of all SipClusters of a namespace are in one Secret. `create` cannot be limited by name.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [rehome-keys]
  verbs: [get, list, watch, patch]
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, watch, create, patch]
{{- end }}
