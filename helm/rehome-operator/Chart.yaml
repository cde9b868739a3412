apiVersion: v2
name: rehome-operator
description: Operator for SIP proxies. Live calls survive when their pod dies, is drained or is upgraded.
type: application
# Both match the version in package.json.
version: 0.10.0
appVersion: "0.10.0"
kubeVersion: ">=1.30.0-0"
home: https://github.com/rehome-dev/rehome
sources: [https://github.com/rehome-dev/rehome]
maintainers:
  - { name: Rehome, url: https://github.com/rehome-dev }
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA2NCA2NCI+PGNpcmNsZSBjeD0iMzIiIGN5PSIzMiIgcj0iMzAiIGZpbGw9IiMwYjRmNmMiLz48cGF0aCBkPSJNMTQgMzYgMzIgMjBsMTggMTYiIGZpbGw9Im5vbmUiIHN0cm9rZT0iI2ZmZiIgc3Ryb2tlLXdpZHRoPSI1IiBzdHJva2UtbGluZWNhcD0icm91bmQiIHN0cm9rZS1saW5lam9pbj0icm91bmQiLz48cGF0aCBkPSJNMjIgNDJjNiA2IDE0IDYgMjAgMCIgZmlsbD0ibm9uZSIgc3Ryb2tlPSIjN2ZkMWFlIiBzdHJva2Utd2lkdGg9IjUiIHN0cm9rZS1saW5lY2FwPSJyb3VuZCIvPjwvc3ZnPg==
keywords: [sip, voip, proxy, telephony, high-availability, operator]
annotations:
  artifacthub.io/category: networking
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: full lifecycle
  artifacthub.io/crds: |
    - kind: SipCluster
      version: v1alpha1
      name: sipclusters.sip.rehome.dev
      displayName: SipCluster
      description: A cluster of SIP proxies that keep live calls alive
    - kind: DialogShard
      version: v1alpha1
      name: dialogshards.sip.rehome.dev
      displayName: DialogShard
      description: A shard of a SipCluster. Calls move between pods by shard.
