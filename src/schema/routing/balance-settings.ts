import { choice, headerName, integer } from '../base/schema-value.ts';
import type { Draft, ObjectOf } from '../base/schema.ts';

/** Settings of a target that choose the address of a new call. */
export const balanceSettings = {
  balance: {
    schema: choice('Ordered', 'CallId', 'LeastCalls', 'Hash'),
    doc: 'Which address is tried first. Ordered: the first one. CallId: one chosen by a hash of the Call-ID, which spreads the calls and sends a retransmitted INVITE to the same address. LeastCalls: the server with the fewest calls on all pods. Hash: the server that has calls with the same key (`hashBy`), or else one chosen by a hash of the key.',
    optional: true,
  },
  hashBy: {
    schema: choice('CalledUser', 'CallingUser', 'Header'),
    doc: 'The key of `balance: Hash`. CalledUser: the user in the Request-URI. CallingUser: the user in From. Both count after rewriting. Header: the value of `hashHeader` as it arrives. Calls without a key are spread over all addresses. Default: CalledUser.',
    optional: true,
  },
  hashHeader: { schema: headerName, doc: 'Name of the header for `hashBy: Header`.', optional: true },
  maxCallsPerAddress: {
    schema: integer(1, 1_000_000),
    doc: 'Most calls of each server on all pods, including ringing ones and those that it has made. A full server is skipped. If all are full, a call goes to the `overflow` of its route, or gets 503 with Retry-After. Without it, there is no limit.',
    optional: true,
  },
} as const;

/** How a target chooses its addresses. */
export type BalanceSettings = Draft<ObjectOf<typeof balanceSettings>>;
