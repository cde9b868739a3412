# docs/configure/recipes/carrier-trunk.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/carrier-trunk-tls.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: calls
pod: $(POD_NAME)
dataDir: .data/carrier-trunk-tls/$(POD_NAME)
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
  - { name: outside, bind: $(POD_IP), transports: [TLS], port: 5061 }
  - { name: inside, bind: $(POD_IP), port: 5070 }
targets:
  - name: trunk
    addresses: ['127.0.0.3;transport=tls']
    # If the carrier has its own CA, name a directory with its ca.crt: tls: { caDirectory: /etc/rehome/carrier-ca }
    probe: { intervalSeconds: 30 } # keeps a connection from each pod open
    credentials: { directory: examples/recipes/carrier } # has the files username and password
    register: { address: 4930123@carrier.example, via: outside }
    timeouts: { ringing: 15s }
  - { name: servers, addresses: ['127.0.0.2:5060'] }
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, via: outside }
