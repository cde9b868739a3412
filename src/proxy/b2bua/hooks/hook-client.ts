import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { connect, type LookupFunction } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import { lookupWith, type FindAddresses } from '../../../runtime/address-lookup.ts';
import { CLOSED_BY_PEER } from '../../../runtime/closed-by-peer.ts';
import { FileError } from '../../../runtime/text-file.ts';
import { VERSION } from '../../../runtime/version.ts';
import { MAX_ANSWER_BYTES } from '../../../schema/routing/hook-messages.ts';
import type { HookSettings } from '../../../schema/config/proxy-config.ts';
import type { StopChoice } from '../../routing/routes/target-chooser.ts';
import { connectionErrorText } from '../../transport/handshake-errors.ts';
import { limitResponse } from '../../transport/response-limit.ts';
import { HookFiles, readAuthorities, readToken } from '../../transport/service-files.ts';
import { failure, type ServiceFailure } from './hook-gate.ts';

/** A connection without a request is closed after this time, in ms, or earlier if the Keep-Alive of the service says so. */
const IDLE_MS = 30_000;
const KEEP_ALIVE = { keepAlive: true, timeout: IDLE_MS, noDelay: true };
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

/** Posts over HTTP and HTTPS, and reuses connections. It follows no redirects. */
export class HttpHookClient implements HookClient {
  readonly #plain = new http.Agent(KEEP_ALIVE);
  readonly #secure = new https.Agent(KEEP_ALIVE);
  readonly #lookup: LookupFunction;
  readonly #tokens: HookFiles;
  readonly #authorities: HookFiles;

  constructor(nowMs: () => number, find: FindAddresses) {
    this.#lookup = lookupWith(find);
    this.#tokens = new HookFiles(readToken, nowMs);
    this.#authorities = new HookFiles(readAuthorities, nowMs);
  }

  post({ caFile, tokenFile, url }: HookSettings, json: string, use: UseBody): StopChoice {
    const token = tokenFile === undefined ? undefined : this.#tokens.get(tokenFile);
    const ca = caFile === undefined ? undefined : this.#authorities.get(caFile);
    if (token instanceof FileError) return unsent(token, use);
    if (ca instanceof FileError) return unsent(ca, use);
    const options: RequestOptions = {
      method: 'POST',
      agent: url.startsWith('https:') ? this.#secure : this.#plain,
      lookup: this.#lookup,
      ...(ca !== undefined && { ca }),
      headers: {
        accept: 'application/json',
        'content-type': 'application/json',
        'user-agent': `rehome/${VERSION}`,
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
      },
    };
    return send(url, options, json, use);
  }

  connect({ url }: HookSettings, connected: () => void): StopChoice {
    const { hostname, port, protocol } = urlToHttpOptions(new URL(url));
    const to = { host: hostname ?? '', port: Number(port ?? (protocol === 'https:' ? 443 : 80)) };
    const socket = connect({ ...to, lookup: this.#lookup }, () => {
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

function send(url: string, options: RequestOptions, json: string, use: UseBody): StopChoice {
  let request: ClientRequest;
  let mayRepeat = true;
  const attempt = (agent: RequestOptions['agent']): void => {
    request = (url.startsWith('https:') ? https : http).request(url, { ...options, agent }, (response) => {
      mayRepeat = false;
      readBody(response, use);
    });
    request.on('error', (error: NodeJS.ErrnoException) => {
      // The other idle connections may be stale, too, so the second attempt opens a new connection.
      if (mayRepeat && request.reusedSocket && CLOSED_BY_PEER.has(error.code)) attempt(false);
      else use(failure('unreachable', connectionErrorText(error)));
    });
    limitResponse(request, (why) => {
      mayRepeat = false;
      // This is reported as an error, which unlike an invalid answer pauses the hook, so that it cannot flood the pod
      // at each call.
      use(failure('error', why));
      request.destroy();
    });
    request.end(json);
  };
  attempt(options.agent);
  return () => {
    mayRepeat = false;
    request.destroy();
  };
}

function readBody(response: IncomingMessage, use: UseBody): void {
  const chunks: Buffer[] = [];
  const refused = failureOf(response.statusCode ?? 0);
  response.on('data', (chunk: Buffer) => chunks.push(chunk));
  response.on('end', () => {
    const bytes = Buffer.concat(chunks);
    const body = bytes.toString();
    const failed = refused ?? (bytes.length > MAX_ANSWER_BYTES ? TOO_LONG : undefined);
    use(failed ? { ...failed, body } : body);
  });
  response.on('error', () => {
    use(refused ?? failure('unreachable', 'the connection ended within the answer'));
  });
}

function failureOf(status: number): ServiceFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const result = status >= 500 || status === 429 ? 'error' : 'invalid';
  return { ...failure(result, `HTTP status ${String(status)}`), status };
}
