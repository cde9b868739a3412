// Finds out which request, OPTIONS or INFO, can ask a peer whether it still knows a call. A method is only useful if
// the peer answers it with 481 in an unknown dialog, so each peer is first tested with an invented dialog.

import { BoundedMap } from '../../../common/bounded-map.ts';
import { allows } from '../../../dialog/record/peer-capabilities.ts';
import type { Leg, LegIndex } from '../../../dialog/record/record.ts';
import { editableOf, type Dialog } from '../../base/edit-key.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Server } from '../../routing/targets/server.ts';
import { inventedDialog } from './invented-dialog.ts';
import type { LegService, PingMethod } from '../leg-service.ts';

/** How long the result of a test holds, in ms. Another program may come to the address of a server at any time. */
const VALID_MS = { endpoint: 600_000, server: 60_000 };
const MAX_ENDPOINTS = 20_000;
/**
 * The responses besides a 2xx that show that the endpoint has found the dialog. A challenge or an overload response
 * does not show that, since it may be sent before the dialog is looked up.
 */
const REFUSALS_IN_DIALOG: Readonly<Record<PingMethod, readonly number[]>> = {
  OPTIONS: [404, 405, 501],
  INFO: [400, 405, 415, 469, 488, 501],
};

export interface CheckMethodsParts {
  readonly legService: LegService;
  readonly runtime: Runtime;
}

/** The methods that the endpoint of a leg may be asked with. An endpoint that has sent no Allow may get both. */
export function allowedMethods(leg: Leg): PingMethod[] {
  return (['OPTIONS', 'INFO'] as const).filter((method) => leg.allow === '' || allows(leg, method));
}

export function isAccepted(method: PingMethod, status: number): boolean {
  return status < 300 || REFUSALS_IN_DIALOG[method].includes(status);
}

/** Remembers the method of each endpoint, and of each server whose restarts are watched. */
export class CheckMethods {
  readonly #parts: CheckMethodsParts;
  readonly #ofEndpoints: BoundedMap<string, CheckMethod>;
  readonly #ofServers = new WeakMap<Server, CheckMethod>();

  constructor(parts: CheckMethodsParts) {
    const age = { ms: VALID_MS.endpoint, nowMs: parts.runtime.monotonicMs };
    this.#parts = parts;
    this.#ofEndpoints = new BoundedMap({ count: MAX_ENDPOINTS, age });
  }

  ofEndpoint(leg: Leg): CheckMethod {
    const key = `${leg.listener} ${leg.site} ${leg.peer.address} ${leg.peer.port} ${allowedMethods(leg).join()}`;
    const method = this.#ofEndpoints.get(key) ?? new CheckMethod(this.#parts);
    this.#ofEndpoints.set(key, method);
    return method;
  }

  ofServer(server: Server): CheckMethod {
    const method = this.#ofServers.get(server) ?? new CheckMethod(this.#parts, server);
    this.#ofServers.set(server, method);
    return method;
  }
}

/**
 * Learns which request one peer answers with 481 if it does not know a call. The test is in an invented dialog, so an endpoint that would
 * take the request for an error never gets it in a real call. A server that answers probes gets OPTIONS from the start.
 */
export class CheckMethod {
  readonly #parts: CheckMethodsParts;
  readonly #server: Server | undefined;
  /** The methods that the server has accepted within a call. To any other method, its 481 may only mean that it takes no such request. */
  readonly #accepted = new Set<PingMethod>();
  /** The responses of the last test. */
  #inUnknownCall = new Map<PingMethod, number>();
  #name: PingMethod | undefined;
  #testDueMs = 0;
  /** The callbacks that wait for the test that is under way. */
  #waiting: (() => void)[] | undefined;

  constructor(parts: CheckMethodsParts, server?: Server) {
    this.#parts = parts;
    this.#server = server;
    if (server) this.#name = 'OPTIONS';
  }

  /** The method with which to check the peer; undefined if its responses do not tell known calls from unknown ones. */
  get name(): PingMethod | undefined {
    return this.#name;
  }

  /** Whether a 481 shows that the server has forgotten a call, whichever call that is. */
  isProven(method: PingMethod | undefined = this.#name): boolean {
    return method !== undefined && this.#accepted.has(method);
  }

  /** Makes a test along the route of this leg if one is due. Returns true if `name` can be used now, and otherwise calls `learnt` later. */
  learn(dialog: Dialog, index: LegIndex, learnt: () => void): boolean {
    const nowMs = this.#parts.runtime.monotonicMs();
    if (!this.#waiting && nowMs >= this.#testDueMs) {
      const allowed = allowedMethods(editableOf(dialog).legs[index]);
      this.#testDueMs = nowMs + VALID_MS[this.#server ? 'server' : 'endpoint'];
      this.#waiting = [];
      this.#test(dialog, index, this.#server ? ['OPTIONS', ...allowed] : allowed, new Map());
    }
    if (this.#name !== undefined || !this.#waiting) return true;
    this.#waiting.push(learnt);
    return false;
  }

  /**
   * Notes a response within a real call. Returns false if the response proves nothing, because an unknown call gets it,
   * too.
   */
  note(method: PingMethod, status: number): boolean {
    const isBlind = isAccepted(method, status) && status === this.#inUnknownCall.get(method);
    if (isBlind && method === this.#name) this.#name = undefined;
    if (this.#server && isAccepted(method, status)) this.#accepted.add(method);
    if (method === this.#name)
      this.#report(this.isProven() ? this.#testFailure : `${outcomeOf([method, status])} within a call`);
    return !isBlind;
  }

  #test(dialog: Dialog, leg: LegIndex, methods: readonly PingMethod[], seen: Map<PingMethod, number>): void {
    const { legService, runtime } = this.#parts;
    const method = methods.find((each) => !seen.has(each));
    if (method === undefined) {
      this.#finish(seen);
      return;
    }
    legService.ping(inventedDialog(dialog, leg, runtime.random), leg, { method }, (status) => {
      seen.set(method, status);
      if (status === 481) this.#name = method;
      this.#test(dialog, leg, [408, 481, 503].includes(status) ? [] : methods, seen);
    });
  }

  #finish(seen: Map<PingMethod, number>): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    this.#inUnknownCall = seen;
    if (this.#testFailure !== '') this.#report(this.#testFailure);
    for (const learnt of waiting) learnt();
  }

  /** How the last test has failed; '' if it has not. */
  get #testFailure(): string {
    const seen = [...this.#inUnknownCall];
    if (seen.length === 0 || seen.some(([, status]) => status === 481)) return '';
    return `${seen.map(outcomeOf).join(' and ')} in an unknown call`;
  }

  #report(why: string): void {
    if (this.#server?.silences !== 0) return;
    const { name: address, target, whyRestartsUnnoticed: former } = this.#server;
    this.#server.whyRestartsUnnoticed = why;
    if (why === '' || former !== '') return;
    const fields = { code: 'SERVER_RESTARTS_UNNOTICED', target, address, why };
    this.#parts.runtime.log.warn('a restart of the server between two probes cannot be noticed', fields);
  }
}

function outcomeOf([method, status]: [PingMethod, number]): string {
  return `${method} gets ${status === 408 ? 'no response' : String(status)}`;
}
