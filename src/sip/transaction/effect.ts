import type { SipMessage } from '../message.ts';
import type { TimerName } from './timers.ts';

/**
 * An effect that the caller of a transaction performs, in the order given. Timers come before messages: sending or
 * delivering a message may already lead to the next input of the transaction.
 */
export type Effect =
  | { readonly type: 'send'; readonly text: string }
  /** Pass the message to the transaction user. */
  | { readonly type: 'deliver'; readonly message: SipMessage }
  /** A client got no final response in time, or a server no ACK. */
  | { readonly type: 'timeout' }
  /** The peer cannot be reached. A client ends; a server stays until its timers fire. */
  | { readonly type: 'transportFailed' }
  /** Start the timer; replaces a running timer of the same name. */
  | { readonly type: 'setTimer'; readonly timer: TimerName; readonly delayMs: number }
  | { readonly type: 'clearTimer'; readonly timer: TimerName }
  /** The transaction has ended, and none of its timers is running. */
  | { readonly type: 'finished' };

/** The result of an input without effects. Not frozen: V8 iterates slowly over arrays of several kinds. */
export const NOTHING: readonly Effect[] = [];

export const FINISHED: Effect = { type: 'finished' };

export const TIMEOUT: Effect = { type: 'timeout' };

export const TRANSPORT_FAILED: Effect = { type: 'transportFailed' };

export function send(text: string): Effect {
  return { type: 'send', text };
}

export function setTimer(timer: TimerName, delayMs: number): Effect {
  return { type: 'setTimer', timer, delayMs };
}

export function clearTimer(timer: TimerName): Effect {
  return { type: 'clearTimer', timer };
}
