import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import { headerParam, isSameDestination, isSameUri, uriOf } from '../../../sip/index.ts';

type Comparison = (one: string, other: string) => boolean;

/**
 * Ways to compare URIs, from the strictest to the most lenient: registrars also add and drop default ports and
 * parameters.
 */
const COMPARISONS: readonly Comparison[] = [(one, other) => one === other, isSameUri, isSameDestination];

/** Among the Contact values in a registrar's response, the one that is most like this URI (RFC 3261 §10.2.4). */
export function listedWithUri(listed: readonly string[], uri: string): string | undefined {
  for (const isSame of COMPARISONS) {
    const found = listed.find((each) => isSame(uriOf(each), uri));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Among the Contact values in a registrar's response, that of a phone: by the token with this `id`, else by the instance and
 * flow in its `contact` (RFC 5626 §6), else by its URI.
 */
export function listedForPhone(listed: readonly string[], contact: string, id: string): string | undefined {
  const withToken = listed.find((each) => tokenOfUri(uriOf(each))?.id === id);
  if (withToken !== undefined) return withToken;
  const [instance, regId] = flowOf(contact);
  const possible = listed.filter((each) => {
    const [listedInstance, listedRegId] = flowOf(each);
    const isOther = differ(instance, listedInstance) || differ(regId, listedRegId);
    return !isOther && tokenOfUri(uriOf(each)) === undefined;
  });
  const ofInstance = possible.filter((each) => instance !== undefined && flowOf(each)[0] === instance);
  const uri = uriOf(contact);
  // A registrar without RFC 5626 also lists the former addresses of an instance.
  return listedWithUri(ofInstance, uri) ?? ofInstance[0] ?? listedWithUri(possible, uri);
}

/** Whether the Contact values in a registrar's response have the token with this `id`, or this URI. */
export function isListed(listed: readonly string[], uri: string, id: string): boolean {
  return (
    listed.some((each) => tokenOfUri(uriOf(each))?.id === id) || listedWithUri(listed, uri) !== undefined
  );
}

function flowOf(contact: string): [instance: string | undefined, regId: string | undefined] {
  return [headerParam(contact, '+sip.instance')?.toLowerCase(), headerParam(contact, 'reg-id')];
}

function differ(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && other !== undefined && one !== other;
}
