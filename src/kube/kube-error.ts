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

/** Reads an error response. Its body is a metav1.Status, or any text if it comes from a proxy. */
export function errorOfResponse(code: number, body: string, afterMs?: number): KubeError {
  const { code: stated, reason, message } = errorOfStatus(jsonIn(body), code, body.slice(0, 200));
  return new KubeError(stated, reason, message, afterMs);
}

/** Reads a Retry-After header, in ms. Dates are ignored: API servers do not send them. */
export function retryAfterMs(header: string | undefined): number | undefined {
  return header !== undefined && /^\d{1,6}$/.test(header) ? Number(header) * 1000 : undefined;
}

/** Reads a metav1.Status. `code` and `text` are defaults for missing fields. */
export function errorOfStatus(status: unknown, code: number, text: string): KubeError {
  const stated = isPlainObject(status) ? status : {};
  const ownCode = typeof stated['code'] === 'number' ? stated['code'] : code;
  const message = typeof stated['message'] === 'string' ? stated['message'] : text;
  const reason =
    stated['reason'] === 'AlreadyExists' ? 'AlreadyExists' : (BY_CODE[ownCode] ?? 'InternalError');
  return new KubeError(ownCode, reason, message === '' ? `HTTP ${String(ownCode)}` : message);
}

/** The error of a request without a response. The server may have performed it. */
export function unreachable(cause: unknown): KubeError {
  if (cause instanceof KubeError) return cause;
  const { message = '', code = 'no response' } = (cause ?? {}) as { message?: string; code?: string };
  // An AggregateError for several addresses has an empty message.
  return new KubeError(0, 'Unreachable', message === '' ? code : message);
}
