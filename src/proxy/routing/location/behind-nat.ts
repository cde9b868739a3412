import { plainAddress } from '../../../common/ip-address.ts';
import { SIP_PORT } from '../../../common/transport.ts';
import type { Reach } from '../../../schema/config/proxy-config.ts';
import { parseUri, uriParam, type SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import { isFirstHop } from './outbound.ts';

/**
 * Whether a REGISTER over UDP shows a NAT: the listener says so, the phone asks for its flow (RFC 5626 §4.3), or its Via or Contact is not
 * where it has sent from. `NatKeepAlive` finds the NATs that a phone hides.
 */
export function isBehindNat(register: SipMessage, contact: string, flow: Flow, reach: Reach): boolean {
  if (flow.transport !== 'UDP' || !isFirstHop(register)) return false;
  if (reach === 'Source' || uriParam(contact, 'ob') !== undefined) return true;
  return !isSourceOf(flow, register.via) || !isSourceOf(flow, parseUri(contact));
}

function isSourceOf(flow: Flow, named: { host: string; port: number | undefined } | undefined): boolean {
  const { host = '', port = SIP_PORT } = named ?? {};
  return port === flow.port && plainAddress(host) === plainAddress(flow.address);
}
