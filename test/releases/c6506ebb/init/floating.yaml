cluster: 'edge'
pod: edge-0 # such variables come from the file "environment" beside this one
dataDir: /var/lib/rehome/edge-0
roster:
  members:
    - { pod: edge-0, mesh: '10.0.0.11:7946' }
    - { pod: edge-1, mesh: '10.0.0.12:7946' }
    - { pod: edge-2, mesh: '10.0.0.13:7946' }
mesh:
  keys: # whoever knows this key can read and take over calls
    - { id: first, secret: 'a-dummy-key-that-protects-nothing' }
http:
  bind: '10.0.0.11:9090'
  token: 'a-dummy-token-for-reading' # REHOME_TOKEN for all commands but hangup and restart
  adminToken: 'a-dummy-token-for-changes' # also for those
tokens:
  keys: # this key signs the token in each call's Contact
    - { id: first, secret: 'a-dummy-key-that-signs-nothing' }
listeners:
  - name: outside
    bind: '0.0.0.0'
    port: 5060
    transports: [UDP, TCP]
    contact: '10.0.0.10:5060' # keepalived moves this address to a ready proxy
    contactTransports: [UDP, TCP]
    sources: ["198.51.100.9"] # who may call
    advertise: { address: '10.0.0.11' } # behind NAT, the public address
  - name: inside
    bind: '0.0.0.0'
    port: 5070
    transports: [UDP, TCP]
    contact: '10.0.0.10:5070' # keepalived moves this address to a ready proxy
    contactTransports: [UDP, TCP]
    sources: ["10.0.0.21"]
    advertise: { address: '10.0.0.11' }
routes:
  - { from: outside, to: servers, via: inside }
  - { from: inside, to: trunk, via: outside }
targets:
  - name: servers
    addresses: ["10.0.0.21:5060"]
    balance: LeastCalls
    probe: {}
  - name: trunk
    addresses: ["198.51.100.9:5060"]
    probe: {}
    requestHost: Own # whichever name of the proxies the servers dial
