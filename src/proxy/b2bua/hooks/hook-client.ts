import type { FindAddresses } from '../../../runtime/address-lookup.ts';
import { ExcessError, HttpClient, type HttpOutcome } from '../../../runtime/http-client.ts';
import { FileError } from '../../../runtime/text-file.ts';
import { MAX_ANSWER_BYTES } from '../../../schema/routing/hook-messages.ts';
import { hookTerms, type HookSettings } from '../../../schema/config/proxy-config.ts';
import type { StopChoice } from '../../routing/routes/target-chooser.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import { HookFiles, readAuthorities, readToken } from '../../transport/service-files.ts';
import { failure, type ServiceFailure } from './hook-gate.ts';

/** A connection without a request is closed after this time, in ms, or earlier if the Keep-Alive of the service says so. */
const IDLE_MS = 30_000;
const HEADERS = { accept: 'application/json', 'content-type': 'application/json' };
const TOO_LONG = failure('invalid', `more than ${String(MAX_ANSWER_BYTES)} bytes`);

/** Gets the body of a successful response, or why there is none. */
export type UseBody = (body: string | ServiceFailure) => void;

/** How a pod reaches hooks. */
export interface HookClient {
  /** Posts JSON to a hook. `use` may be called more than once, and only its first call counts. */
  post(hook: HookSettings, json: string, use: UseBody): StopChoice;
  /** Opens a TCP connection and closes it again, which shows that the path works without asking the hook anything. */
  connect(hook: HookSettings, connected: () => void): StopChoice;
}

/** Posts over HTTP and HTTPS. */
export class HttpHookClient implements HookClient {
  readonly #client: HttpClient;
  readonly #tokens: HookFiles;
  readonly #authorities: HookFiles;

  constructor(nowMs: () => number, find: FindAddresses) {
    this.#client = new HttpClient({ timeout: IDLE_MS }, find);
    this.#tokens = new HookFiles(readToken, nowMs);
    this.#authorities = new HookFiles(readAuthorities, nowMs);
  }

  post(hook: HookSettings, json: string, use: UseBody): StopChoice {
    const { caFile, tokenFile, url } = hook;
    const { timeoutMs } = hookTerms({ hook });
    const token = tokenFile === undefined ? undefined : this.#tokens.get(tokenFile);
    const ca = caFile === undefined ? undefined : this.#authorities.get(caFile);
    if (token instanceof FileError) return unsent(token, use);
    if (ca instanceof FileError) return unsent(ca, use);
    return this.#client.send(
      url,
      { method: 'POST', headers: HEADERS, body: json, ca, timeoutMs, token, repeats: true },
      (outcome) => {
        use(answerOf(outcome));
      },
    );
  }

  connect(hook: HookSettings, connected: () => void): StopChoice {
    const socket = this.#client.connect(hook.url, hookTerms({ hook })).once('connect', () => {
      socket.destroy();
      connected();
    });
    socket.on('error', () => undefined);
    return () => socket.destroy();
  }
}

function unsent({ message }: FileError, use: UseBody): StopChoice {
  use(failure('unreachable', message));
  return () => undefined;
}

function answerOf({ body, error, status }: HttpOutcome): string | ServiceFailure {
  // An error, unlike an invalid answer, pauses the hook, so that it cannot flood the pod at each call.
  if (error instanceof ExcessError) return failure('error', error.message);
  if (error && status === 0) return failure('unreachable', connectionErrorText(error));
  if (error) return failureOf(status) ?? failure('unreachable', 'the connection ended within the answer');
  const failed = failureOf(status) ?? (body.length > MAX_ANSWER_BYTES ? TOO_LONG : undefined);
  return failed ? { ...failed, body: body.toString() } : body.toString();
}

function failureOf(status: number): ServiceFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const result = status >= 500 || status === 429 ? 'error' : 'invalid';
  return { ...failure(result, `HTTP status ${String(status)}`), status };
}
