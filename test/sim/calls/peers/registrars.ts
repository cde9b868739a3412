import { uriIn, type Field, type SipText } from '../endpoints/sip-text.ts';
import type { Behaviour, Reaction } from './habits.ts';
import type { Peer } from './peer.ts';

/** The settings of a target at which the pods register. */
export const REGISTERS = { register: { address: 'pods@registrar.test', via: 'public' } };

interface Binding {
  readonly uri: string;
  readonly pod: string;
  /** Over TCP, a connection lasts as long as this process. */
  readonly process: object;
}

/** The bindings of a carrier's account. It has one for each site, which the next REGISTER from that site replaces. */
class Bindings {
  readonly #peer: Peer;
  readonly #bySite = new Map<string, Binding>();

  constructor(peer: Peer) {
    this.#peer = peer;
  }

  of(pod: string): Binding | undefined {
    return [...this.#bySite.values()].find((binding) => binding.pod === pod);
  }

  wouldReplace(request: SipText): boolean {
    const added = request.all('Contact').filter((contact) => !contact.endsWith(';expires=0'));
    return added.some((contact) => [...this.#bySite.values()].some(({ uri }) => uri !== uriIn(contact)));
  }

  register(request: SipText, pod: string): Reaction {
    for (const contact of request.all('Contact')) {
      const uri = uriIn(contact);
      const site = /;site=([^;>]+)/.exec(contact)?.[1] ?? '';
      if (!contact.endsWith(';expires=0'))
        this.#bySite.set(site, { uri, pod, process: this.#peer.processOf(pod) });
      else if (this.#bySite.get(site)?.uri === uri) this.#bySite.delete(site);
    }
    const seconds = request.get('Expires') || '60';
    const fields = [...this.#bySite.values()].map(({ uri }): Field => [
      'Contact',
      `<${uri}>;expires=${seconds}`,
    ]);
    return { status: 200, fields };
  }
}

/** A carrier that gives this status to all requests but those of a registered pod. With `needsConnection`, a restart ends that trust. */
export function admitRegistered(
  peer: Peer,
  { status, needsConnection = false }: { status: number; needsConnection?: boolean },
  isTrusted: (pod: string) => boolean,
): Behaviour {
  const bindings = new Bindings(peer);
  const serves = (pod: string): boolean => {
    const binding = bindings.of(pod);
    return binding !== undefined && (!needsConnection || binding.process === peer.processOf(pod));
  };
  return {
    serves,
    hasBindingOf: serves,
    screen: (request, pod) => {
      if (request.method === 'REGISTER') return bindings.register(request, pod);
      return isTrusted(pod) || serves(pod) ? undefined : { status };
    },
  };
}

/** A carrier that serves only the registered pod, and refuses a second binding until the first one is removed. */
export function allowOneBinding(peer: Peer): Behaviour {
  const bindings = new Bindings(peer);
  const serves = (pod: string): boolean => bindings.of(pod) !== undefined;
  return {
    serves,
    hasBindingOf: serves,
    screen: (request, pod) => {
      if (request.method !== 'REGISTER') return serves(pod) ? undefined : { status: 403 };
      return bindings.wouldReplace(request) ? { status: 503 } : bindings.register(request, pod);
    },
  };
}

/** A registrar that needs from 0.3 to 2 s for a REGISTER, and changes the binding only then. */
export function registerSlowly(peer: Peer): Behaviour {
  const bindings = new Bindings(peer);
  return {
    hasBindingOf: (pod) => bindings.of(pod) !== undefined,
    delayMsOf: ({ method }) => (method === 'REGISTER' ? 300 + 1_700 * peer.random() : 0),
    screen: (request, pod) => (request.method === 'REGISTER' ? bindings.register(request, pod) : undefined),
  };
}
