import { networkBits } from '../../common/network-bits.ts';

/** Who may call at a listener of a config file or a SipCluster. */
export interface ListenerAccess {
  readonly name: string;
  readonly accounts?: object | undefined;
  readonly sources?: readonly string[] | undefined;
}

const IPV4 = networkBits('0.0.0.0/0');
const PRIVATE_IPV6 = ['fc00::/7', 'fe80::/10'].map(networkBits);
/** No single organisation has a public network with a shorter prefix. */
const WIDEST_IPV4 = 8;
const WIDEST_IPV6 = 16;

/** The listeners with accounts whose `sources` admit strangers, each with a sentence that says so. */
export function openListeners(listeners: readonly ListenerAccess[]): { name: string; what: string }[] {
  return listeners.flatMap(({ accounts, name, sources }) => {
    const open = accounts && sources?.find(admitsStrangers);
    if (open === undefined) return [];
    return {
      name,
      what: `listener ${name} has accounts, but strangers can call without a password, because its sources have "${open}"`,
    };
  });
}

function admitsStrangers(source: string): boolean {
  if (!source.includes('/')) return source === 'any';
  const bits = networkBits(source);
  if (bits.startsWith(IPV4) || IPV4.startsWith(bits)) return bits.length < IPV4.length + WIDEST_IPV4;
  return bits.length < WIDEST_IPV6 && !PRIVATE_IPV6.some((each) => bits.startsWith(each));
}
