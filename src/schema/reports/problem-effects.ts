/**
 * What a problem does to calls. The first line of the status is made of these values. `mayFail` stands for a fault that
 * can harm calls, and `someFail` for one that is known to have harmed some.
 */
export interface Effect {
  /** The values that end in `Target` are about the target that the problem names. */
  readonly newCalls: 'work' | 'mayFail' | 'someFail' | 'failAtTarget' | 'mayFailAtTarget' | 'noneFromTarget';
  /** `ownerless`: they cannot be held or hung up, unless another pod acts for them. */
  readonly liveCalls: 'work' | 'mayFail' | 'someFail' | 'ownerless';
  /** `kept`, or what live calls would not survive the loss of. */
  readonly protection: 'kept' | 'pod' | 'machine';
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
export const LOSES_CDRS: Effect = { ...NO_HARM, losesCdrs: true };
