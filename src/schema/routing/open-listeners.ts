import { networkBits } from '../../common/network-bits.ts';
import type { DraftListener } from './routing-draft.ts';

const IPV4 = networkBits('0.0.0.0/0');
const PRIVATE_IPV6 = ['fc00::/7', 'fe80::/10'].map(networkBits);
/** No single organisation has a public network with a shorter prefix. */
const WIDEST_IPV4 = 8;
const WIDEST_IPV6 = 16;

/** The first entry of a list of sources that admits strangers: `any`, or a network such as 0.0.0.0/0. */
export function openEntryIn(sources: DraftListener['sources']): string | undefined {
  return sources?.find((source) => source !== undefined && admitsStrangers(source));
}

/** Whether anyone may call at a listener, with neither a known address nor a certificate. */
export function isOpenToAnyone({ sources, tls }: DraftListener): boolean {
  return tls?.clients === undefined && openEntryIn(sources) !== undefined;
}

/** A listener with the default of `trusted`: neither accounts nor strangers belong to the trust domain (RFC 3325 §2). */
export function withTrust<Listener extends DraftListener>(
  listener: Listener,
): Listener & { trusted: boolean } {
  const trusted = listener.trusted ?? (listener.accounts === undefined && !isOpenToAnyone(listener));
  return { ...listener, trusted };
}

function admitsStrangers(source: string): boolean {
  if (!source.includes('/')) return source === 'any';
  const bits = networkBits(source);
  if (bits.startsWith(IPV4) || IPV4.startsWith(bits)) return bits.length < IPV4.length + WIDEST_IPV4;
  return bits.length < WIDEST_IPV6 && !PRIVATE_IPV6.some((each) => bits.startsWith(each));
}
