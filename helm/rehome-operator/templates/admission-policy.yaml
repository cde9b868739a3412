{{- if .Values.policy.admission }}
{{- $policy := .Values.policy }}
{{- $name := printf "%s.%s" (include "rehome-operator.namespace" .) (include "rehome-operator.fullname" .) }}
# The operator creates the pods of SipClusters. This keeps authors of SipClusters from using what they could not use in pods of
# their own. The operator checks the same (src/schema/resources/cluster-policy.ts).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name | quote }}
  labels: {{- include "rehome-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [sip.rehome.dev]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [sipclusters]
  matchConditions:
    # Existing SipClusters can still be labelled, annotated and deleted.
    - name: changes-the-spec
      expression: oldObject == null || object.spec != oldObject.spec
  variables:
    - name: template
      expression: object.spec.podTemplate
    - name: contexts
      expression: >-
        (has(variables.template.securityContext) ? [variables.template.securityContext] : []) +
        (has(variables.template.containerSecurityContext) ? [variables.template.containerSecurityContext] : [])
    - name: capabilities
      expression: >-
        variables.contexts.filter(each, has(each.capabilities) && has(each.capabilities.add)).map(each, each.capabilities.add)
    - name: hooks
      expression: >-
        object.spec.routes.filter(each, has(each.hook)).map(each, dyn(each.hook)) +
        (has(object.spec.cdr) && has(object.spec.cdr.http) ? [dyn(object.spec.cdr.http)] : []) +
        (has(object.spec.cdr) && has(object.spec.cdr.postgres) ? [dyn(object.spec.cdr.postgres)] : [])
    - name: secrets
      expression: >-
        dyn(variables.template).imagePullSecrets.map(each, type(each) == string ? each : each.name) +
        variables.hooks.filter(each, has(each.secretName)).map(each, each.secretName) +
        variables.hooks.filter(each, has(each.caSecretName)).map(each, each.caSecretName) +
        variables.template.env.filter(each, has(each.valueFrom) && has(each.valueFrom.secretKeyRef) && has(each.valueFrom.secretKeyRef.name))
          .map(each, each.valueFrom.secretKeyRef.name) +
        object.spec.listeners.filter(each, has(each.tls) && has(each.tls.clients) && has(each.tls.clients.secretName)).map(each, each.tls.clients.secretName) +
        object.spec.listeners.filter(each, has(each.accounts) && has(each.accounts.secretName)).map(each, each.accounts.secretName) +
        object.spec.targets.filter(each, has(each.tls) && has(each.tls.caSecretName)).map(each, each.tls.caSecretName) +
        object.spec.targets.filter(each, has(each.tls) && has(each.tls.secretName)).map(each, each.tls.secretName) +
        object.spec.targets.filter(each, has(each.credentials) && has(each.credentials.secretName)).map(each, each.credentials.secretName)
    - name: certificates
      expression: object.spec.listeners.filter(each, has(each.tls) && has(each.tls.secretNames)).map(each, each.tls.secretNames)
    {{- if not $policy.privileged }}
    - name: privileges
      expression: >-
        variables.contexts.map(each, each.filter(key, !(
          key in ['fsGroup', 'fsGroupChangePolicy', 'readOnlyRootFilesystem', 'runAsGroup', 'supplementalGroups'] ||
          (key in ['allowPrivilegeEscalation', 'privileged'] && each[key] == false) ||
          (key in ['appArmorProfile', 'seccompProfile'] && each[key].type in ['RuntimeDefault', 'Localhost']) ||
          (key == 'capabilities' && (!has(each[key].drop) || 'ALL' in each[key].drop)) ||
          (key == 'procMount' && each[key] == 'Default') ||
          (key == 'runAsNonRoot' && each[key] == true) ||
          (key == 'runAsUser' && each[key] != 0)))) +
        [variables.template.annotations.filter(key, key.startsWith('container.apparmor.security.beta.kubernetes.io/'))]
    {{- end }}
  validations:
    {{- if not $policy.hostNetwork }}
    - expression: "!object.spec.hostNetwork"
      message: hostNetwork is not allowed without policy.hostNetwork in the Helm chart of the operator
    {{- end }}
    {{- if not $policy.privileged }}
    - expression: variables.privileges.all(keys, size(keys) == 0)
      message: >-
        podTemplate uses a security context that is not allowed without policy.privileged in the Helm chart of the operator
      messageExpression: >-
        'podTemplate uses ' + variables.privileges.map(keys, keys.join(', ')).filter(text, text != '').join(', ') +
        ', which is not allowed without policy.privileged in the Helm chart of the operator'
    {{- end }}
    {{- include "rehome-operator.allowedNames" (dict "value" "capabilities" "allowed" $policy.capabilities
          "lists" "variables.capabilities") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "priorityClasses" "allowed" $policy.priorityClasses
          "lists" "(has(variables.template.priorityClassName) ? [[variables.template.priorityClassName]] : [])") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "serviceAccounts" "allowed" $policy.serviceAccounts
          "lists" "(has(variables.template.serviceAccountName) ? [[variables.template.serviceAccountName]] : [])") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "secrets" "allowed" $policy.secrets
          "lists" "([variables.secrets] + variables.certificates)") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "siteSecrets" "allowed" ($policy.siteSecrets | default list)
          "lists" "(has(object.spec.sites) ? [[object.spec.sites.keysSecretName]] : [])") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "volumeClaims" "allowed" ($policy.volumeClaims | default list)
          "lists" "[object.spec.routes.filter(each, has(each.numbers) && has(each.numbers.claimName)).map(each, each.numbers.claimName)]") | nindent 4 }}
    {{- include "rehome-operator.allowedNames" (dict "value" "hooks" "allowed" ($policy.hooks | default list)
          "lists" "[variables.hooks.filter(each, has(each.url)).map(each, each.url.split('/')[2])]") | nindent 4 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name | quote }}
  labels: {{- include "rehome-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  {{- with .Values.watchNamespace }}
  matchResources:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ . | quote }} }
  {{- end }}
{{- end }}
