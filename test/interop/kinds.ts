/** A kind of endpoint: a row of the table in docs/start/interop.md. */
export interface Kind {
  readonly stack: 'diago' | 'jssip' | 'linphone' | 'pjsip' | 'sipjs' | 'sofia';
  readonly transport: 'tcp' | 'tls' | 'udp' | 'wss';
  /** How long it registers for, in seconds; 0 for not at all. By default, longer than a scene lasts. */
  readonly expires?: number;
  /** It is a target with a public address, instead of an account behind the NAT. A closed trunk takes no connections, and sends OPTIONS. */
  readonly trunk?: 'closed' | 'open';
  readonly onlyCalls?: true;
  /** It runs the handler that the manual has for SIP.js. */
  readonly hasHandler?: true;
}

export const KINDS: Readonly<Record<string, Kind>> = {
  'PJSIP, UDP': { stack: 'pjsip', transport: 'udp' },
  'PJSIP, TCP': { stack: 'pjsip', transport: 'tcp' },
  'PJSIP, TLS': { stack: 'pjsip', transport: 'tls' },
  'PJSIP, TCP, not registered': { stack: 'pjsip', transport: 'tcp', expires: 0, onlyCalls: true },
  'Sofia-SIP, UDP': { stack: 'sofia', transport: 'udp' },
  'Sofia-SIP, TCP': { stack: 'sofia', transport: 'tcp' },
  'diago, UDP': { stack: 'diago', transport: 'udp' },
  'diago, TCP, registered for 60 s': { stack: 'diago', transport: 'tcp', expires: 60 },
  'linphone, UDP': { stack: 'linphone', transport: 'udp' },
  'linphone, TCP': { stack: 'linphone', transport: 'tcp' },
  'linphone, TLS': { stack: 'linphone', transport: 'tls' },
  'JsSIP, WSS': { stack: 'jssip', transport: 'wss' },
  'SIP.js, WSS': { stack: 'sipjs', transport: 'wss', onlyCalls: true },
  'SIP.js, WSS, with the handler below': { stack: 'sipjs', transport: 'wss', hasHandler: true },
  'trunk, UDP': { stack: 'sofia', transport: 'udp', expires: 0, trunk: 'open' },
  'trunk, TCP': { stack: 'sofia', transport: 'tcp', expires: 0, trunk: 'open' },
  'trunk, TCP, accepts no connections': {
    stack: 'sofia',
    transport: 'tcp',
    expires: 0,
    trunk: 'closed',
    onlyCalls: true,
  },
};
