import { rewriteUri, rulesFor } from '../../../dialog/rewriting/rewrite.ts';
import { parseUri, type SipMessage } from '../../../sip/index.ts';
import { hasRule } from './bound-rewrites.ts';
import { uriIn } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import type { Route } from './routes.ts';

const FIELDS = [
  ['RequestUri', 'requestUri', 'Request-URI'],
  ['To', 'to', 'To'],
  ['From', 'from', 'From'],
  ['AssertedIdentity', 'assertedIdentity', 'P-Asserted-Identity'],
] as const;

/** How `dialing` reads the numbers of a request, for traces and plans; nothing without it. */
export function readingSteps(request: RoutedRequest | undefined): string[] {
  if (!request?.dialing || !request.numbers) return [];
  const { dialing, message, numbers } = request;
  const place = dialing.areaCode === undefined ? dialing.country : `${dialing.country} ${dialing.areaCode}`;
  return [
    `dialing ${place} reads ${message.target?.user ?? ''} as ${numbers.called}, and the caller as ${numbers.calling}`,
  ];
}

/** What each rewrite on the way to a target makes of the numbers. */
export function rewritingSteps({ origin, rewrites, target }: Route, request: SipMessage): string[] {
  const uris = FIELDS.map(([field]) => uriIn(request, field)?.text ?? '');
  return rewrites.flatMap((rewrite) => {
    const changes = FIELDS.flatMap(([, which, name], at) => {
      const before = uris[at] ?? '';
      const [given = before] = before === '' ? rulesFor(which, [rewrite]).map(({ copied }) => copied) : [];
      uris[at] = given === '' ? '' : (rewriteUri(given, [rewrite], which) ?? '');
      const [former = 'none', user = 'none'] = [before, uris[at]].map((uri) => parseUri(uri)?.user);
      return former === user ? [] : `${former} to ${user} in ${name}`;
    });
    const other = hasRule(origin.answered?.rewrites ?? [], rewrite) ? 'a service' : `target ${target}`;
    const owner = origin.config.rewrite && hasRule([origin.config.rewrite], rewrite) ? 'the route' : other;
    return changes.length === 0 ? [] : `the rewrite of ${owner} changes ${changes.join(', ')}`;
  });
}
