# What docs/configure/trunks.md#a-carrier-trunk-with-registration adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: outside, sources: [192.0.2.20] } # lets the second trunk call too
  - { name: inside, dialing: { country: DE } }
routes:
  - { from: inside, to: trunk, overflow: [second-trunk], via: outside }
targets:
  - name: trunk
    credentials: { directory: /etc/rehome/trunk } # has the files username and password
    register: { address: 4930123@carrier.example, via: outside }
    timeouts: { ringing: 15s }
    maxCalls: 10
    rewrite:
      requestUri: { format: E164, domain: carrier.example }
      from: { user: '4930123', domain: carrier.example }
      assertedIdentity: { user: '4930123', domain: carrier.example } # of anonymous callers, too
      to: { format: E164, domain: carrier.example }
  - { name: second-trunk, addresses: [192.0.2.20], probe: {} }
