# What docs/start/install-linux.md#tls-and-phones adds for phones to the config files of "rehome init --balancer ... --balancer-tls ...".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  # Change the passwords, and let only the pod's user read the file.
  - { name: outside, trusted: false, accounts: { file: accounts.csv, realm: sip.example } }
  - { name: secure, trusted: false, accounts: { file: accounts.csv, realm: sip.example } } # only with --balancer-tls
routes:
  - { from: inside, match: { requestUri: '+*' }, to: trunk, via: outside }
  - { from: inside, to: phones, via: outside }
targets:
  - { name: phones, account: '*' }
