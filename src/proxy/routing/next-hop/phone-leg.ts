import { isWebSocket } from '../../../common/transport.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import type { RouteTable } from '../routes/routes.ts';

/**
 * Whether the endpoint of a leg is a device that registers, rather than a trunk. It is reached along its own flows, and mends a lost flow by
 * registering again. Over UDP, only a registered phone is `connectedTo` a pod.
 */
export function isPhoneLeg(leg: Leg, routes: Pick<RouteTable, 'takesRegister'>): boolean {
  const { account, connectedTo, isDirect, listener, login, target, transport } = leg;
  if (account !== '' || (login !== '' && connectedTo !== '')) return true;
  if (target !== '' || connectedTo === '') return false;
  return isWebSocket(transport) || (isDirect && routes.takesRegister(listener));
}
