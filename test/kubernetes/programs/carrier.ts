// A carrier that answers every call, and the callers who call it through the cluster.
//
// POST /habits gives the carrier an allow list, makes it trust only the registered address, or makes it drop each call that another pod takes over. POST /calls places calls.
// POST /hang-up has the carrier end its calls. Each response has the number of calls that are up at both ends, and of those
// that have ended at the caller.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { H, type SipMessage } from '../../../src/sip/index.ts';
import { usualAnswer } from '../../../workbench/phones/phone-answer.ts';
import { openUdp } from '../../../workbench/phones/phone-socket.ts';
import { Phone } from '../../../workbench/phones/phone.ts';

/** The body of POST /habits. */
export interface Habits {
  /** The only addresses from which it takes a datagram; all by default. */
  admits?: string[];
  /** Whether it takes other requests than REGISTER only from the address that has registered last, and answers 403 otherwise. */
  needsRegistration?: boolean;
  /** Whether it answers each re-INVITE with 481. */
  dropsMovedCalls?: boolean;
}

const address = process.env['POD_IP'] ?? '';
let habits: Habits = {};
/** The sender of the message that is being handled, and that of the last REGISTER with a Contact. */
const senders = { present: '', registered: '' };
const FORBIDDEN = { status: 403, parts: { toTag: 'carrier' } };

const isStranger = () => habits.needsRegistration === true && senders.present !== senders.registered;

function register(request: SipMessage) {
  const [contact] = request.list(H.Contact);
  if (contact !== undefined) senders.registered = senders.present;
  return { status: 200, parts: { toTag: 'carrier', headers: contact ? [[H.Contact, contact]] : [] } };
}

const carrier = await Phone.open({
  address,
  port: 5060,
  openSocket: (at, user) =>
    openUdp(at, {
      ...user,
      receive: (text, from) => {
        senders.present = from.address;
        if (habits.admits?.includes(from.address) !== false) user.receive(text, from);
      },
    }),
  outsideRule: (request) => {
    if (request.method === 'REGISTER') return register(request);
    return isStranger() ? FORBIDDEN : undefined;
  },
  rule: (request, call) => {
    if (isStranger()) return { status: 403 };
    return habits.dropsMovedCalls === true && request.method === 'INVITE' && request.toTag !== ''
      ? { status: 481 }
      : usualAnswer(request, call);
  },
});
const callers = await Phone.open({ address });
let placed = 0;

/** One call to each of these pods, in turn. */
async function place({ count, pods }: { count: number; pods: { address: string; port: number }[] }) {
  for (let index = 0; index < count; index++)
    await callers.place(pods[index % pods.length], `call-${++placed}`).established;
}

createServer(async (request, response) => {
  if (request.url === '/habits') habits = await json(request);
  if (request.url === '/calls') await place(await json(request));
  if (request.url === '/hang-up')
    await Promise.all(carrier.calls.filter(({ state }) => state === 'answered').map((call) => call.bye()));
  const byes = callers.calls.filter(({ state }) => state === 'ended');
  const up = callers.calls.filter(
    ({ name, state }) => state === 'answered' && carrier.named(name)?.state === 'answered',
  );
  response.end(JSON.stringify({ up: up.length, ended: byes.length }));
}).listen(8080);
process.on('SIGTERM', () => process.exit(0));
