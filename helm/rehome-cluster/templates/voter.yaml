{{- if and (.Values.voter).alone (not (and (.Values.voter).enabled .Values.spec.sites)) }}
{{- fail "voter.alone needs voter.enabled and spec.sites" }}
{{- end }}
{{- if and (.Values.voter).enabled .Values.spec.sites }}
{{- $name := include "rehome-cluster.voter" . }}
{{- $selector := include "rehome-cluster.voterSelector" . }}
{{- $labels := printf "%s\n%s" $selector (include "rehome-cluster.commonLabels" .) }}
{{- $config := include "rehome-cluster.voterConfig" . }}
{{- $template := default dict .Values.spec.podTemplate }}
{{- with .Values.voter }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
data:
  voter.yaml: |
    {{- $config | nindent 4 }}
---
# A StatefulSet never runs two pods with one volume, and a vote belongs to the file on it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name | quote }}
  # Otherwise a pod that cannot start would not be replaced after its values are corrected.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      # A voter reads its roster only when it starts.
      annotations: {{- merge (dict "checksum/config" (sha256sum $config)) .podAnnotations | toYaml | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      {{- with $template.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - {{ kindIs "string" . | ternary (dict "name" .) . | toJson }}
        {{- end }}
      {{- end }}
      {{- $security := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
      {{- /* A new volume belongs to root. OpenShift assigns a group, and rejects any other. */}}
      {{- if not ($.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
      {{- $security = set $security "fsGroup" 1000 }}
      {{- end }}
      securityContext: {{- mergeOverwrite $security (deepCopy (default dict $template.securityContext)) | toYaml | nindent 8 }}
      {{- with .nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      containers:
        - name: voter
          image: {{ include "rehome-cluster.image" $ | quote }}
          {{- with $template.imagePullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          command: [rehome]
          args: [proxy, --config, /etc/rehome/config/voter.yaml]
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: POD_UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
          ports:
            - { name: mesh-tcp, protocol: TCP, containerPort: 7946{{ with .hostPort }}, hostPort: {{ . }}{{ end }} }
            - { name: mesh-udp, protocol: UDP, containerPort: 7946{{ with .hostPort }}, hostPort: {{ . }}{{ end }} }
            - { name: http, protocol: TCP, containerPort: 9090 }
          startupProbe:
            httpGet: { port: http, path: /livez }
            periodSeconds: 1
            failureThreshold: 60
          # Not /readyz, which needs a majority: voters must reach each other before they have one.
          readinessProbe:
            httpGet: { port: http, path: /livez }
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { port: http, path: /livez }
            timeoutSeconds: 5
            failureThreshold: 6
          {{- with .resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/rehome/config, readOnly: true }
            - { name: keys, mountPath: /etc/rehome/keys, readOnly: true }
            - { name: data, mountPath: /var/lib/rehome }
      volumes:
        - name: config
          configMap: { name: {{ $name | quote }} }
        - name: keys
          secret:
            secretName: {{ $.Values.spec.sites.keysSecretName | quote }}
            items: [{ key: mesh, path: mesh }]
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .volume.storageClassName }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ .volume.size | quote }} }
{{- $service := .service }}
{{- $services := dict "" (list "TCP" "UDP") }}
{{- if .hostPort }}
{{- $services = dict }}
{{- else if $service.splitProtocols }}
{{- if or (ne $service.type "LoadBalancer") $service.nodePort }}
{{- fail "voter.service.splitProtocols needs the type LoadBalancer and no nodePort: two Services cannot share a cluster IP or a node port" }}
{{- end }}
{{- if not (or $service.loadBalancerIP $service.annotations) }}
{{- fail "voter.service.splitProtocols needs one address for both Services: set loadBalancerIP or the annotation of your provider" }}
{{- end }}
{{- /* Both have a suffix, because a merge patch cannot remove one of two ports with the same number. */}}
{{- $services = dict "-tcp" (list "TCP") "-udp" (list "UDP") }}
{{- end }}
{{- range $suffix, $protocols := $services }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ print $name $suffix | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- range $field, $value := omit $service "annotations" "port" "nodePort" "splitProtocols" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector: {{- $selector | nindent 4 }}
  ports:
    {{- range $protocol := $protocols }}
    - name: mesh-{{ lower $protocol }}
      protocol: {{ $protocol }}
      port: {{ $service.port }}
      targetPort: mesh-{{ lower $protocol }}
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: {{ ternary 1 0 .evictable }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
{{- end }}
