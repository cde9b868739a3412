import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { MIN_FAULTS, SHARE_OF_PART, type PodCount } from './dominant-faults.ts';

const SILENT: readonly string[] = ['no_audio', 'one_way_audio'];

/**
 * The media relays whose recent calls have stayed silent, as host:port. Only the calls of a peer that has audio at another
 * relay count against a relay, and the sound calls of all peers count for it. A sound call after the last silent one clears it.
 */
export function muteRelays(all: readonly PodCount[]): Set<string> {
  const counts = all.filter(({ part, step }) => step === 'relayedAudio' && part !== '');
  const heard = [...groupBy(counts, ({ part, peer }) => `${peer} ${part}`).values()]
    .filter(
      (own) =>
        soundIn(own) >= MIN_FAULTS.most && soundIn(own) > SHARE_OF_PART * (soundIn(own) + silentIn(own)),
    )
    .flat();
  const mute = [...groupBy(counts, ({ part }) => part)].filter(([relay, own]) => {
    const telling = own.filter(({ peer }) => heard.some((each) => each.peer === peer && each.part !== relay));
    const silent = silentIn(telling);
    // One silent caller is enough for one-way audio, so that takes twice as many calls.
    const isOften = silent + callsWith(telling, ['no_audio']) >= 2 * MIN_FAULTS.most;
    const lastMs = Math.max(...own.map(({ failedMs }) => failedMs));
    if (own.some(({ passesMs }) => passesMs.some((ms) => ms > lastMs))) return false;
    // A sound call counts once for each of its two peers.
    return isOften && silent > SHARE_OF_PART * (silent + soundIn(own) / 2);
  });
  return new Set(mute.map(([relay]) => relay));
}

function soundIn(counts: readonly PodCount[]): number {
  return callsWith(counts, ['normal']);
}

function silentIn(counts: readonly PodCount[]): number {
  return callsWith(counts, SILENT);
}

function callsWith(counts: readonly PodCount[], diagnoses: readonly string[]): number {
  return sumOf(
    counts.flatMap((count) => count.counts),
    ({ calls, diagnosis }) => (diagnoses.includes(diagnosis) ? calls : 0),
  );
}
