export { bringsOffer } from './attempt.ts';
export { isTemporary } from './back-off.ts';
export {
  createJob,
  isHome,
  legsAway,
  type LegPhase,
  type LegProgress,
  type NewOwner,
  type RehomeJob,
} from './job.ts';
export { next, refusesPeer } from './next.ts';
export type { RehomeEffect, RehomeRequest } from './effect.ts';
export type { RehomeEvent } from './event.ts';
export type { RehomePolicy } from './policy.ts';
export { Pacing, type Paced } from './pacing.ts';
