# What docs/configure/trunks.md#twilio-elastic-sip-trunking adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - name: outside
    transports: [TLS]
    port: 5061
    tls: { directories: [/etc/rehome/tls] }
    sources: [54.172.60.0/30, 54.244.51.0/30]
  - { name: inside, dialing: { country: US } }
routes:
  - { from: outside, match: { requestUri: '+14155550*' }, to: servers, via: inside } # your numbers
targets:
  - name: trunk
    addresses: ['acme.pstn.ashburn.twilio.com;transport=tls', 'acme.pstn.umatilla.twilio.com;transport=tls']
    sources: [54.172.60.0/30, 54.244.51.0/30] # the same two edges
    credentials: { directory: /etc/rehome/trunk } # has the files username and password
    requestHost: Own
    clusterCallsPerSecond: 1 # the CPS of your trunk
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
