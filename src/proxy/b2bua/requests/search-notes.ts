import { formatHostPort } from '../../../common/host-port.ts';
import type { LegStart } from '../../../dialog/record/call-start.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Decisions } from '../../base/decisions.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import { firstLimit, type TimeLimits } from '../../routing/routes/time-limits.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';

/** Why a target has no address for a request, by the status that its sender gets. */
const NO_ADDRESS: Readonly<Record<number, string>> = {
  400: 'has rewrite rules that cannot be applied to the request',
  480: 'has no address with TLS, which a SIPS URI needs',
};

/** Tells the trace of a new call how the search for its callee goes. */
export class SearchNotes {
  readonly #decisions: Decisions;
  readonly #connections: SipConnections;
  readonly #record: DialogRecord;

  constructor(decisions: Decisions, connections: SipConnections, record: DialogRecord) {
    this.#decisions = decisions;
    this.#connections = connections;
    this.#record = record;
  }

  trying(address: LegStart, why?: string): void {
    const text = `calls ${nameOf(address)}`;
    this.#decisions.aboutCall(this.#record, 'target', why === undefined ? text : `${text}: ${why}`);
  }

  detour(address: LegStart, { via = '' }: Flow, hasRegistered: boolean): void {
    const why = hasRegistered
      ? `that pod has registered at ${nameOf(address)}`
      : `${nameOf(address)} does not take the calls of this pod`;
    this.#decisions.aboutCall(this.#record, 'target', `sends through ${podNameOf(via)}, because ${why}`);
  }

  lostGateway(address: LegStart): void {
    const text = `asks whether ${nameOf(address)} has picked up, because its responses go to a pod that is gone`;
    this.#decisions.aboutCall(this.#record, 'target', text);
  }

  callingAgain(address: LegStart, why: string): void {
    this.#decisions.aboutCall(this.#record, 'target', `calls ${nameOf(address)} again, because ${why}`);
  }

  full({ target }: Destination, isBound: boolean): void {
    const which = isBound ? 'the server that has the key of the call' : 'each available server';
    this.#failed(`in target ${target}, ${which} has maxCallsPerAddress`);
  }

  loggingIn({ target = '' }: LegStart): void {
    const text = `answers the challenge with the credentials of target ${target}`;
    this.#decisions.aboutCall(this.#record, 'login', text);
  }

  credentialsRefused(address: LegStart): void {
    this.#failed(`${nameOf(address)} rejected the user name or password in its credentials`);
  }

  silent(address: LegStart, hasRung: boolean): void {
    this.#failed(`${nameOf(address)} ${hasRung ? 'rang for too long' : 'did not respond'}`);
  }

  late(address: LegStart, limits: TimeLimits): void {
    const what =
      firstLimit(limits) === limits.ringingMs
        ? 'ring within timeouts.ringing'
        : 'answer within timeouts.answer';
    this.#failed(`${nameOf(address)} did not ${what}`);
  }

  lost(address: LegStart): void {
    this.#failed(`${nameOf(address)} was lost before it rang`);
  }

  unreachable(address: LegStart): void {
    const why = this.#connections.tlsFailureOf(flowTo(address));
    const failure = why === undefined ? 'could not be reached' : `failed the TLS handshake: ${why}`;
    this.#failed(`${nameOf(address)} ${failure}`);
  }

  noAddress({ isAccount, refusal = 503, target }: Destination): void {
    const why = isAccount
      ? 'has an account that is not registered'
      : (NO_ADDRESS[refusal] ?? 'has no usable address');
    this.#failed(`${target === '' ? 'the endpoint' : `target ${target}`} ${why}`);
  }

  #failed(text: string): void {
    this.#decisions.aboutCall(this.#record, 'failed', text);
  }
}

function nameOf({ peer, target = '', transport }: LegStart): string {
  return `${target === '' ? 'the endpoint' : `target ${target}`} at ${formatHostPort(peer.address, peer.port)} (${transport})`;
}
