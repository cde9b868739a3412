# What docs/configure/phones.md#calls-from-browsers adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - name: browsers
    transports: [WSS]
    port: 8443
    sources: [any]
    trusted: false
    origins: ['https://phone.example'] # whose pages may connect
    tls: { directories: [/etc/rehome/tls] } # or certbot's /etc/letsencrypt/live/NAME
    endpoints: { media: WebRTC }
routes:
  - { from: browsers, to: servers, via: inside, media: relays }
targets:
  - { name: relays, addresses: ['10.0.0.31:2223'], mediaRelays: {} } # listen-ng of rtpengine
