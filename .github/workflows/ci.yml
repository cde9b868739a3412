# Runs the parts of `.ci/run` side by side. The workflows for releases and for the night call this one.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      script:
        description: The script that runs the parts.
        type: string
        default: .ci/run

permissions:
  contents: read

env:
  SCRIPT: ${{ inputs.script || '.ci/run' }}

jobs:
  suites:
    name: ${{ matrix.parts }}
    strategy:
      fail-fast: false
      matrix:
        parts: [checks, test demo, sim, package, sipp, bench, api]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests use Debian's sipp, baresip, rtpengine, Kamailio, Chromium and pip. They also need ::1, and an init that reaps processes.
    container:
      image: node:24-bookworm
      options: --init --shm-size 1g --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      # Tests unpack earlier releases from the history.
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none, generate-run-shell: false }
      - run: $SCRIPT ${{ matrix.parts }}

  interop:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests make network namespaces and mounts.
    container:
      image: node:24-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v6
        with: { go-version: '1.26', cache: false }
      - run: $SCRIPT interop

  kind:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none, generate-run-shell: false }
      - run: $SCRIPT cluster
