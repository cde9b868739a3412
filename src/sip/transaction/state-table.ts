import {
  clearTimer,
  FINISHED,
  NOTHING,
  send,
  setTimer,
  TIMEOUT,
  TRANSPORT_FAILED,
  type Effect,
} from './effect.ts';
import type { Input } from './input.ts';
import { backOff, durationMs, type TimerName, type TransactionOptions } from './timers.ts';

/** An input as the state tables name it: a timer by its letter, a response by its class. */
type Event =
  | 'start'
  | 'request'
  | 'ACK'
  | `${'' | 'respond '}${'1xx' | '2xx' | '3xx-6xx'}`
  | 'transportError'
  | TimerName;

/** What the four state machines have in common. */
interface Machine {
  readonly options: TransactionOptions;
  state: string;
}

/** A part of a transition: changes the transaction and appends effects. */
export type Action<T> = (tx: T, effects: Effect[], input: Input, nowMs: number) => void;

interface Transition<T extends Machine> {
  readonly next: T['state'];
  readonly actions: readonly Action<T>[];
}

type Transitions<T extends Machine> = Readonly<Partial<Record<Event, Transition<T>>>>;

/** All transitions of a state machine, by state and event. Events that a state does not list are ignored. */
export type StateTable<T extends Machine> = Readonly<Record<T['state'], Transitions<T>>>;

/** A transition to the state `next` that performs the actions in order. */
export function to<T extends Machine>(
  next: NoInfer<T['state']>,
  ...actions: readonly NoInfer<Action<T>>[]
): Transition<T> {
  return { next, actions };
}

/** Performs the transition for an input, in place, and returns its effects. */
export function transition<T extends Machine>(
  transitions: Transitions<T>,
  tx: T,
  input: Input,
  nowMs: number,
): readonly Effect[] {
  const found = transitions[eventOf(input)];
  if (found === undefined) return NOTHING;
  const effects: Effect[] = [];
  tx.state = found.next;
  for (const action of found.actions) action(tx, effects, input, nowMs);
  return effects;
}

function eventOf(input: Input): Event {
  switch (input.type) {
    case 'request':
      return input.message.method === 'ACK' ? 'ACK' : 'request';
    case 'response':
      return input.status < 200 ? '1xx' : input.status < 300 ? '2xx' : '3xx-6xx';
    case 'respond':
      return input.status < 200 ? 'respond 1xx' : input.status < 300 ? 'respond 2xx' : 'respond 3xx-6xx';
    case 'timer':
      return input.timer;
    case 'start':
    case 'transportError':
      return input.type;
  }
}

/** Starts a timer, unless it is zero over this transport. */
export function startTimer(timer: TimerName): Action<Machine> {
  return ({ options }, effects) => {
    const delayMs = durationMs(timer, options);
    if (delayMs > 0) effects.push(setTimer(timer, delayMs));
  };
}

/** Stops a running timer; one that is zero over this transport never ran. */
export function stopTimer(timer: TimerName): Action<Machine> {
  const effect = clearTimer(timer);
  return ({ options }, effects) => {
    if (durationMs(timer, options) > 0) effects.push(effect);
  };
}

/** Ends the transaction at once if this timer, which would end it, is zero over this transport. */
export function finishIfZero(timer: TimerName): Action<Machine> {
  return (tx, effects) => {
    if (durationMs(timer, tx.options) > 0) return;
    tx.state = 'terminated';
    effects.push(FINISHED);
  };
}

/** Passes the received message to the transaction user. */
export function deliverMessage(_tx: unknown, effects: Effect[], input: Input): void {
  if (input.type === 'request' || input.type === 'response')
    effects.push({ type: 'deliver', message: input.message });
}

export function reportTimeout(_tx: unknown, effects: Effect[]): void {
  effects.push(TIMEOUT);
}

export function reportTransportError(_tx: unknown, effects: Effect[]): void {
  effects.push(TRANSPORT_FAILED);
}

export function finish(_tx: unknown, effects: Effect[]): void {
  effects.push(FINISHED);
}

/** Starts a timer again with twice its interval, at most T2. */
export function backOffTimer(timer: 'E' | 'G'): Action<Machine & { intervalMs: number }> {
  return (tx, effects) => {
    tx.intervalMs = backOff(tx.intervalMs, tx.options.timers);
    effects.push(setTimer(timer, tx.intervalMs));
  };
}

export function sendRequest(tx: { request: string }, effects: Effect[]): void {
  effects.push(send(tx.request));
}

export function dropRequest(tx: { request: string }): void {
  tx.request = '';
}

export function repeatResponse(tx: { response: string }, effects: Effect[]): void {
  if (tx.response !== '') effects.push(send(tx.response));
}
