role: witness
cluster: 'edge'
pod: edge-witness # such variables come from the file "environment" beside this one
dataDir: /var/lib/rehome/edge-witness
roster:
  members:
    - { pod: edge-0, mesh: '10.0.0.11:7946' }
    - { pod: edge-1, mesh: '10.0.0.12:7946' }
    - { pod: edge-witness, role: witness, mesh: '10.0.0.13:7946' }
mesh:
  keys: # whoever knows this key can read and take over calls
    - { id: first, secret: 'a-dummy-key-that-protects-nothing' }
http:
  bind: '10.0.0.13:9090'
  token: 'a-dummy-token-for-reading' # REHOME_TOKEN for all commands but hangup and restart
  adminToken: 'a-dummy-token-for-changes' # also for those
