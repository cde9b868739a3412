// Only the endpoint itself proves that its call is over (protocol §5). The leg service has each 481 in a call judged here,
// before any feature sees it. Whoever would end a call for silence asks `hasAudio` first. In doubt, the call goes on.

import { isIP } from 'node:net';
import { SIP_PORT } from '../../../common/transport.ts';
import { nextHopUri } from '../../../dialog/messages/route-set.ts';
import type { Leg, LegIndex } from '../../../dialog/record/record.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { parseUri, type SipMessage } from '../../../sip/index.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { AudioChecks } from '../../media/audio-checks.ts';
import type { MediaRelays } from '../../media/relays.ts';
import { isOtherHost } from '../../transport/flow.ts';
import type { Path } from '../../transport/path.ts';
import type { TranslatedFlows } from '../../transport/translated-flows.ts';
import type { Call } from '../call.ts';

/** The methods whose 481 says that the call is gone. After a BYE it is gone anyway, and other methods have usages of their own (RFC 5057 §5.1). */
const ABOUT_CALL: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'INFO', 'OPTIONS', 'MESSAGE', 'REFER']);

/** Why a 481 proves nothing: it may have come from another host, or the relay gets RTP from both endpoints. */
export type Doubt = 'guessedPath' | 'audio';

export interface EndProofsParts {
  readonly audioChecks: AudioChecks;
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly relays: MediaRelays;
  readonly translatedFlows: TranslatedFlows;
}

/** Whether a response would end a call if it were believed. */
export function deniesCall({ phase, record }: Call, { method, status }: SipMessage): boolean {
  return status === 481 && phase.name === 'up' && !record.subscription && ABOUT_CALL.has(method);
}

/** Whether a path is a flow over UDP to another address than the endpoint has named. */
function isTranslated(path: Path, host: string, port: number): boolean {
  const hasOtherPort = path.kind === 'source' && isIP(host) !== 0 && port !== path.port;
  return path.transport === 'UDP' && (hasOtherPort || isOtherHost(host, path.address));
}

export class EndProofs {
  readonly #parts: EndProofsParts;

  constructor(parts: EndProofsParts) {
    this.#parts = parts;
  }

  /** Judges a 481 that has come over this path. `done` gets undefined if the endpoint has denied its call. */
  judge(call: Call, leg: LegIndex, path: Path, done: (doubt: Doubt | undefined) => void): void {
    const isKnown = this.#leadsToEndpoint(call, call.record.legs[leg], path);
    this.hasAudio(call, (hasAudio) => {
      done(hasAudio ? 'audio' : isKnown ? undefined : 'guessedPath');
    });
  }

  /** Finds out whether the call's relay gets RTP from both endpoints; at once if no relay can say that. */
  hasAudio({ record }: Call, use: (hasAudio: boolean) => void): void {
    const { audioChecks, relays } = this.#parts;
    const { media } = record;
    if (!media || !relays.isUsable(media.target, relayOf(media))) use(false);
    else
      audioChecks.listen(record, relayOf(media), (receptions) => {
        use(receptions?.every(({ gets }) => gets === 'audio') === true);
      });
  }

  /**
   * Whether a path is known to lead to the endpoint now. A flow over UDP whose address the endpoint has not named leads there only
   * as long as it has been in use since the endpoint last showed itself. The pod's own requests do not make up for a pause.
   */
  #leadsToEndpoint({ record }: Call, leg: Leg, path: Path): boolean {
    const { config, mesh, translatedFlows } = this.#parts;
    const { host = '', port = SIP_PORT } = parseUri(nextHopUri(leg)) ?? {};
    if (!isTranslated(path, host, port)) return true;
    // The flow of a registered phone is kept open.
    if (leg.connectedTo !== '' && config.registrations.keepAliveMs !== 0) return true;
    const { sender, sinceMs } = translatedFlows.useOf(path);
    if (sender === `${host}:${port}`) return true;
    // A load balancer in front of a target leads the flow of each pod to a server of its own.
    if (leg.server !== undefined && leg.home.pod !== mesh.pod) return false;
    return sinceMs <= Math.max(leg.aliveMs, record.answeredMs);
  }
}
