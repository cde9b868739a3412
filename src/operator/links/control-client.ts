import type { TLSSocket } from 'node:tls';
import { formatHostPort } from '../../common/host-port.ts';
import { HttpClient, type HttpOutcome } from '../../runtime/http-client.ts';
import type { AddressAndPort } from '../../schema/base/address.ts';
import {
  controlStateText,
  type ControlProblem,
  type ControlReport,
  type ControlState,
} from '../../schema/reports/control.ts';
import { clientSettings } from '../../mesh/node/tls-settings.ts';
import type { KeyRing } from '../../mesh/node/key-ring.ts';

/** The connections to one pod: a poll, a new state and a number table can be sent at the same time. */
const MAX_SOCKETS = 3;
/** The limit on a response, which exceeds the largest number table. */
const MAX_ANSWER_BYTES = 32 * 1024 * 1024;
const ANSWER_LIMIT_MS = 3_000;
const TABLE_LIMIT_MS = 10_000;

/** JSON, the bytes of a number table, or nothing. */
type Body = string | Buffer | undefined;

/** An error response of a pod. */
export class ControlRefusal extends Error {
  readonly status: number;
  readonly problem: ControlProblem;

  constructor(status: number, problem: ControlProblem) {
    super(`${problem.code}: ${problem.message}`);
    this.name = 'ControlRefusal';
    this.status = status;
    this.problem = problem;
  }
}

/** What identifies the operator to a pod. */
export interface ControlIdentity {
  /** Keys of the mesh. */
  readonly ring: KeyRing;
  readonly signing: { authorize(connection: TLSSocket, pod: string): string };
}

/** Client for the control API of one pod: HTTPS with the pre-shared keys of the mesh (TLS 1.2), and signed requests. */
export class ControlClient {
  readonly #sign: (connection: TLSSocket) => string;
  readonly #client: HttpClient;
  readonly #origin: string;

  /** `pod` is the member id of the pod. */
  constructor(pod: string, address: AddressAndPort, { ring, signing }: ControlIdentity) {
    this.#sign = (connection) => signing.authorize(connection, pod);
    // Sessions are not cached, because a resumed session would skip the check of the key.
    this.#client = new HttpClient({ ...clientSettings(ring), maxSockets: MAX_SOCKETS, maxCachedSessions: 0 });
    this.#origin = `https://${formatHostPort(address.address, address.port)}`;
  }

  /** Requests a report. The pod answers when its version differs from `since`, or after `waitSeconds`. */
  async report(since: string, waitSeconds: number): Promise<ControlReport> {
    const query = new URLSearchParams({ since, wait: String(waitSeconds) });
    const path = `/v1/report?${query.toString()}`;
    const heldMs = since === '' ? 0 : waitSeconds * 1000;
    return this.#exchange('GET', path, undefined, heldMs + ANSWER_LIMIT_MS);
  }

  /** Sends the desired state; rejects with ControlRefusal if the pod does not accept it. */
  async putState(state: ControlState): Promise<ControlReport> {
    return this.#exchange('PUT', '/v1/state', controlStateText(state), ANSWER_LIMIT_MS);
  }

  /** Sends the bytes of a number table; rejects with ControlRefusal if the pod does not accept them. */
  async putTable(digest: string, bytes: Buffer): Promise<void> {
    await this.#bodyOf('PUT', `/v1/numbers/${digest}`, bytes, TABLE_LIMIT_MS);
  }

  /** Requests the bytes of a number table; rejects with ControlRefusal if the pod has no such table. */
  getTable(digest: string): Promise<Buffer> {
    return this.#bodyOf('GET', `/v1/numbers/${digest}`, undefined, TABLE_LIMIT_MS);
  }

  /** Aborts all requests; they reject. */
  close(): void {
    this.#client.close();
  }

  async #exchange(method: string, path: string, body: Body, limitMs: number): Promise<ControlReport> {
    return JSON.parse((await this.#bodyOf(method, path, body, limitMs)).toString()) as ControlReport;
  }

  async #bodyOf(method: string, path: string, body: Body, limitMs: number): Promise<Buffer> {
    const type = Buffer.isBuffer(body) ? 'application/octet-stream' : 'application/json';
    const headers = body === undefined ? {} : { 'content-type': type };
    const signal = AbortSignal.timeout(limitMs);
    const request = { method, headers, body, signal, sign: this.#sign, maxBytes: MAX_ANSWER_BYTES };
    const answer = await new Promise<HttpOutcome>((resolve) =>
      this.#client.send(this.#origin + path, request, resolve),
    );
    if (answer.error) throw answer.error;
    if (answer.status === 200) return answer.body;
    throw new ControlRefusal(answer.status, JSON.parse(answer.body.toString()) as ControlProblem);
  }
}
