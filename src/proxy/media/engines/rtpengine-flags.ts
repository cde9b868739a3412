import { otherLeg } from '../../../dialog/record/record.ts';
import type { Description, RelaySession } from './relay-engine.ts';
import { withCodecChoice } from './rtpengine-codecs.ts';
import { profileOf } from './rtpengine-profiles.ts';

/** These flags are about the endpoint that has sent a description. All others change what the other endpoint gets. */
const ABOUT_SENDER = /^(?:a?symmetric|strict.source|media.handover|trust.address|port.latching)$/;
/** By default, rtpengine also offers these suites, which do not encrypt. */
const NULL_SUITES = ['NULL_HMAC_SHA1_80', 'NULL_HMAC_SHA1_32'];
/** By default, rtpengine leaves the padding off its keys, and some endpoints then reject them. RFC 4568 §6.1 allows both forms. */
const PADDED = 'SDES-pad';
/** Turns the padding off again. To rtpengine, it only excludes a suite that does not exist. */
const UNPADDED = 'SDES-no-pad';

/** The flags of the config for one description, after the defaults for SRTP that they do not override. */
export function configuredFlags({ flags, sides }: RelaySession, description: Description): readonly string[] {
  const { from, role } = description;
  const [sender, receiver] = [sides[from], sides[otherLeg(from)]];
  const ofSender = sender.flags ?? [];
  const ofReceiver = receiver.flags?.filter((flag) => !ABOUT_SENDER.test(flag)) ?? [];
  const given = [
    ...flags,
    ...ofSender.filter((flag) => ABOUT_SENDER.test(flag)),
    ...withCodecChoice({ ofReceiver, ofRelays: flags, ofSender }, description),
  ];
  if (receiver.media !== 'SRTP' && profileOf(receiver).kind !== 'SRTP') return given;
  const unwanted = NULL_SUITES.filter(
    (suite) => role === 'offer' && !given.some((flag) => flag.includes(suite)),
  );
  return [
    ...(given.includes(UNPADDED) ? [] : [PADDED]),
    ...unwanted.map((suite) => `SDES-no-${suite}`),
    ...given,
  ];
}
