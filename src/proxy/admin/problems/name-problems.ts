import type { FailingName, NameUse } from '../../transport/dns/watched-names.ts';
import type { Finding } from './problem-list.ts';

interface Meaning {
  readonly owner: string;
  /** What is lost while the name has never had an address. */
  readonly cost: string;
  readonly harmsCalls: boolean;
}

/** Gravest first. A name with several uses has the cost of the first. */
const MEANINGS: Readonly<Record<NameUse, Meaning>> = {
  member: { owner: 'a member of the cluster', cost: 'The pod cannot reach this member.', harmsCalls: true },
  target: {
    owner: 'a target',
    cost: 'No call goes to this address, and calls from it are not recognised.',
    harmsCalls: true,
  },
  source: { owner: "a listener's sources", cost: 'Calls from this host get 503.', harmsCalls: true },
  relay: { owner: 'a media relay', cost: 'No call gets this media relay.', harmsCalls: true },
  hook: { owner: 'a hook', cost: 'The hook is not asked about any call.', harmsCalls: true },
  contact: {
    owner: 'a contact',
    cost: 'The pod cannot test this contact, and endpoints may not find it either.',
    harmsCalls: false,
  },
  receiver: { owner: 'the CDR receiver', cost: 'No CDR goes to this host.', harmsCalls: false },
  collector: { owner: 'the HEP collector', cost: 'The collector gets no messages.', harmsCalls: false },
};

const CAUSES: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'the name servers cannot be reached',
  ENOTFOUND: 'there is no such name',
  EREFUSED: 'the name servers refuse the query',
  ESERVFAIL: 'the name servers answer with SERVFAIL',
  ETIMEOUT: 'the name servers do not answer',
};

/** The host names that do not resolve. */
export function nameProblems(failing: readonly FailingName[]): Finding[] {
  return failing.map(({ hasResolved, name: subject, uses, why }): Finding => {
    const meanings = Object.entries(MEANINGS)
      .filter(([use]) => uses.includes(use as NameUse))
      .map(([, meaning]) => meaning);
    const named = `the name ${subject} of ${meanings.map(({ owner }) => owner).join(' and of ')}`;
    const cause = CAUSES[why] ?? why;
    if (hasResolved)
      return { kind: 'DnsFailing', subject, what: `DNS no longer resolves ${named}: ${cause}` };
    const [{ cost, harmsCalls } = MEANINGS.target] = meanings;
    return {
      kind: 'NameUnresolved',
      severity: harmsCalls ? 'critical' : 'warning',
      subject,
      what: `${named} does not resolve in DNS: ${cause}`,
      advice: { cost, action: 'Correct the name in the config, or repair DNS.' },
    };
  });
}
