/** The default of `limits.messageBytes` up to release 0.8, which the API server has written into each stored SipCluster. */
const STORED_MESSAGE_BYTES = 16_384;

/** The limits of a SipCluster without the former default, so that today's default applies, and the hashes of its pods stay. */
export function withoutFormerDefaults<Limits extends { messageBytes?: number }>(limits: Limits): Limits {
  const current = { ...limits };
  if (current.messageBytes === STORED_MESSAGE_BYTES) delete current.messageBytes;
  return current;
}
