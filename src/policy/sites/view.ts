/** The site of everything in a cluster without sites, and of an address that all sites reach. */
export const NO_SITE = '';

/** Anything that may belong to a site: a leg, a server, a relay, a pod. */
export interface Place {
  readonly site?: string | undefined;
}

/** A place that messages go to. */
export type Receiver = Place &
  ({ readonly address: string } | { readonly peer: { readonly address: string } });

/**
 * What a pod knows of a site. It cannot tell whether a silent one is dead, or who is partitioned.
 *
 * - `heard`: also its own site, and one without proxies.
 * - `healing`: heard again. The pods there are reporting their calls, and getting their shards back.
 * - `silent`: none of its proxies is heard.
 * - `gone`: silent for `takeoverAfter`, so that its calls go on without it.
 * - `givenUp`: silent for so long that nobody waits for it.
 */
export type Contact = 'heard' | 'healing' | 'silent' | 'gone' | 'givenUp';

/** The sites as one pod sees them now (protocol §11). */
export interface SiteView {
  readonly pod: string;
  /** The site of that pod. */
  readonly own: string;
  readonly siteOf: (pod: string) => string;
  /** Whether an address means the same host in all sites. */
  readonly isShared: (address: string) => boolean;
  readonly contactWith: (site: string) => Contact;
}
