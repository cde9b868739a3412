# A tag vX.Y.Z publishes a release, if it passes CI. A change of what a release is made of only builds one.
name: release
on:
  push:
    tags: ['v*']
  pull_request:
    paths:
      - .github/workflows/release.yml
      - Dockerfile
      - bin/rehome
      - 'helm/**'
      - package-lock.json
      - 'scripts/bundle*.mjs'
      - scripts/release

permissions:
  contents: read

jobs:
  build:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - uses: docker/setup-buildx-action@v4
      - run: scripts/release

  ci:
    if: github.event_name == 'push'
    uses: ./.github/workflows/ci.yml

  publish:
    needs: ci
    runs-on: ubuntu-latest
    permissions:
      contents: write
      packages: write
      # For signatures without a key.
      id-token: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 24 }
      - uses: docker/setup-buildx-action@v4
      - uses: sigstore/cosign-installer@v4.1.2
      - name: Check that the tag is the version of the package
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      # Names in registries have no capital letters. helm and cosign use the login of docker.
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: scripts/release --push "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}"
      - name: Publish the files. A version such as 1.0.0-rc.1 is a pre-release.
        run: |
          if [[ $GITHUB_REF_NAME == *-* ]]; then set -- --prerelease; fi
          find dist -maxdepth 1 -type f -exec gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes "$@" {} +
