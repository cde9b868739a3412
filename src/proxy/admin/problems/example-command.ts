/** Texts that mean the same to every shell, and that no command takes for an option. */
const PLAIN = /^\w[\w.@:+-]*$/;
/** Call-IDs with further characters of RFC 3261 §25.1, as far as single quotes protect them in every shell. */
const QUOTABLE = /^\w[\w.@:+!%*~()/[\]?{}=-]*$/;

/** The sentence that says how to see a call. A stranger may have chosen the Call-ID, and the user will paste the command into a shell. */
export function exampleCommand(callId = ''): string {
  if (!QUOTABLE.test(callId)) return 'To see recent calls, run: rehome trace --since 5m';
  return `To see such a call, run: rehome trace --call-id ${PLAIN.test(callId) ? callId : `'${callId}'`}`;
}

/** The sentence that tells how to take a faulty media relay out of service. */
export function cordonAdvice(relay: string): string {
  return `"rehome cordon ${relay}" takes the relay out of service.`;
}
