# What docs/configure/pbxs-and-voice-agents.md#rolling-updates-of-servers adds to the config files of "rehome init".
# docs/start/install-linux.md#using-a-recipe says how to add it.
listeners:
  # This lets everyone call the servers. Leave it out if only your carrier calls.
  - { name: outside, sources: [any], trusted: false }
targets:
  - name: servers # has the addresses of --servers
    balance: CallId
    probe: { intervalSeconds: 1, timeoutSeconds: 1 }
    whenServerDrains: Wait
    whenServerLost: HangUp
