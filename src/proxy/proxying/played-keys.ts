import { otherLeg } from '../../dialog/record.ts';
import { noteRemoteCSeq } from '../../dialog/skipped-cseqs.ts';
import { keyPressIn } from '../../sip/index.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { ExchangeStart } from './in-dialog-exchange.ts';
import type { Responder } from './responder.ts';

export interface PlayedKeysParts {
  readonly media: MediaSessions;
  readonly responder: Responder;
  readonly writer: CallWriter;
}

/** Has the relay play the key in an INFO to a server with `dtmf: RFC4733`. Calls `passOn` if the server has to get the INFO itself. */
export function playKey(
  { media, responder, writer }: PlayedKeysParts,
  { call, from, server }: Pick<ExchangeStart, 'call' | 'from' | 'server'>,
  passOn: () => void,
): void {
  const { record, servers } = call;
  const to = otherLeg(from);
  const takesEvents =
    servers[to]?.settings?.dtmf === 'RFC4733' && /telephone-event/i.test(record.legs[to].sdpOriginal);
  const key = takesEvents ? keyPressIn(server.request) : undefined;
  if (!key) {
    passOn();
    return;
  }
  media.play(call, from, key, (isPlayed) => {
    if (!isPlayed) {
      passOn();
      return;
    }
    responder.respond(server, 200);
    if (call.phase.name === 'up')
      writer.change(call, ({ legs }) => {
        noteRemoteCSeq(legs[from], server.request.cseq);
      });
  });
}
