/**
 * What a problem does to calls. The first line of the status is made of these values. `mayFail` stands for a fault that
 * can harm calls, and `someFail` for one that is known to have harmed some.
 */
export interface Effect {
  /**
   * The values that end in `Target` or `Relays` are about the target that the problem names. `failAtAddress`: those fail
   * that are sent to a lasting Contact. `needRelay`: they work as long as each pod has another media relay.
   */
  readonly newCalls:
    | 'work'
    | 'mayFail'
    | 'someFail'
    | 'failAtTarget'
    | 'mayFailAtTarget'
    | 'noneFromTarget'
    | 'failAtAddress'
    | 'failAtRelays'
    | 'needRelay';
  /** `cutOff`: some cannot be held or hung up. `ownerless`: the same, unless another pod acts for them. */
  readonly liveCalls: 'work' | 'mayFail' | 'someFail' | 'cutOff' | 'ownerless' | 'needRelay';
  /** `kept`, or what live calls would not survive the loss of. */
  readonly protection: 'kept' | 'pod' | 'machine' | 'media relay';
  readonly losesCdrs?: true;
}

export const NO_HARM: Effect = { newCalls: 'work', liveCalls: 'work', protection: 'kept' };
export const UNPROTECTED: Effect = { ...NO_HARM, protection: 'pod' };
export const ON_ONE_MACHINE: Effect = { ...NO_HARM, protection: 'machine' };
export const NEW_MAY_FAIL: Effect = { ...NO_HARM, newCalls: 'mayFail' };
export const NEW_FAIL: Effect = { ...NO_HARM, newCalls: 'someFail' };
export const LIVE_FAIL: Effect = { ...NO_HARM, liveCalls: 'someFail' };
export const ANY_MAY_FAIL: Effect = { ...NEW_MAY_FAIL, liveCalls: 'mayFail' };
export const TARGET_STOPS: Effect = { ...NO_HARM, newCalls: 'failAtTarget' };
export const ADDRESS_DEAD: Effect = { ...NO_HARM, newCalls: 'failAtAddress', liveCalls: 'cutOff' };
export const LOSES_CDRS: Effect = { ...NO_HARM, losesCdrs: true };
