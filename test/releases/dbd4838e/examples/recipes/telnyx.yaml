# What docs/configure/trunks.md#telnyx adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: outside, sources: [192.76.120.10, 64.16.250.10] }
  - { name: inside, dialing: { country: US } }
routes:
  - { from: outside, match: { requestUri: '+13125550*' }, to: servers, via: inside } # your numbers
targets:
  - name: trunk
    addresses: ['sip.telnyx.com;transport=udp']
    sources: [192.76.120.10, 64.16.250.10] # both addresses of the region
    credentials: { directory: /etc/rehome/trunk } # has the files username and password
    requestHost: Own
    clusterCallsPerSecond: 20
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
      setHeaders: [{ name: X-Telnyx-Username, value: acme }]
