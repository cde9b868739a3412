import { hasRtpengine, type MediaRelay } from '../../workbench/static/media-relay.ts';
import type { Steering } from './steering.ts';

/** Whether this machine has media relays; throws in CI if it has none. */
export function relaysThere(): boolean {
  if (hasRtpengine()) return true;
  if (process.env['CI'] === 'true')
    throw new Error('rtpengine is missing; install the package rtpengine-daemon');
  process.stderr.write('SKIPPED: rtpengine is missing (Debian package rtpengine-daemon)\n');
  return false;
}

/** The desired state with the media of all calls at these relays. */
export function withRelays(
  { routes, targets, ...shared }: Steering['shared'],
  relays: readonly MediaRelay[],
): Steering['shared'] {
  const addresses = relays.map(({ at }) => ({ ...at, transport: 'UDP' as const }));
  const mediaRelays = { flags: [], whenUnavailable: 'Reject' as const };
  return {
    ...shared,
    routes: routes.map((route) => ({ ...route, media: 'relays' })),
    targets: [...targets.filter(({ name }) => name !== 'relays'), { name: 'relays', addresses, mediaRelays }],
  };
}
