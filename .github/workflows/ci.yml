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
    name: ${{ matrix.parts }} ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        parts: [checks, test demo, sim, package, bench, api]
        include:
          - { parts: sipp, shard: 1/3 }
          - { parts: sipp, shard: 2/3 }
          - { parts: sipp, shard: 3/3 }
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests use Debian's sipp, baresip, rtpengine, Kamailio, Chromium and pip. They also need ::1, and an init that reaps processes.
    container:
      image: node:24-bookworm
      options: --init --shm-size 1g --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      # Tests unpack earlier releases from the history.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { fetch-depth: 0, persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with: { init-shell: none, generate-run-shell: false }
      - run: $SCRIPT ${{ matrix.parts }}
        env:
          REHOME_SHARD: ${{ matrix.shard }}

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 24 }
      - run: npm ci && npm run build
        working-directory: site

  interop:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests make network namespaces and mounts.
    container:
      image: node:24-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - name: Let git read the clone, which belongs to another user
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with: { go-version: '1.26', cache: false }
      - run: $SCRIPT interop

  kind:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 24 }
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with: { init-shell: none, generate-run-shell: false }
      - run: $SCRIPT cluster
