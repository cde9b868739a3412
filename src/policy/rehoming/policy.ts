/**
 * Method that re-homes a leg (design §7). `Auto` uses UPDATE with endpoints that support it, else re-INVITE, and tries the
 * other one after a rejection. `Challenge` has the caller make a new offer, which the callee gets.
 */
export type RehomeMethod = 'Reinvite' | 'Update' | 'Auto' | 'Challenge';

/**
 * The session description in a re-INVITE that re-homes a leg (design §7). `Outbound`: what the endpoint was last sent. `Inbound`: what the
 * other endpoint sent last, which a media relay translates again. `None`: none, so that the endpoint makes an offer.
 */
export type RehomeBody = 'Outbound' | 'Inbound' | 'None';

/** Settings of re-homing. */
export interface RehomePolicy {
  method: RehomeMethod;
  /** The method that a target has set for its own endpoints. */
  methodOf?: (target: string) => RehomeMethod | undefined;
  body: RehomeBody;
  /** T1 and T2 in milliseconds (RFC 3261 §17.1.1.1). */
  t1Ms: number;
  t2Ms: number;
}

/** Longest duration of a transaction in milliseconds (RFC 3261 §17.1.1.2: 64*T1). */
export function transactionLifeMs(policy: RehomePolicy): number {
  return 64 * policy.t1Ms;
}
