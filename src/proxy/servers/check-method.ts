import { allows } from '../../dialog/peer-capabilities.ts';
import type { EditableRecord, LegIndex } from '../../dialog/record.ts';
import type { Runtime } from '../base/runtime.ts';
import { inventedDialog } from '../calls/invented-dialog.ts';
import type { OwnRequests, PingMethod } from '../calls/own-requests.ts';
import type { Server } from '../routes/server.ts';

/** How long the result of a trial holds, in ms. Another program may come to the same address. */
const TRIAL_MS = 60_000;
/** Besides a 2xx, the responses that show that a dialog was found. A challenge or an overload may come before the search. */
const REFUSALS_IN_DIALOG: Readonly<Record<PingMethod, readonly number[]>> = {
  OPTIONS: [404, 405, 501],
  INFO: [400, 405, 415, 469, 488, 501],
};

/**
 * Finds the request by which one server tells the calls that it knows from others, by trying each in an invented dialog. The choice is
 * between OPTIONS and an INFO without a body (RFC 2976 §2.2), which change no call. Some servers take an unknown re-INVITE for a new call.
 */
export class CheckMethod {
  name: PingMethod = 'OPTIONS';
  readonly #runtime: Runtime;
  readonly #requests: OwnRequests;
  readonly #server: Server;
  /** The methods that the server has accepted within a call. To any other, its 481 may only mean that it takes none. */
  readonly #accepted = new Set<PingMethod>();
  #trialDueMs = 0;
  /** How the last trial has failed; '' if it has not. */
  #trialFailure = '';

  constructor(runtime: Runtime, requests: OwnRequests, server: Server) {
    this.#runtime = runtime;
    this.#requests = requests;
    this.#server = server;
  }

  /** Whether a 481 shows that the server has forgotten a call. */
  isProven(method: PingMethod = this.name): boolean {
    return this.#accepted.has(method);
  }

  /** Takes the response to a check within a call. */
  note(method: PingMethod, status: number): void {
    if (status < 300 || REFUSALS_IN_DIALOG[method].includes(status)) this.#accepted.add(method);
    if (this.isProven(method)) this.#report(this.#trialFailure);
    else if (this.#server.silences === 0) this.#report(`${outcomeOf(method, status)} within a call`);
  }

  /** Makes a trial if one is due, along the route of this leg. `changed` is called if it finds another method. */
  review(record: EditableRecord, leg: LegIndex, changed: () => void): void {
    const nowMs = this.#runtime.monotonicMs();
    if (nowMs < this.#trialDueMs) return;
    this.#trialDueMs = nowMs + TRIAL_MS;
    const mayGetInfo = record.legs[leg].allow === '' || allows(record.legs[leg], 'INFO');
    const outcomes: string[] = [];
    const attempt = (method: PingMethod): void => {
      const responded = (status: number): void => {
        outcomes.push(outcomeOf(method, status));
        if (status === 481) {
          if (method !== this.name) changed();
          this.name = method;
          this.#trialFailure = '';
        } else if (method === 'OPTIONS' && mayGetInfo && status !== 408 && status !== 503) {
          attempt('INFO');
        } else if (this.#server.silences === 0) {
          this.#trialFailure = `${outcomes.join(' and ')} in an unknown call`;
          this.#report(this.#trialFailure);
        }
      };
      this.#requests.ping(inventedDialog(record, leg, this.#runtime.random), leg, responded, method);
    };
    attempt('OPTIONS');
  }

  #report(why: string): void {
    const { name: address, target, whyRestartsUnnoticed: former } = this.#server;
    this.#server.whyRestartsUnnoticed = why;
    if (why === '' || former !== '') return;
    const fields = { code: 'SERVER_RESTARTS_UNNOTICED', target, address, why };
    this.#runtime.log.warn('a restart of the server between two probes cannot be noticed', fields);
  }
}

function outcomeOf(method: PingMethod, status: number): string {
  return `${method} gets ${status === 408 ? 'no response' : String(status)}`;
}
