# What docs/configure/least-cost-routing.md adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - { name: outside, sources: [192.0.2.3, 192.0.2.4, 192.0.2.5] } # lets these carriers call too
  - { name: inside, dialing: { country: DE, areaCode: '30' } }
targets:
  - { name: budget, addresses: [192.0.2.3], probe: {} }
  - { name: standard, addresses: [192.0.2.4], probe: {} }
  - { name: premium, addresses: [192.0.2.5], probe: {} }
routes:
  - from: inside
    match: { requestUris: ['110', '112'] }
    to: premium
    via: outside
  - from: inside
    match: { requestUri: '+49900*' }
    reject: { status: 403 }
  - from: inside
    numbers:
      decks: [{ target: budget, file: budget.csv }, { target: standard, file: standard.csv }]
    overflow: [premium]
    timeouts: { ringing: 8s }
    rewrite:
      requestUri: { format: E164 }
      to: { format: E164 }
      identities: { format: E164 }
    via: outside
