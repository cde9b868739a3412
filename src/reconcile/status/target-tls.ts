import { plainTextCauses } from '../../schema/routing/secured-target.ts';
import { isSecure } from '../../common/transport.ts';
import { presentPods } from '../views/evidence.ts';
import { met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** Number of failures in the message; the rest is counted. */
const NAMED_FAILURES = 3;

/** Whether the targets that should use TLS are reached over TLS; undefined if the spec has no such target. */
export function tlsFinding(world: World): Finding | undefined {
  const { targets } = world.spec;
  const names = new Set(targets.map(({ name }) => name));
  const failures = presentPods(world)
    .flatMap(({ report }) => report?.status.tlsFailures ?? [])
    .filter(({ target }) => names.has(target))
    .map(({ address, target, why }) => `${target}: TLS to ${address} fails: ${why}`);
  if (failures.length > 0) return unmet('TlsHandshakeFailed', listed(failures));
  const causesOf = plainTextCauses(world.spec);
  const plain = targets.flatMap((target) =>
    causesOf(target).map((cause) => `${target.name}: tls has no effect, because ${cause}`),
  );
  if (plain.length > 0) return unmet('TlsUnused', listed(plain));
  if (!targets.some(({ addresses }) => addresses.some(({ transport }) => isSecure(transport))))
    return undefined;
  return met('no TLS handshake with a target fails');
}

function listed(failures: readonly string[]): string {
  const distinct = [...new Set(failures)].sort();
  const more = distinct.length - NAMED_FAILURES;
  return `${distinct.slice(0, NAMED_FAILURES).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}
