import { errors } from 'undici';
import { isPlainObject, jsonIn } from '../common/plain-object.ts';
import { KubeError, type KubeErrorReason } from './api.ts';

/** Reason by status code, for responses without a known `reason`. */
const BY_CODE: Readonly<Record<number, KubeErrorReason>> = {
  400: 'BadRequest',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'NotFound',
  409: 'Conflict',
  410: 'Expired',
  422: 'Invalid',
  429: 'TooManyRequests',
  504: 'Timeout',
};

/**
 * Reads an error response. Its body is a metav1.Status, or any text if it comes from a proxy. A date in Retry-After is
 * ignored: API servers send seconds.
 */
export function errorOfResponse(statusCode: number, body: string, retryAfter = ''): KubeError {
  const status = jsonIn(body);
  const stated = isPlainObject(status) ? status : {};
  const code = typeof stated['code'] === 'number' ? stated['code'] : statusCode;
  const message = typeof stated['message'] === 'string' ? stated['message'] : body.slice(0, 200);
  const reason = stated['reason'] === 'AlreadyExists' ? 'AlreadyExists' : (BY_CODE[code] ?? 'InternalError');
  const afterMs = /^\d{1,6}$/.test(retryAfter) ? Number(retryAfter) * 1000 : undefined;
  return new KubeError(code, reason, message === '' ? `HTTP ${String(code)}` : message, afterMs);
}

/** Translates an error of the library. After `Unreachable`, the server may have performed the request. */
export function kubeErrorOf(error: unknown): KubeError {
  const cause = causeOf(error);
  if (cause instanceof KubeError) return cause;
  if (cause instanceof errors.ResponseError) {
    const { statusCode, body, headers } = cause;
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return errorOfResponse(statusCode, text, (headers as Record<string, string>)['retry-after']);
  }
  const { name, message, code = 'no response' } = cause as NodeJS.ErrnoException;
  if (name === 'TimeoutError')
    return new KubeError(0, 'Silent', 'the watch has received nothing for a long time');
  // An AggregateError for several addresses has an empty message.
  return new KubeError(0, 'Unreachable', message === '' ? code : message);
}

/** Whether the server has closed a connection on which it had answered before. */
export function wasClosedAtReuse(error: unknown): boolean {
  const cause = causeOf(error);
  return cause instanceof errors.SocketError && (cause.socket?.bytesRead ?? 0) > 0;
}

/** `fetch` wraps each error of the network in a TypeError that says nothing. */
function causeOf(error: unknown): unknown {
  const { name, cause = error } = error as Error;
  return name === 'TypeError' ? cause : error;
}
