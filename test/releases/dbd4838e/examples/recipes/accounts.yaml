# What docs/configure/phones.md#accounts-registration-and-authentication adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  - name: customers
    port: 5080
    transports: [UDP, TCP]
    trusted: false
    # Change the passwords, and let only the pod's user read the file.
    accounts: { file: accounts.csv, realm: sip.example }
routes:
  - { from: customers, match: { account: '*' }, to: trunk, via: outside }
  - { from: outside, match: { requestUri: '+4930123*' }, to: office, overflow: [agent], via: customers }
targets:
  - { name: office, account: office }
  - { name: agent, account: agent }
