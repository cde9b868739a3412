# shellcheck shell=bash
# Runs the steps of `.ci/run`, and counts their results.

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
touch "$work/steps" "$work/failures" "$work/counts" "$work/aside"

# Of each step, the summary repeats so many lines. More would push the failures of other steps out of the end of the log.
failure_lines=40

# step NAME COMMAND...
step() {
  local name=$1 begin=$SECONDS code=0 output
  shift
  output=$(mktemp -p "$work")
  printf '\n=== %s\n' "$name"
  "$@" 2>&1 | tee "$output" || code=$?
  count "$code" "$output"
  if ((code == 0)); then
    note "$name: passed after $((SECONDS - begin)) s"
  else
    note "$name: FAILED ($code) after $((SECONDS - begin)) s"
    { grep -a -m "$failure_lines" '^✗ ' "$output" || tail -n 20 "$output"; } >>"$work/failures"
  fi
}

# aside COMMAND...: runs steps that never wait for a clock beside the later ones, on the CPU time that those leave.
aside() {
  (
    local pid=$BASHPID
    chrt --idle --pid 0 "$pid" || renice -n 19 -p "$pid"
    "$@"
  ) >>"$work/aside" 2>&1 &
}

# count CODE OUTPUT: steps that run tests count their tests; all others count as one.
count() {
  local code=$1 totals
  totals=$(grep -aEo '^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$' "$2" | tail -1)
  if [[ $totals =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
    add "${BASH_REMATCH[@]:1}"
    if ((code != 0 && BASH_REMATCH[2] == 0)); then add 0 1 0; fi
  elif ((code == 0)); then
    add 1 0 0
  else
    add 0 1 0
  fi
}

# add PASSED FAILED SKIPPED
add() {
  echo "$*" >>"$work/counts"
}

# total COLUMN: the sum of what was added, with 1 for passed, 2 for failed and 3 for skipped.
total() {
  awk -v column="$1" '{ sum += $column } END { print sum + 0 }' "$work/counts"
}

# cannot_run NAME REASON IS_REQUIRED: a failure if the step is required, or else a skip.
cannot_run() {
  echo
  if [[ $3 == true ]]; then
    note "$1: FAILED, $2"
    add 0 1 0
  else
    note "$1: SKIPPED, $2"
    add 0 0 1
  fi
}

note() {
  printf '=== %s\n' "$1" | tee -a "$work/steps"
}

# Repeats what failed and how each step ended, where a reader of the end finds it, and exits.
summarize() {
  wait
  cat "$work/aside"
  echo
  cat "$work/failures" "$work/steps"
  printf '=== all steps: %d s\n%d passed, %d failed, %d skipped\n' "$SECONDS" "$(total 1)" "$(total 2)" "$(total 3)"
  exit $(($(total 2) > 0))
}
