import type { SipMessage } from '../../../sip/index.ts';
import type { Decisions } from '../../base/decisions.ts';
import { isAssignedExtension } from './assigned-extension.ts';
import { formsOf } from './number-forms.ts';
import { presentedCaller } from './presented-caller.ts';
import type { RouteAnswer } from './route-answer.ts';
import type { Route } from './routes.ts';

/** The refusal of a request if the routes block the Request-URI that the target of this route would get, whatever has made it. */
export function blockOf(route: Route, contact: Route['contact']): RouteAnswer | undefined {
  const { dialing, origin, rewrites, target } = route;
  const { answered, blocks, position, request } = origin;
  if (!blocks || !request || (route.isEmergency && !contact)) return undefined;
  const forms = formsOf(request.message.requestUri, {
    rewrites,
    ofServices: answered?.rewrites ?? [],
    redirect: contact && { uri: contact.uri.text, after: contact.from.rewrites },
  });
  const caller = (): string => presentedCaller(request, rewrites, dialing);
  const receiver = { name: `target ${target}`, dialing, target, caller };
  const block = blocks.refusalOf(forms, { position, request }, receiver);
  return block && !contact && isAssignedExtension(forms, route) ? undefined : block;
}

/** Like {@link blockOf}, for a target that is about to be tried. A block is noted in the request's trace. */
export function tracedBlockOf(
  route: Route,
  request: SipMessage,
  decisions: Decisions,
): RouteAnswer | undefined {
  const block = blockOf(route, route.contact);
  if (block) decisions.aboutRequest(request, 'route', skipText(route, block));
  return block;
}

/** What traces and plans say of a target with a block. */
export function skipText({ target }: Route, block: RouteAnswer): string {
  return `leaves out target ${target}, because of ${block.chosenBy}`;
}
