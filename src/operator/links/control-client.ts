import { Agent, request, type RequestOptions } from 'node:https';
import type { TLSSocket } from 'node:tls';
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
  readonly #pod: string;
  readonly #signing: ControlIdentity['signing'];
  /** Connections with a finished handshake. */
  readonly #secure = new WeakSet<TLSSocket>();
  readonly #agent: Agent;
  readonly #base: RequestOptions;

  /** `pod` is the member id of the pod. */
  constructor(pod: string, address: AddressAndPort, { ring, signing }: ControlIdentity) {
    this.#pod = pod;
    this.#signing = signing;
    // The TLS settings belong to the agent, because Node reuses no connection whose `checkServerIdentity` came with the
    // request. Sessions are not cached, because a resumed session would skip the check of the key.
    this.#agent = new Agent({
      ...clientSettings(ring),
      keepAlive: true,
      maxSockets: MAX_SOCKETS,
      maxCachedSessions: 0,
    });
    this.#base = { agent: this.#agent, host: address.address, port: address.port };
  }

  /** Requests a report. The pod answers when its version differs from `since`, or after `waitSeconds`. */
  async report(since: string, waitSeconds: number): Promise<ControlReport> {
    const query = new URLSearchParams({ since, wait: String(waitSeconds) });
    const path = `/v1/report?${query.toString()}`;
    const heldMs = since === '' ? 0 : waitSeconds * 1000;
    return this.#exchange({ path, method: 'GET' }, undefined, heldMs + ANSWER_LIMIT_MS);
  }

  /** Sends the desired state; rejects with ControlRefusal if the pod does not accept it. */
  async putState(state: ControlState): Promise<ControlReport> {
    return this.#exchange({ path: '/v1/state', method: 'PUT' }, controlStateText(state), ANSWER_LIMIT_MS);
  }

  /** Sends the bytes of a number table; rejects with ControlRefusal if the pod does not accept them. */
  async putTable(digest: string, bytes: Buffer): Promise<void> {
    await this.#bodyOf({ path: `/v1/numbers/${digest}`, method: 'PUT' }, bytes, TABLE_LIMIT_MS);
  }

  /** Requests the bytes of a number table; rejects with ControlRefusal if the pod has no such table. */
  getTable(digest: string): Promise<Buffer> {
    return this.#bodyOf({ path: `/v1/numbers/${digest}`, method: 'GET' }, undefined, TABLE_LIMIT_MS);
  }

  /** Aborts all requests; they reject. */
  close(): void {
    this.#agent.destroy();
  }

  async #exchange(options: RequestOptions, body: Body, limitMs: number): Promise<ControlReport> {
    return JSON.parse((await this.#bodyOf(options, body, limitMs)).toString()) as ControlReport;
  }

  async #bodyOf(options: RequestOptions, body: Body, limitMs: number): Promise<Buffer> {
    const { status, bytes } = await this.#send(options, body, limitMs);
    if (status === 200) return bytes;
    throw new ControlRefusal(status, JSON.parse(bytes.toString()) as ControlProblem);
  }

  #send(options: RequestOptions, body: Body, limitMs: number): Promise<{ status: number; bytes: Buffer }> {
    return new Promise((resolve, reject) => {
      const signal = AbortSignal.timeout(limitMs);
      const type = Buffer.isBuffer(body) ? 'application/octet-stream' : 'application/json';
      const headers =
        body === undefined ? {} : { 'Content-Type': type, 'Content-Length': Buffer.byteLength(body) };
      const sent = request({ ...this.#base, ...options, headers, signal }, (response) => {
        const chunks: Buffer[] = [];
        let length = 0;
        response.on('data', (chunk: Buffer) => {
          length += chunk.length;
          if (length > MAX_ANSWER_BYTES) response.destroy(new Error('the response is too long'));
          else chunks.push(chunk);
        });
        response.once('end', () => {
          resolve({ status: response.statusCode ?? 0, bytes: Buffer.concat(chunks) });
        });
        response.once('error', reject);
      });
      sent.once('error', reject);
      sent.once('socket', (socket) => {
        this.#whenSecure(socket as TLSSocket, () => {
          sent.setHeader('Authorization', this.#signing.authorize(socket as TLSSocket, this.#pod));
          sent.end(body);
        });
      });
    });
  }

  /**
   * Calls `act` once the TLS handshake is done. A request's signature covers the connection, so it cannot be made
   * earlier.
   */
  #whenSecure(connection: TLSSocket, act: () => void): void {
    if (this.#secure.has(connection)) {
      act();
      return;
    }
    connection.once('secureConnect', () => {
      this.#secure.add(connection);
      act();
    });
  }
}
