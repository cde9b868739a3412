import { list, shape, uint, type Decoded } from '../../common/codec.ts';
import { ownText } from './own-text.ts';

/** A setting that all pods of a site should share. */
const settingDigest = shape({ path: [1, ownText], digest: [2, ownText] });

/** The recent new calls of a target. `status` is that of the last failure; 0 if it is not known. */
const targetCount = shape({ target: [1, ownText], calls: [2, uint], failures: [3, uint], status: [4, uint] });

/** The calls that one rule has lately refused, and the last sender. */
const refusalCount = shape({ rule: [1, ownText], calls: [2, uint], source: [3, ownText] });

/** What a pod tells the others, so that each can find the problems of the whole cluster. */
export const podFacts = shape({
  version: [1, ownText],
  settings: [2, list(settingDigest)],
  targets: [3, list(targetCount)],
  refusals: [4, list(refusalCount)],
  cdrsWaiting: [5, uint],
});
export type PodFacts = Decoded<typeof podFacts>;
