import { plainTextCauses } from '../../schema/routing/secured-target.ts';
import { isSecure } from '../../common/transport.ts';
import { presentPods } from '../views/evidence.ts';
import { listed } from './listed.ts';
import { met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** Whether the targets that should use TLS are reached over TLS; undefined if the spec has no such target. */
export function tlsFinding(world: World): Finding | undefined {
  const { targets } = world.spec;
  const failures = presentPods(world)
    .flatMap(({ report }) => report?.status.problems ?? [])
    .filter(
      ({ kind, subject }) =>
        kind === 'TlsFailing' && targets.some(({ name }) => subject.startsWith(`${name} `)),
    )
    .map(({ what }) => what);
  if (failures.length > 0) return unmet('TlsHandshakeFailed', listed([...new Set(failures)].sort()));
  const causesOf = plainTextCauses(world.spec);
  const plain = targets.flatMap((target) =>
    causesOf(target).map((cause) => `${target.name}: tls has no effect, because ${cause}`),
  );
  if (plain.length > 0) return unmet('TlsUnused', listed(plain));
  if (!targets.some(({ addresses }) => addresses.some(({ transport }) => isSecure(transport))))
    return undefined;
  return met('no TLS handshake with a target fails');
}
