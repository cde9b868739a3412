# docs/configure/recipes/one-address.md without Kubernetes. On each of three machines, from the top folder of Rehome:
#   POD_NAME=edge-0 POD_IP=10.0.0.11 bin/rehome proxy --config examples/recipes/one-address.yaml
# Replace the key and the addresses (docs/start/static-mode.md). The files of the load balancer are in one-address/.
cluster: edge
pod: $(POD_NAME)
dataDir: .data/one-address/$(POD_NAME)
roster:
  members:
    - { pod: edge-0, mesh: '10.0.0.11:7946' }
    - { pod: edge-1, mesh: '10.0.0.12:7946' }
    - { pod: edge-2, mesh: '10.0.0.13:7946' }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
http: { bind: '$(POD_IP):9090' }
listeners:
  - name: public
    bind: $(POD_IP)
    transports: [UDP, TCP]
    contact: '198.51.100.1:5060'
    contactTransports: [UDP, TCP]
    proxyProtocol: { from: [10.0.0.1] }
    trusted: false
    # Change the passwords, and let only the pod's user read the file.
    accounts: { file: accounts.csv, realm: sip.example }
  - name: secure
    bind: $(POD_IP)
    port: 5061
    transports: [TLS, WSS]
    contact: 'sip.example:5061'
    contactTransports: [TLS, WSS]
    proxyProtocol: { from: [10.0.0.1], terminatesTls: true }
    trusted: false
    accounts: { file: accounts.csv, realm: sip.example }
  - name: internal
    bind: $(POD_IP)
    port: 5070
    transports: [UDP, TCP]
    sources: [10.0.0.9]
    contact: '10.0.0.1:5070'
    contactTransports: [UDP, TCP]
    proxyProtocol: { from: [10.0.0.1] }
routes:
  - { from: public, to: pbx, via: internal }
  - { from: secure, to: pbx, via: internal }
  - { from: internal, match: { requestUri: '+*' }, to: carrier, via: public }
  - { from: internal, to: phones, via: public }
targets:
  - { name: pbx, addresses: ['10.0.0.9:5060'] }
  - { name: carrier, addresses: ['192.0.2.7:5060;transport=tcp'] }
  - { name: phones, account: '*' }
