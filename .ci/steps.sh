# shellcheck shell=bash
# Runs the steps of `.ci/run`, and counts their results.

passed=0 failed=0 skipped=0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
touch "$work/steps" "$work/failures"

# step NAME COMMAND...
step() {
  local name=$1 begin=$SECONDS code=0
  shift
  printf '\n=== %s\n' "$name"
  "$@" 2>&1 | tee "$work/output" || code=$?
  count "$code"
  if ((code == 0)); then
    note "$name: passed after $((SECONDS - begin)) s"
  else
    note "$name: FAILED ($code) after $((SECONDS - begin)) s"
    { grep -a '^✗ ' "$work/output" || tail -n 20 "$work/output"; } >>"$work/failures"
  fi
}

# Steps that run tests count their tests; all others count as one.
count() {
  local code=$1 totals
  totals=$(grep -aEo '^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$' "$work/output" | tail -1)
  if [[ $totals =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
    passed=$((passed + BASH_REMATCH[1]))
    failed=$((failed + BASH_REMATCH[2]))
    skipped=$((skipped + BASH_REMATCH[3]))
    if ((code != 0 && BASH_REMATCH[2] == 0)); then failed=$((failed + 1)); fi
  elif ((code == 0)); then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
  fi
}

# cannot_run NAME REASON IS_REQUIRED: a failure if the step is required, or else a skip.
cannot_run() {
  echo
  if [[ $3 == true ]]; then
    note "$1: FAILED, $2"
    failed=$((failed + 1))
  else
    note "$1: SKIPPED, $2"
    skipped=$((skipped + 1))
  fi
}

note() {
  printf '=== %s\n' "$1" | tee -a "$work/steps"
}

# Repeats what failed and how each step ended, where a reader of the end finds it, and exits.
summarize() {
  echo
  cat "$work/failures" "$work/steps"
  printf '=== all steps: %d s\n%d passed, %d failed, %d skipped\n' "$SECONDS" "$passed" "$failed" "$skipped"
  exit $((failed > 0))
}
