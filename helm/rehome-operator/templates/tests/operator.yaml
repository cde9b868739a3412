# `helm test`: checks that the CustomResourceDefinitions are installed, and that an operator is ready and the leader.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "rehome-operator.fullname" . | trunc 58 | trimSuffix "-" }}-test
  namespace: {{ include "rehome-operator.namespace" . | quote }}
  labels:
    {{- include "rehome-operator.testLabels" . | nindent 4 }}
    app.kubernetes.io/part-of: rehome
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 120
  # Uses the permissions of the operator, so that missing ones are detected.
  serviceAccountName: {{ include "rehome-operator.serviceAccount" . | quote }}
  automountServiceAccountToken: true
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext: {{- include "rehome-operator.podSecurityContext" . | nindent 4 }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: test
      image: {{ include "rehome-operator.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [node, --input-type=module, --eval]
      args: [{{ .Files.Get "files/check-operator.mjs" | quote }}]
      env:
        - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
        - { name: TOKEN_FILE, value: /var/run/secrets/kubernetes.io/serviceaccount/token }
        - { name: OPERATOR, value: "http://{{ include "rehome-operator.fullname" . }}.{{ include "rehome-operator.namespace" . }}:9090" }
        - { name: LEASE, value: "/apis/coordination.k8s.io/v1/namespaces/{{ include "rehome-operator.namespace" . }}/leases/rehome-operator" }
        - { name: RESOURCES, value: "/apis/sip.rehome.dev/v1alpha1" }
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 256Mi }
      securityContext: {{- toYaml .Values.securityContext | nindent 8 }}
