import type { AudioEnd } from '../../schema/reports/private-media.ts';
import { audioStreamOf, sdpOf } from '../../sip/index.ts';
import { audioHints, type Finding } from '../calls/call-judgement.ts';
import { messagesOf, type CallStory } from './call-story.ts';
import { hostPortOf, type LadderColumns, type Side } from './ladder-columns.ts';

/** Why the audio of a call may not arrive, as far as its messages tell. */
export function mediaHints({ outlined, steps }: CallStory, columns: LadderColumns): Finding[] {
  const { audio, legs } = outlined?.outline ?? {};
  const received = messagesOf(steps).filter(({ direction }) => direction === 'received');
  const endAt = (side: Side, leg: 0 | 1): AudioEnd => {
    const last = received.findLast(
      (step) => step.sip && sdpOf(step.sip) !== '' && columns.sideOf(step) === side,
    );
    if (last?.sip) return { address: hostPortOf(last.remote), media: audioStreamOf(sdpOf(last.sip)).address };
    return { address: legs ? hostPortOf(legs[leg]) : '', media: audio?.[`${side}Media`] };
  };
  const hasRelay =
    Boolean(audio?.mediaRelay) || steps.some((step) => step.kind === 'decision' && step.code === 'relay');
  return hasRelay ? [] : audioHints(endAt('caller', 0), endAt('callee', 1));
}
