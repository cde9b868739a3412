# Plays new seeds of the simulation each night, and keeps their failures as comments on one issue. It is red only if it could not do that.
name: explore
on:
  schedule:
    - cron: '47 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  play:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    outputs:
      failures: ${{ steps.report.outputs.failures }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with: { node-version: 24 }
      # Each run has a thousand seeds of its own, above those of the recorded rates.
      - run: .ci/explore $((1000000 + GITHUB_RUN_NUMBER * 1000)) >"$RUNNER_TEMP/failures.md"
      # A comment has room for 65,536 characters. The summary of the run has the whole report.
      - id: report
        if: ${{ !cancelled() }}
        run: |
          cat "$RUNNER_TEMP/failures.md" >>"$GITHUB_STEP_SUMMARY"
          echo "failures=$(head -c 60000 "$RUNNER_TEMP/failures.md" | base64 --wrap 0)" >>"$GITHUB_OUTPUT"

  # Only this job may write, and it runs no code of the repository or its packages.
  keep:
    needs: play
    if: ${{ !cancelled() && needs.play.outputs.failures != '' }}
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      issues: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      FAILURES: ${{ needs.play.outputs.failures }}
      TITLE: Failures of new seeds
    steps:
      - name: Comment on the open issue, or open one
        run: |
          issue=$(gh issue list --app github-actions --search "\"$TITLE\" in:title" --json url --jq '.[0].url // ""')
          if [[ -z $issue ]]; then
            issue=$(gh issue create --title "$TITLE" --body 'Each comment has the failures of one run. test/sim/README.md says what to do with them.')
          fi
          base64 --decode <<<"$FAILURES" | gh issue comment "$issue" --body-file -
