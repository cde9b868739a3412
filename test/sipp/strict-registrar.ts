import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { PASSWORD } from './kamailio.ts';

const MODULES = [
  'tm',
  'sl',
  'rr',
  'pv',
  'xlog',
  'textops',
  'siputils',
  'usrloc',
  'registrar',
  'auth',
  'htable',
];

/**
 * The config of a Kamailio that is the edge of a carrier, in front of the phone at `network`. It has one binding, and answers 403 to every
 * request from another address, port or connection than that of the last REGISTER. Over TCP, it sends only over that connection.
 * Unless it `replaces` its binding, it refuses another Contact until the former one is removed.
 */
export function strictRegistrarConfig(at: SocketAddress, network: SocketAddress, replaces: boolean): string {
  return `#!KAMAILIO
debug=1
log_stderror=yes
children=1
tcp_children=1
auto_aliases=no
listen=udp:${hostPort(at)}
listen=tcp:${hostPort(at)}
${MODULES.map((name) => `loadmodule "${name}.so"`).join('\n')}
modparam("usrloc", "db_mode", 0)
modparam("registrar", "max_contacts", ${replaces ? 0 : 1})
modparam("htable", "htable", "account=>size=2")

request_route {
  $var(flow) = "sip:" + $si + ":" + $sp + ";transport=" + $pr;
  if (is_method("REGISTER")) {
    if (!pv_www_authenticate("$td", "${PASSWORD}", "0")) { www_challenge("$td", "0"); exit; }
    if (save("location", "${replaces ? '0x04' : '0x00'}") && is_present_hf("Contact") && $hdr(Expires) != "0") {
      $sht(account=>flow) = $var(flow);
      $sht(account=>transport) = $pr;
    }
    exit;
  }
  if ($si != "${network.address}" && $var(flow) != $sht(account=>flow)) {
    if (is_method("ACK")) exit;
    if (!is_method("OPTIONS")) xlog("L_WARN", "refused $rm from $si\\n");
    sl_send_reply("403", "Not Registered");
    exit;
  }
  if (is_method("OPTIONS") && !has_totag()) { sl_send_reply("200", "OK"); exit; }
  if (is_method("CANCEL")) { if (t_check_trans()) t_relay(); exit; }
  if (has_totag()) {
    if (!loose_route()) { if (is_method("ACK") && t_check_trans()) t_relay(); exit; }
  } else {
    record_route();
    if ($si != "${network.address}") $du = "sip:${hostPort(network)}";
    else if (!lookup("location", "sip:office@carrier.example")) { sl_send_reply("404", "Not Found"); exit; }
  }
  if ($si == "${network.address}" && $sht(account=>transport) == "tcp") $du = $sht(account=>flow);
  t_relay();
}
`;
}
