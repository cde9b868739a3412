# What docs/configure/pbxs-and-voice-agents.md#several-pbxs-behind-one-trunk adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
targets:
  - name: servers # has the addresses of --servers
    balance: LeastCalls
    probe: { intervalSeconds: 5, timeoutSeconds: 2, failureThreshold: 2 }
    whenServerLost: HangUp # ends the calls of a PBX that has died
