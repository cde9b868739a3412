const OF_OPERATOR = 'It is meant for the config files that the operator writes.';
const OF_MEMORY = "Raise the pod's memory limit instead.";
const OF_RFC = 'The default is that of RFC 3261.';
const SAFEGUARD = 'With false, calls lose a safeguard.';
const LAST_RESORT = 'It is only for the recovery from a lost quorum.';

/** The settings that users should leave alone, by path, each with the reason unless its description gives one. */
const LEAVE_ALONE: Readonly<Record<string, string>> = {
  podUid: OF_OPERATOR,
  managed: OF_OPERATOR,
  portOffset: OF_OPERATOR,
  control: OF_OPERATOR,
  'control.bind': '',
  'control.keyFile': '',
  'listeners[].advertise.fromOperator': OF_OPERATOR,
  'roster.resets': LAST_RESORT,
  'sites.rosterResets': LAST_RESORT,
  'mesh.isolationAfter': '',
  'replication.durability': '',
  'drain.relayWait': '',
  'failover.trustReset': 'With false, the calls of a crashed process wait for `failover.suspectAfter`.',
  'failover.warmUp': '',
  'rehoming.brake': SAFEGUARD,
  'rehoming.checkCalls': SAFEGUARD,
  'rehoming.stepBack': SAFEGUARD,
  'sip.t1': OF_RFC,
  'sip.t2': OF_RFC,
  'sip.t4': OF_RFC,
  'sip.batchDelay': '',
  'limits.callBytes': OF_MEMORY,
  'limits.transactionBytes': OF_MEMORY,
  'limits.heldMessages': '',
};

/** The paths of the settings that users should leave alone. */
export const LEFT_ALONE: readonly string[] = Object.keys(LEAVE_ALONE);

/** Returns the description of a setting, with the mark and its reason if users should leave it alone. */
export function withAdvice(path: string, description: string): string {
  const reason = LEAVE_ALONE[path];
  return reason === undefined ? description : `${description} **Leave it alone.** ${reason}`.trimEnd();
}
