import { once } from 'node:events';
import type { Socket } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import type { HostNames } from '../../runtime/address-lookup.ts';
import { HttpClient, type HttpOutcome } from '../../runtime/http-client.ts';
import { FileError } from '../../runtime/text-file.ts';
import type { HttpReceiverSettings } from '../../schema/config/cdr-settings.ts';
import { connectionErrorText } from '../transport/handshake-errors.ts';
import { readAuthorities, readToken } from '../transport/service-files.ts';
import { DELIVERY_TIMEOUT_MS, type CdrReceiver, type DeliveryFailure } from './cdr-delivery.ts';

/** The status codes that blame the body. */
const REFUSALS: ReadonlySet<number> = new Set([400, 409, 413, 422]);
/** Shorter than the 5 s after which many servers close an idle connection. */
const IDLE_MS = 4_000;
const HEADERS = { 'content-type': 'application/x-ndjson' };

/** Posts CDRs as lines of JSON. */
export class HttpReceiver implements CdrReceiver {
  readonly #settings: HttpReceiverSettings;
  readonly #client: HttpClient;
  #checking: Socket | undefined;

  constructor(settings: HttpReceiverSettings, names: HostNames) {
    names.keep([urlToHttpOptions(new URL(settings.url)).hostname ?? '']);
    this.#client = new HttpClient({ timeout: IDLE_MS }, names.find);
    this.#settings = settings;
  }

  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void {
    this.#post(`${lines.join('\n')}\n`).then(done, (error: unknown) => {
      done({ error: connectionErrorText(error as Error), isUnsent: isUnsent(error) });
    });
  }

  /** Checks the receiver by only connecting to it, since a receiver need not understand a request without CDRs. */
  check(done: (failure?: DeliveryFailure) => void): void {
    this.#connect().then(done.bind(undefined, undefined), (error: unknown) => {
      done({ error: connectionErrorText(error as Error), isUnsent: true });
    });
  }

  close(): void {
    this.#client.close();
    this.#checking?.destroy(new Error('closed'));
  }

  async #connect(): Promise<void> {
    const { url } = this.#settings;
    const { ca } = this.#readFiles();
    const isSecure = url.startsWith('https:');
    const socket = (this.#checking = this.#client.connect(
      url,
      { ca, timeoutMs: DELIVERY_TIMEOUT_MS },
      isSecure,
    ));
    await once(socket, isSecure ? 'secureConnect' : 'connect');
    socket.destroy();
  }

  async #post(body: string): Promise<DeliveryFailure | undefined> {
    const request = {
      method: 'POST',
      headers: HEADERS,
      body,
      timeoutMs: DELIVERY_TIMEOUT_MS,
      ...this.#readFiles(),
    };
    const outcome = await new Promise<HttpOutcome>((resolve) =>
      this.#client.send(this.#settings.url, request, resolve),
    );
    if (outcome.error && outcome.status === 0) throw outcome.error;
    return failureOf(outcome);
  }

  #readFiles(): { ca: string | undefined; token: string | undefined } {
    const { caFile, tokenFile } = this.#settings;
    return { ca: caFile && readAuthorities(caFile), token: tokenFile && readToken(tokenFile) };
  }
}

/**
 * Whether an error proves that the batch never reached the receiver. Other errors, such as a reset, may be the
 * receiver's reaction to a CDR.
 */
function isUnsent(error: unknown): boolean {
  const { code = '', syscall = '' } = error as NodeJS.ErrnoException;
  const isOfConnecting = error instanceof AggregateError || syscall === 'connect' || code === 'ENOTFOUND';
  return isOfConnecting || error instanceof FileError || /CERT|^UNABLE_TO_/.test(code);
}

function failureOf({ headers, status }: HttpOutcome): DeliveryFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const after = headers['retry-after'] ?? '';
  // RFC 9110 §10.2.3: seconds or a date.
  const retryAfterMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.now() || 0;
  return { error: `HTTP status ${String(status)}`, isRefusal: REFUSALS.has(status), retryAfterMs };
}
