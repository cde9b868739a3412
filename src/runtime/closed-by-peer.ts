/** Codes of socket errors which say that the other end has closed the connection. */
export const CLOSED_BY_PEER: ReadonlySet<string | undefined> = new Set(['ECONNRESET', 'EPIPE']);
