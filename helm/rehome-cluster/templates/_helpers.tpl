{{/* Names of Services have no dots, and start with a letter. */}}
{{- define "rehome-cluster.name" -}}
{{- $name := default .Release.Name .Values.nameOverride | replace "." "-" }}
{{- regexMatch "^[0-9]" $name | ternary (printf "sip-%s" $name) $name | trunc 48 | trimSuffix "-" }}
{{- end }}

{{- define "rehome-cluster.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: proxy
{{ include "rehome-cluster.commonLabels" . }}
{{- end }}

{{/* Labels that do not select objects. The user's take precedence over those that only inform. */}}
{{- define "rehome-cluster.commonLabels" -}}
{{- $own := dict "app.kubernetes.io/managed-by" .Release.Service
      "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") }}
{{- $users := omit .Values.labels "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
{{- merge $own $users (dict "app.kubernetes.io/version" .Chart.AppVersion "app.kubernetes.io/part-of" "rehome") | toYaml }}
{{- end }}

{{/* Name of the Deployment, Service and PodDisruptionBudget of the media relays. */}}
{{- define "rehome-cluster.mediaRelays" -}}
{{- include "rehome-cluster.name" . }}-media
{{- end }}

{{- define "rehome-cluster.mediaRelaySelector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: media-relay
{{- end }}

{{- define "rehome-cluster.mediaRelayLabels" -}}
{{ include "rehome-cluster.mediaRelaySelector" . }}
{{ include "rehome-cluster.commonLabels" . }}
{{- end }}

{{/* Name of the voter's objects. A StatefulSet's has at most 52 characters, and a site's 16. */}}
{{- define "rehome-cluster.voter" -}}
{{- include "rehome-cluster.name" . | trunc 29 | trimSuffix "-" }}-voter-{{ .Values.spec.sites.self }}
{{- end }}

{{- define "rehome-cluster.voterSelector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: voter
{{- end }}

{{/* The config file of the voter, with the roster that operators derive from `spec.sites`. */}}
{{- define "rehome-cluster.voterConfig" -}}
{{- $sites := .Values.spec.sites }}
{{- $members := list }}
{{- $names := list }}
{{- range $sites.voters }}
{{- $members = append $members (dict "pod" (printf "voter-%s" .site) "role" "witness" "mesh" .mesh "site" .site) }}
{{- $names = append $names .site }}
{{- end }}
{{- if not (has $sites.self $names) }}
{{- fail (printf "spec.sites.self is %s, but spec.sites.voters has only %s" $sites.self (join ", " $names)) }}
{{- end }}
{{- if or (eq (mod (len $names) 2) 0) (ne (len $names) (len (uniq $names))) }}
{{- fail "spec.sites.voters must have an odd number of voters, each with a site of its own" }}
{{- end }}
{{- $roster := dict "number" (default 1 $sites.rosterNumber | int) "resets" (int $sites.rosterResets) "members" $members }}
{{- $config := dict "cluster" (include "rehome-cluster.name" .) "pod" (printf "voter-%s" $sites.self) "role" "witness"
      "dataDir" "/var/lib/rehome" "roster" $roster
      "mesh" (dict "bind" "$(POD_IP):7946" "keyFile" "/etc/rehome/keys/mesh")
      "http" (dict "bind" "$(POD_IP):9090" "token" "$(POD_UID)") }}
{{- with dig "failover" "suspectAfter" "" .Values.spec }}
{{- $config = set $config "failover" (dict "suspectAfter" .) }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* `spec` of the SipCluster, with the media relays of the chart as a target, and without what an autoscaler sets. */}}
{{- define "rehome-cluster.spec" -}}
{{- $spec := deepCopy .Values.spec }}
{{- $resources := (($spec.podTemplate).resources) | default dict }}
{{- if hasKey $resources "requests" }}
{{- /* Kubernetes would take a limit for the request. A request of null asks for that. */}}
{{- range $name, $default := dict "cpu" "250m" "memory" "256Mi" }}
{{- if not (hasKey $resources.requests $name) }}
{{- if get ($resources.limits | default dict) $name }}
{{- $_ := set $resources.requests $name $default }}
{{- end }}
{{- else if kindIs "invalid" (index $resources.requests $name) }}
{{- $_ := unset $resources.requests $name }}
{{- end }}
{{- end }}
{{- /* A server-side apply that empties a section stores null, which GitOps tools report as drift. */}}
{{- if not $resources.requests }}
{{- $_ := unset $resources "requests" }}
{{- end }}
{{- if not $resources }}
{{- $_ := unset $spec.podTemplate "resources" }}
{{- end }}
{{- if not $spec.podTemplate }}
{{- $_ := unset $spec "podTemplate" }}
{{- end }}
{{- end }}
{{- if (.Values.autoscaling).enabled }}
{{- $spec = omit $spec "replicas" }}
{{- end }}
{{- with .Values.mediaRelays }}
{{- if .enabled }}
{{- $service := dict "name" (include "rehome-cluster.mediaRelays" $) "port" "ng" }}
{{- with .namespace }}
{{- $service = set $service "namespace" . }}
{{- end }}
{{- $target := dict "name" "relays" "service" $service "mediaRelays" .settings }}
{{- $spec = set $spec "targets" (append (default list $spec.targets) $target) }}
{{- end }}
{{- end }}
{{- toYaml $spec }}
{{- end }}

{{- define "rehome-cluster.image" -}}
{{- if .Values.image.digest }}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}
