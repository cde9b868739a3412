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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with: { go-version: '1.26', cache: false }
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with: { init-shell: none, generate-run-shell: false }
      - run: .ci/nightly release

  # The image lists Node, its Debian libraries and each bundled package. `npm audit --omit=dev` would see none of them.
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with: { init-shell: none, generate-run-shell: false }
      - run: docker build --tag rehome:scan .
      - name: Fail on known vulnerabilities that have a fix
        run: |
          "$(.ci/conda grype)/grype" docker:rehome:scan --only-fixed --fail-on medium
