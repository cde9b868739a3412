{{- with .Values.mediaRelays }}
{{- if and .enabled (not ($.Values.voter).alone) }}
{{- if gt (int .ports.min) (int .ports.max) }}
{{- fail "mediaRelays.ports.min is above mediaRelays.ports.max" }}
{{- end }}
{{- $name := include "rehome-cluster.mediaRelays" $ }}
{{- $namespace := default $.Release.Namespace .namespace }}
{{- $selector := include "rehome-cluster.mediaRelaySelector" $ }}
# A Deployment rather than a DaemonSet: `kubectl drain` waits for pods of a Deployment, and so for their calls to move.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
  labels: {{- include "rehome-cluster.mediaRelayLabels" $ | nindent 4 }}
spec:
  replicas: {{ .replicas }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  strategy:
    # Two relays on one node would use the same ports.
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  template:
    metadata:
      # Without the version of the chart, which would restart the relays.
      labels: {{- $selector | nindent 8 }}
    spec:
      hostNetwork: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .drainSeconds 10 }}
      {{- with .imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- /* Images of rtpengine usually run as root. OpenShift assigns a user, and rejects any other. */}}
        {{- if not ($.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
        runAsUser: 1000
        runAsGroup: 1000
        {{- end }}
        seccompProfile: { type: RuntimeDefault }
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
        - name: rtpengine
          image: {{ required "mediaRelays.image is missing: docs/configure/media.md has a Dockerfile for it" .image | quote }}
          command: [rtpengine]
          args:
            - --foreground
            - --log-stderr
            # By default, rtpengine logs two lines for each ping.
            - --log-level-control=4
            - --log-level-http=4
            - --config-file=none
            # Packets are forwarded by the process, without a kernel module.
            - --table=-1
            - --interface={{ .interface }}
            - --listen-ng=$(NODE_IP):{{ .ngPort }}
            # It takes commands, too.
            - --listen-http=127.0.0.1:{{ .healthPort }}
            - --port-min={{ .ports.min }}
            - --port-max={{ .ports.max }}
            # Ends sessions that no pod knows any more.
            - --offer-timeout=300
            {{- with .extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - { name: NODE_IP, valueFrom: { fieldRef: { fieldPath: status.hostIP } } }
          ports:
            - { name: ng, protocol: UDP, containerPort: {{ .ngPort }} }
          readinessProbe:
            httpGet: { host: 127.0.0.1, port: {{ .healthPort }}, path: /ping }
            periodSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: { host: 127.0.0.1, port: {{ .healthPort }}, path: /ping }
            failureThreshold: 6
          lifecycle:
            # Meanwhile its calls move to other relays.
            preStop: { sleep: { seconds: {{ .drainSeconds }} } }
          {{- with .resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
  labels: {{- include "rehome-cluster.mediaRelayLabels" $ | nindent 4 }}
  {{- if ne $namespace $.Release.Namespace }}
  annotations: { sip.rehome.dev/allow-from: {{ $.Release.Namespace | quote }} }
  {{- end }}
spec:
  clusterIP: None
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: ng, protocol: UDP, port: {{ .ngPort }}, targetPort: ng }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
  labels: {{- include "rehome-cluster.mediaRelayLabels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
{{- end }}
