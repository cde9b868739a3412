# By itself, `images` of Kustomize changes only containers. This extends it to the proxies of SipClusters.
images:
  - { group: sip.rehome.dev, kind: SipCluster, path: spec/image }
