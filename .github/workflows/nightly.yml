# Runs the parts of `.ci/nightly` side by side.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    uses: ./.github/workflows/ci.yml
    with: { script: .ci/nightly }

  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # BuildKit makes mounts and namespaces. Its overlay file systems cannot lie on that of the container, so /tmp is a volume.
    container:
      image: node:24-bookworm
      options: --init --privileged
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v6
        with: { go-version: '1.26', cache: false }
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none, generate-run-shell: false }
      - run: .ci/nightly release
