{{- if and .Values.policy.admission .Values.serviceAccount.create }}
{{- $policy := .Values.policy }}
{{- $name := printf "%s.%s.own" (include "rehome-operator.namespace" .) (include "rehome-operator.fullname" .) }}
{{- $user := printf "system:serviceaccount:%s:%s" (include "rehome-operator.namespace" .) (include "rehome-operator.serviceAccount" .) }}
# Permission to create pods and Secrets would let whoever has the operator's token become any ServiceAccount, or root on a node.
# This keeps the token to what the operator creates.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name | quote }}
  labels: {{- include "rehome-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods, secrets]
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods, pods/status]
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == '{{ $user }}'
  variables:
    - name: pods
      expression: "request.resource.resource == 'pods' && request.operation == 'CREATE' ? [object.spec] : []"
    - name: accounts
      expression: variables.pods.filter(each, has(each.serviceAccountName) && each.serviceAccountName != 'default').map(each, each.serviceAccountName)
  validations:
    - expression: >-
        request.resource.resource != 'secrets' ||
        (object.type == 'Opaque' && object.metadata.name in ['rehome-keys', 'rehome-operator'])
      message: the operator creates only the Secrets rehome-keys and rehome-operator, of type Opaque
    # A write of the status can also change labels and addresses, and so divert the traffic of any Service.
    - expression: >-
        request.operation != 'UPDATE' ||
        (has(oldObject.metadata.labels) && 'sip.rehome.dev/cluster' in oldObject.metadata.labels &&
        has(object.metadata.labels) && object.metadata.labels == oldObject.metadata.labels &&
        object.status.?podIPs == oldObject.status.?podIPs)
      message: the operator writes the status and the owner only of pods of SipClusters, and changes neither their labels nor their addresses
    - expression: variables.pods.all(each, has(each.automountServiceAccountToken) && !each.automountServiceAccountToken)
      message: the operator creates only pods without a token
    - expression: >-
        variables.pods.all(each, !(has(each.hostPID) && each.hostPID) && !(has(each.hostIPC) && each.hostIPC) &&
        (!has(each.volumes) || each.volumes.all(volume, !has(volume.hostPath))))
      message: the operator creates no pods with hostPID, hostIPC or hostPath
    {{- if not $policy.hostNetwork }}
    - expression: variables.pods.all(each, !(has(each.hostNetwork) && each.hostNetwork))
      message: hostNetwork is not allowed without policy.hostNetwork in the Helm chart of the operator
    {{- end }}
    {{- if not $policy.privileged }}
    - expression: >-
        variables.pods.all(each, each.containers.all(container, !has(container.securityContext) ||
        !has(container.securityContext.privileged) || !container.securityContext.privileged))
      message: privileged containers are not allowed without policy.privileged in the Helm chart of the operator
    {{- end }}
    {{- include "rehome-operator.allowedNames" (dict "value" "serviceAccounts" "allowed" $policy.serviceAccounts
          "lists" "[variables.accounts]") | nindent 4 }}
    - expression: >-
        request.operation != 'UPDATE' ||
        (object.spec == oldObject.spec && object.metadata.?annotations == oldObject.metadata.?annotations)
      message: the operator changes neither the spec nor the annotations of a pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name | quote }}
  labels: {{- include "rehome-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
