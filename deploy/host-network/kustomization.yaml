# Lets SipClusters use `hostNetwork`, as `policy.hostNetwork: true` does in the operator's chart.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Deployment, name: rehome-operator }
    patch: |
      - { op: test, path: /spec/template/spec/containers/0/env/6/name, value: REHOME_POLICY }
      - { op: replace, path: /spec/template/spec/containers/0/env/6/value, value: '{"hostNetwork":true}' }
  - target: { kind: ValidatingAdmissionPolicy, name: rehome-system.rehome-operator }
    patch: |
      - { op: test, path: /spec/validations/0/expression, value: '!object.spec.hostNetwork' }
      - { op: remove, path: /spec/validations/0 }
  - target: { kind: ValidatingAdmissionPolicy, name: rehome-system.rehome-operator.own }
    patch: |
      - op: test
        path: /spec/validations/4/expression
        value: variables.pods.all(each, !(has(each.hostNetwork) && each.hostNetwork))
      - { op: remove, path: /spec/validations/4 }
