import { defined } from '../../common/defined.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record/record.ts';
import { publicPartOf } from '../../dialog/addresses/token.ts';
import type { PhoneReach } from '../../schema/reports/rehome-outcome.ts';
import type { Core } from '../calls/core.ts';
import { aorsOf } from '../cluster/flows/peer-names.ts';
import type { Binding } from '../routing/location/binding.ts';
import { isAt, isOtherFlowOf } from '../routing/location/flow-search.ts';
import type { RehomingServices } from '../calls/rehoming/services.ts';
import { isPhoneLeg } from '../routing/next-hop/phone-leg.ts';
import { flowTo } from '../transport/flow.ts';
import { expiresSecondsOf } from './binding-reports.ts';

export type PhoneReachParts = Pick<
  Core & RehomingServices,
  'bindingSearch' | 'outcomes' | 'routes' | 'runtime'
>;

/** What a drill has to know about the phone of a leg; undefined if the endpoint is a trunk. */
export async function phoneReach(
  { bindingSearch, outcomes, routes, runtime }: PhoneReachParts,
  { id, legs }: DialogRecord,
  index: LegIndex,
): Promise<PhoneReach | undefined> {
  const leg = legs[index];
  if (!isPhoneLeg(leg, routes)) return undefined;
  const found = await Promise.all(
    aorsOf(leg).map(
      (aor) =>
        new Promise<readonly Binding[]>((resolve) => {
          bindingSearch.find(aor, resolve);
        }),
    ),
  );
  const bindings = found.flat();
  const own = bindings.find((each) => isAt(each, flowTo(leg)));
  const flows = bindings.filter(
    (each) => own && each.pod !== '' && (each === own || isOtherFlowOf(own, each)),
  );
  const hasFailedOver = outcomes
    .ofCall(publicPartOf(id))
    .some((each) => each.leg === index && !each.isPlanned && each.result === 'followed');
  return defined({
    pod: leg.connectedTo,
    flows: flows.map(({ pod }) => pod),
    hasReconnected: hasFailedOver && leg.firstPeer !== undefined,
    expiresSeconds: own && expiresSecondsOf(own, runtime.wallMs()),
  });
}
