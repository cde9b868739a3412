{{- if and (.Values.autoscaling).enabled (not (.Values.voter).alone) }}
{{- $shards := default 12 .Values.spec.shards | int }}
{{- with .Values.autoscaling }}
{{- $min := required "autoscaling.minReplicas is missing" .minReplicas | int }}
{{- $max := required "autoscaling.maxReplicas is missing" .maxReplicas | int }}
{{- if gt $min $max }}
{{- fail "autoscaling.minReplicas is above autoscaling.maxReplicas" }}
{{- end }}
{{- if gt $max $shards }}
{{- fail (printf "autoscaling.maxReplicas is %d, but only %d pods can carry calls: raise spec.shards" $max $shards) }}
{{- end }}
{{- if not (or .targetCPUUtilizationPercentage .targetCallsPerPod) }}
{{- fail "autoscaling needs targetCPUUtilizationPercentage or targetCallsPerPod" }}
{{- end }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "rehome-cluster.name" $ | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "rehome-cluster.labels" $ | nindent 4 }}
spec:
  scaleTargetRef:
    apiVersion: sip.rehome.dev/v1alpha1
    kind: SipCluster
    name: {{ include "rehome-cluster.name" $ | quote }}
  minReplicas: {{ $min }}
  maxReplicas: {{ $max }}
  metrics:
    {{- with .targetCPUUtilizationPercentage }}
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ int . }} }
    {{- end }}
    {{- with .targetCallsPerPod }}
    - type: Pods
      pods:
        metric:
          name: rehome_dialogs
          # A call that has moved stays on its former pod as a relay for a while, and must not count twice.
          selector: { matchLabels: { role: owner } }
        target: { type: AverageValue, averageValue: {{ int . | quote }} }
    {{- end }}
  {{- with .behavior }}
  behavior: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
