/** The API group of SipCluster and DialogShard. */
export const API_GROUP = 'sip.rehome.dev';

/** Prefix of the labels and annotations that only the operator may set. */
export const RESERVED_PREFIX = `${API_GROUP}/`;
