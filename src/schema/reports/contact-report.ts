import type { Transport } from '../../common/transport.ts';

/**
 * What is known about an address that is meant to outlive pods, worst first.
 * - `onePod`: it is on the machine of a single pod.
 * - `foreign`: a host that is no pod answers there.
 * - `silent`: nothing answers there, although a response is due.
 * - `reached`: a test has come back to a pod.
 * - `untested`: the pods cannot test it from inside.
 */
export const CONTACT_STATES = ['onePod', 'foreign', 'silent', 'reached', 'untested'] as const;
export type ContactState = (typeof CONTACT_STATES)[number];

/** A lasting Contact that endpoints get over one transport. */
export interface ContactReport {
  listener: string;
  /** Present if only the servers of this target get the Contact. */
  target?: string;
  /** host:port, as in the settings. */
  address: string;
  transport: Transport;
  state: ContactState;
  /** With `onePod`, the name of that pod. */
  pod?: string;
  /** Present if it is `silent` or `foreign`, although an earlier test of this pod has come back. */
  hasWorked?: true;
  /** For a floating address, the names of the running pods whose machines have it. Absent until the pod has seen one. */
  holders?: string[];
}

/** The calls of one trunk that no pod is known to reach without its present connection. */
export interface BoundTrunk {
  listener: string;
  /** Name of its target; empty if it belongs to none. */
  target: string;
  /** The IP address from which it has connected. */
  address: string;
  transport: Transport;
  calls: number;
}

/** What is wrong with a Contact, as the rest of a sentence that begins with its address; undefined if nothing is known to be. */
export function contactFault({ pod = '', state }: Pick<ContactReport, 'pod' | 'state'>): string | undefined {
  const faults: Partial<Record<ContactState, string>> = {
    onePod: `is an address of ${pod} alone, and is lost with its machine`,
    foreign: 'leads to a host that is no pod of this cluster',
    silent: 'leads to no pod',
  };
  return faults[state];
}
