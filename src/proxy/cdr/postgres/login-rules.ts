/** A message of the server, as the library has parsed it. */
export interface ServerMessage {
  readonly name: string;
  readonly mechanisms?: readonly string[];
}

/** Follows one login with `channel_binding=require`, which the library would also finish without channel binding. */
export class LoginWatch {
  #hasProof = false;

  /** Whether a message of the server evades channel binding. Such a message must not be answered. */
  isEvasion({ mechanisms = [], name }: ServerMessage): boolean {
    // Only the arrival of the server's SCRAM proof is noted here. The library verifies it.
    this.#hasProof ||= name === 'authenticationSASLFinal';
    if (name === 'authenticationSASL') return !mechanisms.includes('SCRAM-SHA-256-PLUS');
    return name === 'readyForQuery' ? !this.#hasProof : name.endsWith('Password');
  }
}
