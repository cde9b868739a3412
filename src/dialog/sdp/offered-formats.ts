import { audioFormatsOf, flat, withAudioFormats } from '../../sip/index.ts';
import { replacementAt } from '../record/either-leg.ts';
import { otherLeg, type EditableRecord, type LegIndex } from '../record/record.ts';

/** Limits the text of the remembered formats. It is several times what a browser offers. */
const MAX_BYTES = 2_048;

/**
 * Remembers the codecs in the present description of an endpoint, if the other one may be replaced. After a hold or a re-home, that
 * description is an answer, which lists only the codecs that the present server supports.
 */
export function noteFormats(record: EditableRecord, index: LegIndex): void {
  const replacement = replacementAt(record, otherLeg(index));
  if (!replacement) return;
  const [{ otherFormats: known }, { sdpOriginal, sdpReceived }] = [replacement, record.legs[index]];
  replacement.otherFormats = {
    received: merged(known?.received ?? '', sdpReceived),
    original: merged(known?.original ?? '', sdpOriginal),
  };
}

function merged(known: string, sdp: string): string {
  const all = audioFormatsOf(withAudioFormats(sdp, known)) || known;
  return all !== known && all.length <= MAX_BYTES ? flat(all) : known;
}
