{{- $service := default dict .Values.spec.service }}
{{- $shown := default list $service.listeners }}
{{- $protocols := default (list "UDP" "TCP") $service.protocols | join " " | upper }}
{{- $listener := dict }}
{{- range $transport := list "UDP" "TCP" "TLS" }}
{{- range $.Values.spec.listeners }}
{{- $isOpen := or (ne $transport "TLS") (not (dig "tls" "clients" nil .)) }}
{{- $isExposed := contains (ternary "UDP" "TCP" (eq $transport "UDP")) $protocols }}
{{- if and (not $listener) $isExposed $isOpen (has $transport (default (list "UDP") .transports | join " " | upper | splitList " ")) (or (not $shown) (has .name $shown)) }}
{{- $listener = dict "port" (default 5060 .port) "transport" $transport }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $listener (dig "enabled" true $service) (not (.Values.voter).alone) }}
# `helm test`: sends an OPTIONS request to the Service and expects a response from a proxy.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "rehome-cluster.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: {{ .Chart.Name }}-test
    app.kubernetes.io/instance: {{ .Release.Name | quote }}
    app.kubernetes.io/part-of: rehome
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 180
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with dig "podTemplate" "imagePullSecrets" list .Values.spec }}
  imagePullSecrets:
    {{- range . }}
    - {{ kindIs "string" . | ternary (dict "name" .) . | toJson }}
    {{- end }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    {{- /* The same user as the proxies. OpenShift assigns one. */}}
    {{- with dig "podTemplate" "securityContext" "runAsUser" 0 .Values.spec }}
    runAsUser: {{ int64 . }}
    {{- end }}
    seccompProfile: { type: RuntimeDefault }
  {{- with merge dict (.Values.spec.nodeSelector | default dict) (dig "podTemplate" "nodeSelector" dict .Values.spec) }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with dig "podTemplate" "tolerations" list .Values.spec }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "rehome-cluster.image" . | quote }}
      {{- with dig "podTemplate" "imagePullPolicy" "" .Values.spec }}
      imagePullPolicy: {{ . }}
      {{- end }}
      command: [node, --input-type=module, --eval]
      args: [{{ .Files.Get "files/check-sip.mjs" | quote }}]
      env:
        - { name: HOST, value: {{ include "rehome-cluster.name" . | quote }} }
        - { name: PORT, value: {{ $listener.port | toString | quote }} }
        - { name: TRANSPORT, value: {{ $listener.transport }} }
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 256Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
{{- end }}
