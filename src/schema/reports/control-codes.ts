/** Error codes of the control API, with the HTTP status. A code never changes its meaning. */
export const CONTROL_CODES = {
  CONTROL_BODY: {
    status: 400,
    meaning:
      'The body is not a valid state. The message lists its problems, and the previous state stays in force.',
    action: 'Make sure that the versions of operator and pods are at most one apart.',
  },
  CONTROL_SIGNATURE: {
    status: 401,
    meaning: 'The request has no signature of an operator that may control this pod.',
    action:
      'Nothing, if the operator was installed again within the last minutes: the pod reads its new key soon. Otherwise, a key of the mesh may have leaked. Replace the keys.',
  },
  CONTROL_PATH: { status: 404, meaning: 'Unknown path.', action: 'See docs/internals/control.md.' },
  CONTROL_METHOD: {
    status: 405,
    meaning: 'The path has another method.',
    action: 'See docs/internals/control.md.',
  },
  CONTROL_STALE: {
    status: 409,
    meaning: 'A state with a higher (term, revision) is in force.',
    action: 'Nothing. Another operator is the leader now, and the rejected one stops by itself.',
  },
  CONTROL_TERM: {
    status: 409,
    meaning: 'The term is more than 1,000,000 above the current one, which no operator reaches.',
    action: 'Delete the pod if its operator cannot control it any more.',
  },
  CONTROL_ROSTER: {
    status: 409,
    meaning: 'A different roster with the same number is in force.',
    action: 'Look for a second operator that manages the same cluster.',
  },
  CONTROL_TOO_LARGE: {
    status: 413,
    meaning: 'A state is longer than 4 MiB, or a number table longer than 32 MiB.',
    action: 'Report it as a bug.',
  },
} as const;

export type ControlCode = keyof typeof CONTROL_CODES;
