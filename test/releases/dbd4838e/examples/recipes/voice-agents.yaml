# What docs/configure/pbxs-and-voice-agents.md#voice-agents adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
targets:
  - name: servers # has the addresses of --servers
    balance: LeastCalls
    timeouts: { ringing: 6s, answer: 30s }
    maxCallsPerAddress: 50 # what one server can carry
    probe: { intervalSeconds: 1, timeoutSeconds: 1 }
    whenServerLost: Replace
    whenServerDrains: Replace
    transfers: Handle
  - name: trunk
    rewrite: { diversion: { copyFrom: FirstCalled } }
