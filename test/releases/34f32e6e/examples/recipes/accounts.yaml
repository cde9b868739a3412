# docs/configure/recipes/accounts.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/accounts.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: edge
pod: $(POD_NAME)
dataDir: .data/accounts/$(POD_NAME)
roster:
  members:
    - { pod: edge-0, mesh: '127.0.0.11:7946' }
    - { pod: edge-1, mesh: '127.0.0.12:7946' }
    - { pod: edge-2, mesh: '127.0.0.13:7946' }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
http: { bind: '$(POD_IP):9090' }
listeners:
  - name: customers
    bind: $(POD_IP)
    port: 5080
    transports: [UDP, TCP]
    trusted: false
    # Change the passwords, and let only the pod's user read the file.
    accounts: { file: accounts.csv, realm: sip.example }
  - { name: outside, bind: $(POD_IP), port: 5060 }
routes:
  - { from: customers, match: { account: '*' }, to: trunk, via: outside }
  - { from: outside, match: { requestUri: '+4930123*' }, to: office, overflow: [agent], via: customers }
targets:
  - { name: trunk, addresses: ['127.0.0.3:5060'] }
  - { name: office, account: office }
  - { name: agent, account: agent }
