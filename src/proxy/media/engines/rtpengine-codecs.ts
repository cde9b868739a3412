import { audioStreamOf } from '../../../sip/index.ts';
import type { Description } from './relay-engine.ts';

/** The flags that remove a codec, and those that exempt one from the removal of `all`. */
const REMOVES = /^codec-(?:strip|mask)-/;
const KEEPS = /^codec-(?:except|offer|transcode)-/;
const TRANSCODES = /^codec-transcode-(?!telephone-event)/;

/** The flags that the config has for one description. */
export interface GivenFlags {
  readonly ofRelays: readonly string[];
  readonly ofSender: readonly string[];
  readonly ofReceiver: readonly string[];
}

/**
 * The flags of the receiver's target, plus, for an offer, flags that remove the codecs which the sender's target
 * excludes. The result never removes the last codec, since rtpengine would write a stream without any. So it removes
 * nothing from an answer, which may have only one codec.
 */
export function withCodecChoice(
  { ofReceiver, ofRelays, ofSender }: GivenFlags,
  { role, sdp }: Description,
): readonly string[] {
  if (!ofReceiver.some(removes) && !ofSender.some(removes)) return ofReceiver;
  const harmless = ofReceiver.filter((flag) => !removes(flag));
  if (role === 'answer') return harmless;
  const { codecs } = audioStreamOf(sdp);
  const leavesCodec = (flags: readonly string[]): boolean => codecs.some((codec) => isLeft(codec, flags));
  const isUsable = (flags: readonly string[]): boolean =>
    [...ofRelays, ...flags].some(transcodes) || leavesCodec([...ofRelays, ...flags]);
  const own = forOwnOffer(ofSender);
  const choices = leavesCodec(own) ? [[...own, ...ofReceiver], ofReceiver] : [ofReceiver];
  return choices.find(isUsable) ?? harmless;
}

/**
 * A codec that an endpoint is not to be offered is also taken out of its own offers, so that the other endpoint cannot choose it. If all
 * codecs are masked for transcoding, the other endpoint may lack those that remain, and keeps its choice.
 */
function forOwnOffer(flags: readonly string[]): string[] {
  const isTranscoded = flags.some(transcodes);
  return flags.flatMap((flag) => {
    if (flag === 'codec-mask-all' && isTranscoded) return [];
    if (removes(flag)) return [flag.replace(REMOVES, 'codec-strip-')];
    return KEEPS.test(flag) ? [flag.replace(KEEPS, 'codec-except-')] : [];
  });
}

/**
 * Whether the flags leave a codec in. `codec` has its clock rate, as in PCMA/8000; a flag may omit that, or add the
 * channels.
 */
export function isLeft(codec: string, flags: readonly string[]): boolean {
  const names = (kind: RegExp): string[] =>
    flags.filter((flag) => kind.test(flag)).map((flag) => `${flag.replace(kind, '').toLowerCase()}/`);
  const own = `${codec.toLowerCase()}/`;
  const isMeant = (name: string): boolean => own.startsWith(name) || name.startsWith(own);
  const removed = names(REMOVES);
  if (removed.some(isMeant)) return false;
  return !removed.includes('all/') || names(KEEPS).some(isMeant);
}

function removes(flag: string): boolean {
  return REMOVES.test(flag);
}

function transcodes(flag: string): boolean {
  return TRANSCODES.test(flag);
}
