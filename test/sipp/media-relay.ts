import { spawnSync } from 'node:child_process';
import type { RelayEngineName } from '../../src/schema/config/proxy-config.ts';
import { relaySettings, type MediaRelay } from '../../workbench/static/media-relay.ts';
import { RELAY_PROGRAMS } from '../../workbench/static/relay-programs.ts';
import type { Steering } from './steering.ts';

const REMEDIES = {
  rtpengine: 'install the Debian package rtpengine-daemon',
  RTPProxy: '.ci/rtpproxy gets it',
};

/** Whether this machine has media relays of a kind; throws in CI if it has none. */
export function relaysThere(engine: RelayEngineName = 'rtpengine'): boolean {
  if (RELAY_PROGRAMS[engine].isInstalled()) return true;
  const problem = `${engine} is missing; ${REMEDIES[engine]}`;
  if (process.env['CI'] === 'true') throw new Error(problem);
  process.stderr.write(`SKIPPED: ${problem}\n`);
  return false;
}

/** The version of the rtpengine in PATH, such as 12.5.1.31; '' without one. */
export function rtpengineVersion(): string {
  const { output } = spawnSync('rtpengine', ['--version'], { encoding: 'utf8' });
  return /Version: ([\d.]+)/.exec(output?.join('') ?? '')?.[1] ?? '';
}

/** The desired state with the media of all calls at these relays. */
export function withRelays(
  { routes, targets, ...shared }: Steering['shared'],
  relays: readonly MediaRelay[],
): Steering['shared'] {
  const addresses = relays.map(({ at }) => ({ ...at, transport: 'UDP' as const }));
  const mediaRelays = { ...relaySettings(relays), flags: [], whenUnavailable: 'Reject' as const };
  return {
    ...shared,
    routes: routes.map((route) => ({ ...route, media: 'relays' })),
    targets: [...targets.filter(({ name }) => name !== 'relays'), { name: 'relays', addresses, mediaRelays }],
  };
}
