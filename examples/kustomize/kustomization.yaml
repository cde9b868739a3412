# The operator and a cluster, without Helm. Before the first `kubectl apply -k`, the CRDs must exist.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../deploy, calls.yaml]
components: [../../deploy/host-network]
# The image of the operator and of the proxies.
images:
  - { name: rehome, newName: registry.example/rehome, newTag: 0.10.0 }
