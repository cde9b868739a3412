import { splitHostPort } from '../../common/host-port.ts';
import { scopeOf } from '../../common/ip-address.ts';
import { audioStreamOf, sdpOf } from '../../sip/index.ts';
import { messagesOf, type CallStory, type Step } from './call-story.ts';
import { hostPortOf, type LadderColumns, type Side } from './ladder-columns.ts';
import { sessionTimerOf } from './message-marks.ts';

/** How endpoints and pods say in a Reason that nobody has refreshed the session. */
export const SESSION_EXPIRED = /session[\w -]{0,10}expir/i;

/** The host:port from which an endpoint sends SIP, and the one at which it wants its audio. */
interface AudioEnd {
  address: string;
  media: string | undefined;
}

/** What may be wrong with a call although no message says so, in sentences. */
export function hintsOn({ outlined, steps }: CallStory, columns: LadderColumns): string[] {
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
  return [...(hasRelay ? [] : audioHints(endAt('caller', 0), endAt('callee', 1))), ...timerHints(steps)];
}

/** Why audio that passes no relay may not arrive. */
export function audioHints(caller: AudioEnd, callee: AudioEnd): string[] {
  return [...audioHint('caller', caller, callee), ...audioHint('callee', callee, caller)];
}

function audioHint(side: Side, { address, media = '' }: AudioEnd, other: AudioEnd): string[] {
  const [wanted = '', own = '', far = ''] = [media, address, other.media ?? ''].map(
    (each) => splitHostPort(each)?.host,
  );
  // The unspecified address puts a call on hold.
  if (far === '' || ['', '0.0.0.0', '::'].includes(wanted) || scopeOf(wanted) === 'public') return [];
  const asks = `The ${side} asks for audio at the private address ${wanted}`;
  const advice = 'If it hears nothing, check its NAT settings or use a media relay.';
  if (networkOf(wanted) !== networkOf(own)) return [`${asks}, which is not its own (${own}). ${advice}`];
  return scopeOf(far) === 'public' ? [`${asks}, which ${far} may not reach. ${advice}`] : [];
}

/** The first two groups of an address: a server often has its media on a neighbour. */
function networkOf(host: string): string {
  return host.split(/[.:]/, 2).join();
}

function timerHints(steps: readonly Step[]): string[] {
  const hasExpired = steps.some(
    (step) => step.kind === 'decision' && step.code === 'ended' && SESSION_EXPIRED.test(step.text),
  );
  const timer = messagesOf(steps)
    .map(({ sip }) => (sip?.status === 200 ? sessionTimerOf(sip) : ''))
    .findLast(Boolean);
  return hasExpired && timer ? [`No re-INVITE or UPDATE came in time for the ${timer}.`] : [];
}
