# What docs/configure/phones.md#phones-behind-nat-with-your-registrar adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: phones, transports: [UDP, TCP], port: 5080, sources: [any], trusted: false }
  # The registrar needs a contact on the listener inside, which --floating and --balancer write.
routes:
  - from: phones
    match: { methods: [REGISTER, INVITE, MESSAGE, SUBSCRIBE, PUBLISH] }
    to: servers
    via: inside
    media: relays
targets:
  - { name: relays, addresses: ['10.0.0.31:2223'], mediaRelays: {} } # listen-ng of rtpengine
registrations:
  expires: 25s # phones notice a dead pod soon
  registrarExpires: 1h # the registrar is asked once an hour
