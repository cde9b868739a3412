// Registers with USER and PASSWORD once at each ADDRESS, its arguments in this order, and prints the final statuses; 0 for no response.
import { createHash, randomUUID } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { on, once } from 'node:events';

const [user = '', password = '', ...addresses] = process.argv.slice(2);
const URI = 'sip:example.com';

function md5(...parts: string[]): string {
  return createHash('md5').update(parts.join(':')).digest('hex');
}

async function register(socket: Socket, callId: string, cseq: number, ...headers: string[]): Promise<string> {
  const { address, port } = socket.address();
  const branch = `z9hG4bK${randomUUID()}`;
  const request = [
    `REGISTER ${URI} SIP/2.0`,
    `Via: SIP/2.0/UDP ${address}:${port};rport;branch=${branch}`,
    'Max-Forwards: 70',
    `From: <sip:${user}@example.com>;tag=1`,
    `To: <sip:${user}@example.com>`,
    `Call-ID: ${callId}`,
    `CSeq: ${cseq} REGISTER`,
    `Contact: <sip:${user}@${address}>`,
    ...headers,
    'Content-Length: 0\r\n\r\n',
  ].join('\r\n');
  const send = (): void => {
    socket.send(request);
  };
  const repeating = setInterval(send, 500);
  try {
    send();
    for await (const [bytes] of on(socket, 'message', { signal: AbortSignal.timeout(32_000) })) {
      const response = String(bytes);
      if (response.includes(branch) && !response.startsWith('SIP/2.0 1')) return response;
    }
    return '';
  } finally {
    clearInterval(repeating);
  }
}

async function logIn(address: string): Promise<number> {
  const socket = createSocket('udp4').unref();
  socket.connect(5060, address);
  await once(socket, 'connect');
  const callId = randomUUID();
  const challenge = await register(socket, callId, 1);
  const [, nonce] = /nonce="(.*?)"/.exec(challenge) ?? [];
  if (nonce === undefined) return Number(challenge.split(' ')[1]);
  const response = md5(
    md5(user, 'rehome', password),
    nonce,
    '00000001',
    callId,
    'auth',
    md5('REGISTER', URI),
  );
  const credentials = `username="${user}", realm="rehome", nonce="${nonce}", uri="${URI}", response="${response}", qop=auth, nc=00000001, cnonce="${callId}"`;
  return Number((await register(socket, callId, 2, `Authorization: Digest ${credentials}`)).split(' ')[1]);
}

const statuses: number[] = [];
for (const address of addresses) statuses.push(await logIn(address).catch(() => 0));
process.stdout.write(JSON.stringify(statuses));
