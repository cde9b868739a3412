# The SipCluster of docs/configure/phones.md#accounts-registration-and-authentication.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - name: customers
      port: 5080
      transports: [UDP, TCP]
      trusted: false
      accounts: { secretName: accounts, realm: sip.example }
    - { name: outside, port: 5060 }
  routes:
    - { from: customers, match: { account: '*' }, to: trunk, via: outside }
    - { from: outside, match: { requestUri: '+4930123*' }, to: office, overflow: [agent], via: customers }
  targets:
    - { name: trunk, addresses: ['198.51.100.7:5060'], probe: {} }
    - { name: office, account: office }
    - { name: agent, account: agent }
