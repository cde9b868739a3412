import { SIP_PORT } from '../../common/transport.ts';
import { sumOf } from '../../common/sum.ts';
import { HTTP_PORT } from '../../schema/resources/pod-ports.ts';
import type { Machine } from './machine.ts';
import { INSIDE_PORT, SECURE_PORT, type Balancer } from './setup.ts';

/** Where HAProxy tells the script for UDP which pods are ready. */
export const STATS_ADDRESS = '127.0.0.1:8404';
/** The certificate of the balancer, followed by its key. */
export const CERTIFICATE_FILE = '/etc/haproxy/sip.pem';
/** Browsers refuse port 5061. */
export const BROWSER_PORT = 8443;

const STATS_CONNECTIONS = 20;

const DEFAULTS = `defaults
  mode tcp
  timeout connect 1s
  retries 3
  option redispatch 1
  # These limit a TLS handshake, and a half-closed connection.
  timeout client 10s
  timeout server 10s
  timeout client-fin 10s
  # This takes their place in an established connection, because a call may be silent for hours.
  timeout tunnel 13h
  # Keep-alives hold a client's NAT open. With tcp-ut in the bind lines, they also find the clients that are gone.
  option clitcpka
  clitcpka-idle 30s
  clitcpka-intvl 5s
  # After a reload, the old process keeps its connections but runs no health checks. So keep-alives must find a lost node,
  # with tcp-ut in each server line. HAProxy 2.6 ignores tcp-ut in default-server.
  # Keep tcp-ut well above the 6 s that the health checks need, or a client that reconnects at once is led to the lost node.
  option srvtcpka
  srvtcpka-idle 2s
  srvtcpka-intvl 1s

`;

const HEALTH_CHECKS = `# A pod that answers 503 gets no new connections, and keeps those that it has.
# A pod that does not answer is down, and loses them. So is an isolated pod, which answers 410 if other pods are ready.
backend pods
  option httpchk
  http-check send meth GET uri-lf /readyz?readyPods=%[nbsrv(pods)]
  http-check expect ! status 410
  http-check expect error-status L7OKC status 200
  # A lost node fails to connect within 1 s. A busy pod connects at once, and gets this long to answer.
  timeout check 4s
  default-server check inter 1s fall 3 rise 1
`;

/** The connections that HAProxy leads to one listener. */
interface Entrance {
  readonly listener: string;
  readonly bind: string;
  readonly port: number;
  readonly connections: number;
}

/** The file `haproxy.cfg` of the balancer. */
export function haproxyFile(proxies: readonly Machine[], balancer: Balancer): string {
  const entrances = entrancesOf(balancer);
  return `# Leads the connections to ${balancer.outside} and ${balancer.inside} to the pods. Written by "rehome init".
global
  user haproxy
  group haproxy
  # The sum of the limits below, so that a full frontend cannot block the others.
  maxconn ${sumOf(entrances, ({ connections }) => connections) + STATS_CONNECTIONS}

${DEFAULTS}${HEALTH_CHECKS}${proxies.map(({ host, pod }) => `  server ${pod} ${host}:${HTTP_PORT}\n`).join('')}
${entrances.map((each) => sectionOf(each, proxies)).join('\n')}
# nat.sh reads the state of the pods here.
frontend stats
  mode http
  bind ${STATS_ADDRESS}
  maxconn ${STATS_CONNECTIONS}
  stats uri /
  stats show-legends
`;
}

function entrancesOf({ inside, outside, tlsName }: Balancer): Entrance[] {
  const secure = `${outside}:${SECURE_PORT},${outside}:${BROWSER_PORT} ssl crt ${CERTIFICATE_FILE}`;
  return [
    { listener: 'outside', bind: `${outside}:${SIP_PORT}`, port: SIP_PORT, connections: 2000 },
    ...(tlsName === undefined
      ? []
      : [{ listener: 'secure', bind: secure, port: SECURE_PORT, connections: 2000 }]),
    { listener: 'inside', bind: `${inside}:${INSIDE_PORT}`, port: INSIDE_PORT, connections: 200 },
  ];
}

function sectionOf({ bind, connections, listener, port }: Entrance, proxies: readonly Machine[]): string {
  return `listen ${listener}
  bind ${bind} tcp-ut 60s
  maxconn ${connections}
  balance leastconn
  default-server send-proxy-v2 on-marked-down shutdown-sessions
${proxies.map(({ host, pod }) => `  server ${pod} ${host}:${port} track pods/${pod} tcp-ut 10s\n`).join('')}`;
}
