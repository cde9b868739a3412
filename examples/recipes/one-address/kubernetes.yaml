# The SipCluster of docs/start/install-kubernetes.md#one-address-for-all-pods.
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  image: registry.example/rehome:0.10.0
  listeners:
    - name: outside
      transports: [UDP, TCP]
      contact: '198.51.100.1:5060'
      contactTransports: [UDP, TCP]        # the default is UDP only
      proxyProtocol: { from: [10.0.0.1] }  # the balancer, as the pods see it
      trusted: false
      accounts: { secretName: accounts, realm: sip.example }
    - name: secure
      port: 5061
      transports: [TLS, WSS]
      contact: 'sip.example:5061'          # the name in the balancer's certificate
      contactTransports: [TLS, WSS]
      proxyProtocol: { from: [10.0.0.1], terminatesTls: true }
      trusted: false
      accounts: { secretName: accounts, realm: sip.example }
    - name: inside
      port: 5070
      transports: [UDP, TCP]
      sources: [10.0.0.21]
      contact: '10.0.0.1:5070'             # so the PBX's requests reach a living pod too
      contactTransports: [UDP, TCP]
      proxyProtocol: { from: [10.0.0.1] }
  routes:
    - { from: outside, to: servers, via: inside }
    - { from: secure, to: servers, via: inside }
    - { from: inside, match: { requestUri: '+*' }, to: trunk, via: outside }
    - { from: inside, to: phones, via: outside }
  targets:
    - { name: servers, addresses: ['10.0.0.21:5060;transport=tcp'] }
    - { name: trunk, addresses: ['198.51.100.9:5060;transport=tcp'], probe: {} }
    - { name: phones, account: '*' }
  service: { listeners: [inside] }
  services:
    - name: nodes
      type: NodePort
      listeners: [outside, secure, inside]
      nodePorts: { outside: 30060, secure: 30061, inside: 30070 }
