import type { DocumentPosition } from '../base/document-position.ts';
import type { ValueOf } from '../base/schema.ts';
import { choice, integer } from '../base/schema-value.ts';
import { headerName } from './service-settings.ts';

/** Settings of a target that choose the address of a new call. */
export const balanceSettings = {
  balance: {
    schema: choice('Ordered', 'CallId', 'LeastCalls', 'Hash'),
    doc: 'Which address is tried first. Ordered: the first one. CallId: one chosen by a hash of the Call-ID, which spreads the calls and sends a repeated INVITE to the same address. LeastCalls: the server with the fewest calls on all pods. Hash: the server that has calls with the same key (`hashBy`), or else one chosen by a hash of the key.',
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
export type BalanceSettings = {
  readonly [Name in keyof typeof balanceSettings]?:
    ValueOf<(typeof balanceSettings)[Name]['schema']> | undefined;
};

/** What the checks read of a target. */
export interface BalancedTarget extends BalanceSettings {
  readonly addresses?: readonly ({ readonly weight?: number | undefined } | undefined)[] | undefined;
  readonly mediaRelays?: unknown;
}

/** Reports settings for balancing that would have no effect. */
export function checkBalance(target: BalancedTarget, at: DocumentPosition): void {
  if (['balance', 'hashBy', 'hashHeader'].some((field) => at.key(field).hasProblem())) return;
  const { addresses = [], balance = 'Ordered', hashBy, hashHeader, maxCallsPerAddress } = target;
  const hasWeights = addresses.some((address) => address?.weight !== undefined);
  const conflict = (field: string, message: string, holds: boolean): void => {
    if (holds) at.key(field).problem('CONFIG_CONFLICT', message);
  };
  if (target.mediaRelays === undefined) {
    conflict(
      'addresses',
      'has weights, which need balance: CallId, LeastCalls or Hash',
      hasWeights && balance === 'Ordered',
    );
  } else {
    conflict('balance', `cannot be ${balance} for media relays`, ['LeastCalls', 'Hash'].includes(balance));
    conflict('maxCallsPerAddress', 'is not for media relays', maxCallsPerAddress !== undefined);
    conflict('addresses', 'cannot have weights for media relays', hasWeights);
  }
  conflict('hashBy', 'needs balance: Hash', hashBy !== undefined && balance !== 'Hash');
  conflict('hashHeader', 'needs hashBy: Header', hashHeader !== undefined && hashBy !== 'Header');
  if (hashBy === 'Header' && hashHeader === undefined)
    at.key('hashHeader').problem('CONFIG_REQUIRED', 'is missing: hashBy: Header needs the name of a header');
}
