import { splitHostPort } from '../../common/host-port.ts';
import { scopeOf } from '../../common/ip-address.ts';

/** The host:port from which an endpoint sends SIP, and the one at which it wants its audio. */
export interface AudioEnd {
  readonly address: string;
  readonly media?: string | undefined;
}

/** Why audio that passes no relay may not arrive. */
export interface MediaDoubt {
  /** What the endpoint does, as a sentence without its subject. */
  readonly text: string;
  /** Whether the endpoint, or the media of the other endpoint, has a public address. */
  readonly crossesInternet: boolean;
}

/**
 * Why the audio of an endpoint may not arrive; undefined unless it wants its audio at a private address that the other
 * endpoint may not reach.
 */
export function mediaDoubtOf({ address, media = '' }: AudioEnd, other: AudioEnd): MediaDoubt | undefined {
  const wanted = hostOf(media);
  // The unspecified address puts a call on hold.
  if (['', '0.0.0.0', '::'].includes(wanted) || scopeOf(wanted) === 'public') return undefined;
  const own = hostOf(address);
  const far = hostOf(other.media ?? '');
  if (far === '') return undefined;
  const asks = `asks for audio at the private address ${wanted}`;
  const isFarPublic = scopeOf(far) === 'public';
  // A loopback address may be that of a balancer on the pod's machine, and says nothing about the endpoint.
  if (networkOf(wanted) === networkOf(own) || scopeOf(own) === 'local')
    return isFarPublic ? { text: `${asks}, which ${far} may not reach`, crossesInternet: true } : undefined;
  const crossesInternet = isFarPublic || scopeOf(own) === 'public';
  return { text: `${asks}, which is not its own (${own})`, crossesInternet };
}

function hostOf(hostPort: string): string {
  return splitHostPort(hostPort)?.host ?? '';
}

/** The first two groups of an address, as a rough network. A server often has its media on a neighbouring address. */
function networkOf(host: string): string {
  return host.split(/[.:]/, 2).join();
}
