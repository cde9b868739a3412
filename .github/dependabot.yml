version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site]
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      compatible:
        update-types: [minor, patch]
    # The major version of Node must change together with the Dockerfile and the workflows.
    ignore:
      - { dependency-name: node, update-types: ['version-update:semver-major'] }
      - { dependency-name: '@types/node', update-types: ['version-update:semver-major'] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      actions:
        patterns: ['*']
