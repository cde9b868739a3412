import { fieldIn, isPlainObject } from '../common/plain-object.ts';

/** The default of `limits.messageBytes` up to release 0.8, which the API server has written into each stored SipCluster. */
const STORED_MESSAGE_BYTES = 16_384;

/** The limits of a SipCluster without the former default, so that today's default applies, and the hashes of its pods stay. */
export function withoutFormerDefaults<Limits extends { messageBytes?: number }>(limits: Limits): Limits {
  const current = { ...limits };
  if (current.messageBytes === STORED_MESSAGE_BYTES) delete current.messageBytes;
  return current;
}

/**
 * An object of the API without the `trusted: true` that the API server has filled into the listeners of a SipCluster up to
 * release 0.8. A server-side apply never removes that value, but `managedFields` show that nobody has written it.
 */
export function withoutFilledInTrust<T extends object>(object: T): T {
  const listeners = ['spec', 'listeners'].reduce<unknown>(fieldIn, object);
  const managers = ['metadata', 'managedFields'].reduce<unknown>(fieldIn, object);
  if (!Array.isArray(listeners) || !Array.isArray(managers)) return object;
  const withoutDefault = (listener: unknown): unknown => {
    if (!isPlainObject(listener)) return listener;
    const { trusted, ...others } = listener;
    const path = ['fieldsV1', 'f:spec', 'f:listeners', `k:${JSON.stringify({ name: others['name'] })}`];
    const written = managers.map((manager) => path.reduce<unknown>(fieldIn, manager)).filter(isPlainObject);
    const isFilledIn =
      trusted === true && written.length > 0 && !written.some((fields) => 'f:trusted' in fields);
    return isFilledIn ? others : listener;
  };
  const spec = fieldIn(object, 'spec') as object;
  return { ...object, spec: { ...spec, listeners: listeners.map(withoutDefault) } };
}
