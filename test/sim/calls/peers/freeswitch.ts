import { GAVE_UP, type PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { Field, SipText } from '../endpoints/sip-text.ts';
import type { Behaviour } from './habits.ts';
import type { Peer } from './peer.ts';

/** Marks a re-INVITE that has been passed on. Two such servers would otherwise pass it round for ever. */
const PASSED_ON = 'X-Passed-On';

const FIELDS: readonly Field[] = [
  ['User-Agent', 'FreeSWITCH-mod_sofia/1.10.12'],
  ['Allow', 'INVITE, ACK, BYE, CANCEL, OPTIONS, INFO, UPDATE, PRACK, REFER, NOTIFY'],
];

/** FreeSWITCH with `bypass_media` couples its calls in pairs. It passes each re-INVITE on in the other call, and ends both if that fails. */
export function imitateFreeSwitch(peer: Peer): Behaviour {
  const passOn = (request: SipText): void => {
    const dialog = peer.dialogOf(request);
    const live = peer.liveDialogs;
    const other: PhoneDialog | undefined = live[live.indexOf(dialog) ^ 1];
    if (!other || request.cseq <= dialog.state.remoteCSeq) return;
    other.repeatOffer([[PASSED_ON, 'yes']], (status) => {
      if (status < 500 || other.isOver) return;
      for (const each of [other, dialog]) each.hangUpWith([[GAVE_UP, `${status} in a coupled call`]]);
    });
  };
  return {
    access: { seesClosedPorts: true },
    session: { remembersDirection: true },
    userAgent: { fields: FIELDS },
    screen: (request) => {
      if (request.method === 'INVITE' && request.get(PASSED_ON) === '') passOn(request);
      return undefined;
    },
  };
}
