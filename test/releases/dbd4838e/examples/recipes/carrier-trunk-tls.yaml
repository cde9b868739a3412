# What docs/configure/trunks.md#a-carrier-trunk-with-registration adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: outside, transports: [TLS], port: 5061, sources: [sip.carrier.example] }
targets:
  - name: trunk
    addresses: ['sip.carrier.example;transport=tls']
    # If the carrier has its own CA, name a directory with its ca.crt: tls: { caDirectory: /etc/rehome/carrier-ca }
    credentials: { directory: /etc/rehome/trunk } # has the files username and password
    register: { address: 4930123@carrier.example, via: outside }
    timeouts: { ringing: 15s }
