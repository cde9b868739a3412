import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { checkReference } from '../routing/checks.ts';
import type { ProxyDocument } from './proxy-config-schema.ts';

/** Checks what a config without an operator says about sites, zones and nodes against its roster. */
export function checkStaticSites(document: Draft<ProxyDocument>, root: DocumentPosition): void {
  const members = document.roster?.members;
  const list = root.key('roster.members');
  if (members === undefined || list.hasProblem()) return;
  checkOwnLocation(document, root);
  const located = members.find((member) => member?.site !== undefined);
  if (located === undefined) {
    for (const key of ['site', 'sites'] as const)
      if (document[key] !== undefined) root.key(key).conflict('needs a site for each of roster.members');
    return;
  }
  for (const [{ site }, at] of list.each(members))
    if (site === undefined) at.key('site').missing(`${located.pod} has a site, so all members need one`);
  if (list.hasProblem()) return;
  const sites = new Set(members.map((member) => (member?.role === 'proxy' ? member.site : undefined)));
  checkReference(document.sites?.drainTo, sites, 'proxy in the site', root.key('sites.drainTo'));
}

function checkOwnLocation(document: Draft<ProxyDocument>, root: DocumentPosition): void {
  const self = document.roster?.members?.find((member) => member?.pod === document.pod);
  for (const key of ['site', 'zone', 'node'] as const) {
    const [given = '', listed] = [document[key], self?.[key]];
    if (given !== '' && listed !== undefined && given !== listed)
      root.key(key).conflict(`is ${given}, but ${document.pod} has the ${key} ${listed} in the roster`);
  }
}
