# The cluster of examples/helm-values.yaml, without Helm. `npm run generate` writes this file from those values.
apiVersion: v1
kind: Namespace
metadata:
  name: telephony
  labels: { pod-security.kubernetes.io/enforce: privileged }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: calls, namespace: telephony }
spec:
  image: rehome   # replaced by `images` in kustomization.yaml
  hostNetwork: true
  listeners:
    - name: public
      port: 5060
      sources: [192.0.2.0/24]
      advertise: { from: HostIP }   # NodeExternalIP on cloud nodes with public addresses
    - name: internal
      port: 5070
      sources: [10.0.0.0/24]
      advertise: { from: HostIP }
  targets:
    - { name: carrier, addresses: [192.0.2.10] }
    - { name: pbx, addresses: [10.0.0.21, 10.0.0.22], probe: {} }
  routes:
    - { from: public, to: pbx, via: internal }
    - { from: internal, to: carrier, via: public }
