import { maxDurationOf, shortestLimit } from '../../../dialog/record/billing.ts';
import type { CallTerms } from '../../../dialog/record/billing-record.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { termsOfRoute } from '../../routing/routes/call-terms.ts';
import { diallingOf, type CalledEndpoint } from '../../routing/called-endpoint.ts';
import type { NamedCallee } from '../../routing/destinations.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import { alongRoute, type Route } from '../../routing/routes/routes.ts';
import type { Permit } from './permits.ts';

/** Where a call to a named callee counts, and how it is billed. A call that follows a route has all this from its targets. */
export type Booking = Partial<
  Pick<Destination, 'chosenBy' | 'media' | 'numbers' | 'rewrites' | 'route' | 'target' | 'terms'>
>;

interface BookingParts {
  readonly config: ProxyConfig;
  readonly runtime: Runtime;
}

const NO_TERMS: CallTerms = { row: undefined, fields: [], maxDurationMs: 0 };

/** The name of the target that a callee belongs to; '' for none. */
export function targetOf(callee: NamedCallee): string {
  return callee.kind === 'endpoint' ? callee.record.legs[callee.leg].target : '';
}

/**
 * The booking of a call to a named callee. `chosen` is the sender's route after its services were asked. Returns
 * undefined if the services have sent the call away from the callee's target.
 */
export function bookingOf(
  parts: BookingParts,
  callee: NamedCallee & Permit,
  chosen: Route | undefined,
): Booking | undefined {
  const target = targetOf(callee);
  const toTarget = chosen && alongRoute(chosen, target);
  const own = chosen ? { ...byRoute(toTarget ?? chosen), target } : {};
  if (callee.kind === 'endpoint' && callee.replaces) return { ...replacing(parts, callee, own), target };
  if (callee.kind === 'phone' || !chosen) return own;
  return toTarget && { ...own, media: toTarget.media, rewrites: toTarget.rewrites };
}

function byRoute(route: Route): Booking {
  const { chosenBy, key, origin } = route;
  return { chosenBy, route: key, numbers: origin.request?.numbers, terms: termsOfRoute(route) };
}

/**
 * The booking of a call that replaces another one. It keeps that call's rate, and may last only for the rest of its
 * time.
 */
function replacing(parts: BookingParts, endpoint: CalledEndpoint, own: Booking): Booking {
  const former = diallingOf(endpoint);
  const [ofFormer, ofOwn] = [former?.terms ?? NO_TERMS, own.terms ?? NO_TERMS];
  const terms: CallTerms = {
    row: ofFormer.row ?? ofOwn.row,
    fields: ofOwn.fields.length > 0 ? ofOwn.fields : ofFormer.fields,
    maxDurationMs: shortestLimit(ofOwn.maxDurationMs, timeLeftOf(parts, endpoint.record)),
  };
  if (!former) return { ...own, terms };
  return {
    chosenBy: former.chosenBy,
    route: former.route,
    ...own,
    numbers: own.numbers ?? former.numbers,
    terms,
  };
}

/** How long a call may still last, in ms; 0 for no limit. The record's times may be by the clock of another pod. */
function timeLeftOf({ config, runtime }: BookingParts, record: DialogRecord): number {
  const limitMs = maxDurationOf(record, config.calls.maxDurationMs);
  if (limitMs === 0 || record.answeredMs === 0) return limitMs;
  const answeredMs = record.answeredMs + runtime.clock.shiftFrom(record.clock);
  return Math.max(1, Math.round(answeredMs + limitMs - runtime.wallMs()));
}
