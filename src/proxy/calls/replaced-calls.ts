import { withoutOwnHeaders } from '../../dialog/messages/own-headers.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import {
  H,
  MessageEdit,
  parseMessage,
  SipMessage,
  uriHeader,
  uriOf,
  withUri,
  withUriHeader,
  type HeaderId,
} from '../../sip/index.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { Calls } from './call-table.ts';

export interface ReplacedCallParts {
  readonly calls: Calls;
  readonly config: Pick<ProxyConfig, 'topologyHiding'>;
  readonly messenger: PodMessenger;
}

/** Finds the calls that attended transfers replace (RFC 3891), here or at other pods. */
export class ReplacedCalls {
  readonly #parts: ReplacedCallParts;
  /** For each INVITE that other pods were asked about, the pod with the call; '' if there is none. */
  readonly #pods = new WeakMap<SipMessage, string>();

  constructor(parts: ReplacedCallParts) {
    this.#parts = parts;
  }

  /** The pod with the call that an INVITE replaces; '' if there is none, undefined without an answer to {@link ask}. */
  podOf(invite: SipMessage): string | undefined {
    return this.#pods.get(invite);
  }

  /** Asks the other pods for the call that an INVITE replaces. The answer is valid only during `done`, since calls move. */
  ask(invite: SipMessage, done: () => void): void {
    this.#parts.messenger.findReplaced(invite.get(H.Replaces) ?? '', (found) => {
      this.#pods.set(invite, found?.pod ?? '');
      done();
      this.#pods.delete(invite);
    });
  }

  /**
   * Calls `use` with the Refer-To of a request if it has to change, because it names a call by the Call-ID and tags that
   * only its sender knows.
   */
  translate(request: SipMessage, use: (referTo: string | undefined) => void): void {
    const referTo = request.method === 'REFER' ? withoutOwnHeaders(request).get(H.ReferTo) : undefined;
    const replaces = referTo === undefined ? undefined : uriHeader(uriOf(referTo), 'replaces');
    if (referTo === undefined || replaces === undefined) {
      use(undefined);
      return;
    }
    const useValue = (value: string | undefined): void => {
      use(value === undefined || value === replaces ? undefined : withReplaces(referTo, value));
    };
    const here = this.#parts.calls.findReplaced(replaces);
    if (here || this.#parts.config.topologyHiding.callId === 'pass') useValue(here?.value);
    else
      this.#parts.messenger.findReplaced(replaces, (found) => {
        useValue(found?.replaces);
      });
  }
}

/** The text of a request, with the value of one header field replaced. */
export function withHeader(request: string, header: HeaderId, value: string): string {
  const message = parseMessage(request);
  return message instanceof SipMessage ? new MessageEdit(message).set(header, value).toString() : request;
}

function withReplaces(referTo: string, replaces: string): string {
  return withUri(referTo, withUriHeader(uriOf(referTo), 'replaces', replaces));
}
