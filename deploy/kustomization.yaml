# A base with the CRDs and the operator. examples/kustomize shows how to use it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [install.yaml]
configurations: [image-fields.yaml]
