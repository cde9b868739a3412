import { withoutReach } from '../../dialog/addresses/endpoint-parameters.ts';
import { tokenOfUri } from '../../dialog/addresses/token.ts';
import {
  parseUri,
  uriParamName,
  uriParams,
  withoutUriParam,
  withUriParams,
  withUser,
} from '../../sip/index.ts';
import type { Binding } from './location/binding.ts';

/**
 * The Request-URI at a registered phone. The registrar names the phone's Contact, or the pod in its place: then the user part
 * tells a PBX which of its numbers was dialled.
 */
export function uriAtPhone({ contact, id }: Pick<Binding, 'contact' | 'id'>, requestUri: string): string {
  if (tokenOfUri(requestUri)?.id !== id) return requestUri;
  const user = parseUri(requestUri)?.user ?? '';
  const isOwn = user === '' || user === parseUri(contact)?.user;
  return withParametersOf(requestUri, isOwn ? contact : withUser(contact, user));
}

/**
 * The Request-URI at the endpoint of a call. A PBX whose Contact has no user, such as Asterisk, looks for the one that was called,
 * as for any new call.
 */
export function uriAtEndpoint(contact: string, requestUri: string): string {
  const user = parseUri(requestUri)?.user ?? '';
  if (user !== '' && parseUri(contact)?.user === '')
    return withParametersOf(requestUri, withUser(contact, user));
  // The parameter `user` is dropped, since it describes a user part that the endpoint does not get.
  return withParametersOf(withoutUriParam(requestUri, 'user'), contact);
}

/** A Contact with the parameters that a sender has added to the URI that the pod gave out in its place. */
function withParametersOf(requestUri: string, contact: string): string {
  const own = uriParams(contact);
  const names = new Set(own.map(uriParamName));
  // The pod registers phones with `user=ip`, which is the default.
  const added = uriParams(withoutReach(requestUri)).filter(
    (parameter) => !names.has(uriParamName(parameter)) && parameter.toLowerCase() !== 'user=ip',
  );
  return withUriParams(contact, [...own, ...added]);
}
