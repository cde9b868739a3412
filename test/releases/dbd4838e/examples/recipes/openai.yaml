# What docs/configure/trunks.md#openai-realtime-sip adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: secure, port: 5061, transports: [TLS], endpoints: { media: SRTP } }
routes:
  - { from: outside, to: openai, via: secure, media: relays }
targets:
  - name: openai
    addresses: ['sip.api.openai.com;transport=tls']
    requestHost: Own
    rewrite:
      requestUri: { user: proj_example, removeParameters: ['*'], setParameters: [transport=tls] }
      to: { user: proj_example, removeParameters: ['*'] }
      setHeaders: [{ name: X-Called-Number, value: '{called}' }]
  - { name: trunk, requestHost: Own }
  - { name: relays, addresses: ['10.0.0.31:2223'], mediaRelays: {} }
