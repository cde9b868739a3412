/** Max-Forwards of a new request (RFC 3261 §8.1.1.6). */
export const MAX_FORWARDS = 70;
