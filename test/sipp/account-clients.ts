import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { Kamailio, PASSWORD } from './kamailio.ts';

export const REALM = 'sip.example';

/** Kamailio as a PBX with one phone: it registers as `office` at the first pod, and calls through the pod that the phone names. */
export function startPbx(
  at: SocketAddress,
  phone: SocketAddress,
  pods: readonly SocketAddress[],
  directory: string,
): Kamailio {
  const strings =
    'l_uuid l_username l_domain r_username r_domain realm auth_username auth_password auth_ha1 auth_proxy'.split(
      ' ',
    );
  const columns = [
    'id(int,auto)',
    ...strings.map((name) => `${name}(string,null)`),
    'expires(int) flags(int) reg_delay(int)',
    'contact_addr(string,null) socket(string,null)',
  ];
  const proxy = `sip:${hostPort(pods[0])}`.replaceAll(':', '\\:');
  writeFileSync(
    join(directory, 'uacreg'),
    `${columns.join(' ')}\n1:office:office:${REALM}:office:${REALM}:${REALM}:office:${PASSWORD}::${proxy}:600:0:0::\n`,
  );
  writeFileSync(join(directory, 'version'), 'table_name(string) table_version(int)\nuacreg:5\n');
  const modules = ['tm', 'tmx', 'sl', 'rr', 'pv', 'textops', 'siputils', 'db_text', 'uac'];
  return new Kamailio(
    at,
    `#!KAMAILIO
log_stderror=yes
children=1
disable_tcp=yes
auto_aliases=no
listen=udp:${hostPort(at)}
${[...modules, 'dialog'].map((name) => `loadmodule "${name}.so"`).join('\n')}
modparam("dialog", "track_cseq_updates", 1)
modparam("uac", "reg_db_url", "text://${directory}")
modparam("uac", "reg_contact_addr", "${hostPort(at)}")
modparam("uac", "reg_timer_interval", 1)
modparam("uac", "credential", "office:${REALM}:${PASSWORD}")
request_route {
  if (has_totag()) {
    if (loose_route() || t_check_trans()) t_relay();
    exit;
  }
  if (!is_method("INVITE")) { sl_send_reply("200", "OK"); exit; }
  record_route();
  if ($si == "${phone.address}") {
    dlg_manage();
    route(POD);
    t_on_failure("LOGIN");
  } else {
    $du = "sip:${hostPort(phone)}";
  }
  t_relay();
}
route[POD] {
  $du = "sip:${hostPort(pods[0])}";
  if ($rU =~ "after") $du = "sip:${hostPort(pods[1])}";
}
failure_route[LOGIN] {
  route(POD);
  if (t_check_status("407") && uac_auth()) t_relay();
}
`,
  );
}

function sippRequest(
  line: string,
  cseq: number,
  to: string,
  { extra = [], branch = '[branch]' } = {},
): string {
  const [method] = line.split(' ');
  const lines = [
    `${line} SIP/2.0`,
    `Via: SIP/2.0/UDP [local_ip]:[local_port];branch=${branch}`,
    'Max-Forwards: 70',
    `From: <sip:sipp@${REALM}>;tag=[pid]`,
    `To: ${to}`,
    'Call-ID: [call_id]',
    `CSeq: ${cseq} ${method}`,
    'Contact: <sip:sipp@[local_ip]:[local_port]>',
    ...extra,
    'Content-Length: 0',
  ];
  return `<send${method === 'ACK' ? '' : ' retrans="500"'}><![CDATA[\n${lines.join('\n')}\n\n]]></send>`;
}

const CREDENTIALS = `[authentication username=sipp password=${PASSWORD}]`;
const CALLED = `<sip:[service]@${REALM}>`;

const SCENARIOS = {
  register: [
    sippRequest(`REGISTER sip:${REALM}`, 1, `<sip:sipp@${REALM}>`),
    '<recv response="401" auth="true"/>',
    sippRequest(`REGISTER sip:${REALM}`, 2, `<sip:sipp@${REALM}>`, { extra: [CREDENTIALS] }),
    '<recv response="200"/>',
  ],
  call: [
    sippRequest(`INVITE sip:[service]@${REALM}`, 1, CALLED),
    '<recv response="407" auth="true"/>',
    sippRequest(`ACK sip:[service]@${REALM}`, 1, `${CALLED}[peer_tag_param]`, { branch: '[branch-2]' }),
    sippRequest(`INVITE sip:[service]@${REALM}`, 2, CALLED, { extra: [CREDENTIALS] }),
    '<recv response="100" optional="true"/><recv response="180" optional="true"/><recv response="200" rrs="true"/>',
    sippRequest('ACK [next_url]', 2, `${CALLED}[peer_tag_param]`),
    sippRequest('BYE [next_url]', 3, `${CALLED}[peer_tag_param]`),
    '<recv response="200"/>',
  ],
};

/** SIPp logs in with its own digest code. Resolves to its exit code. */
export async function sippLogsIn(
  what: keyof typeof SCENARIOS,
  at: SocketAddress,
  pod: SocketAddress,
  directory: string,
): Promise<number> {
  const file = join(directory, `${what}.xml`);
  writeFileSync(
    file,
    `<?xml version="1.0"?>\n<scenario name="${what}">\n${SCENARIOS[what].join('\n')}\n</scenario>\n`,
  );
  const options = [
    '-sf',
    file,
    '-i',
    at.address,
    '-p',
    String(at.port),
    '-m',
    '1',
    '-s',
    'from-sipp',
    '-timeout',
    '30s',
    '-timeout_error',
    '-nostdin',
  ];
  const [code] = await once(
    spawn('sipp', [hostPort(pod), ...options], { cwd: directory, stdio: 'ignore' }),
    'exit',
  );
  return code;
}
