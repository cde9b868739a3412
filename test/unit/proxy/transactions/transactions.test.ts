import { beforeEach, describe, expect, it } from '@jest/globals';
import type { ClientRequest } from '../../../../src/proxy/transactions/handles.ts';
import { Transactions } from '../../../../src/proxy/transactions/transactions.ts';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { inOrder } from '../../../../src/proxy/transport/path.ts';
import { parseMessage, SipMessage } from '../../../../src/sip/index.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const FLOW: Flow = { listener: 'public', transport: 'UDP', address: '127.0.0.1', port: 5060 };
const BRANCH = 'z9hG4bK1';

let clock = new ManualClock();
let sent: string[] = [];
let failSend: (() => void) | undefined;
/** Where requests have failed. */
let failures: string[] = [];
let addresses: string[] = [];

/** Where requests have gone, without repeats. */
const receivers = (): string[] => [...new Set(addresses)];

function newTransactions(): Transactions {
  const send = (flow: Flow, text: string, failed?: () => void): void => {
    addresses.push(flow.address);
    sent.push(text);
    failSend = failed;
  };
  const timers = { t1: 500, t2: 4000, t4: 5000 };
  const noteFailure = ({ address }: Flow): void => {
    failures.push(address);
  };
  const confirmed = { has: () => true, noteAck: () => undefined, noteAnswer: () => undefined };
  const largeRequests = { transmitterOf: () => undefined };
  return new Transactions(fakeRuntime(clock), {
    confirmed,
    isStalled: () => false,
    largeRequests,
    noteFailure,
    pod: 'a',
    send,
    timers,
    withoutPod: (flow) => ({ ...flow, via: undefined }),
  });
}

function text(start: string, method: string): string {
  return (
    `${start}\r\nVia: SIP/2.0/UDP 127.0.0.1;branch=${BRANCH}\r\nFrom: <sip:a@b>;tag=1\r\n` +
    `To: <sip:c@d>;tag=2\r\nCall-ID: x\r\nCSeq: 1 ${method}\r\nContent-Length: 0\r\n\r\n`
  );
}

function parsed(start: string, method: string): SipMessage {
  const message = parseMessage(text(start, method));
  if (!(message instanceof SipMessage)) throw new Error('no message');
  return message;
}

/** Sends one request; what its user hears is written down. */
function sendOne(transactions: Transactions, method: string, mayRetransmit = (): boolean => true): string[] {
  const heard: string[] = [];
  transactions.openClient(
    { text: text(`${method} sip:c@d SIP/2.0`, method), method, branch: BRANCH, flow: FLOW, mayRetransmit },
    {
      response: ({ status }) => heard.push(String(status)),
      failed: (cause) => heard.push(cause),
    },
  );
  return heard;
}

beforeEach(() => {
  clock = new ManualClock();
  sent = [];
  failSend = undefined;
  failures = [];
  addresses = [];
});

describe('a request that was sent', () => {
  it.each(['INVITE', 'OPTIONS'])('is repeated until its timeout: %s', (method) => {
    const transactions = newTransactions();
    const heard = sendOne(transactions, method);
    clock.advance(33_000);
    expect(sent.length).toBeGreaterThan(5);
    expect(heard).toEqual(['timeout']);
    expect(transactions.count).toBe(0);
  });

  it.each(['INVITE', 'OPTIONS'])('is not repeated without the lease, but still answered: %s', (method) => {
    const transactions = newTransactions();
    let leased = false;
    const heard = sendOne(transactions, method, () => leased);
    clock.advance(3000);
    expect(sent).toHaveLength(1);
    leased = true;
    clock.advance(600);
    expect(sent).toHaveLength(2);
    expect(transactions.receiveResponse(parsed('SIP/2.0 200 OK', method))).toBe(true);
    expect(heard).toEqual(['200']);
  });

  it('ends with a timeout when the lease never comes back', () => {
    const transactions = newTransactions();
    const heard = sendOne(transactions, 'INVITE', () => false);
    clock.advance(33_000);
    expect(sent).toHaveLength(1);
    expect(heard).toEqual(['timeout']);
    expect(transactions.count).toBe(0);
  });

  it('has one end only, even if the ACK of the response cannot be sent', () => {
    const transactions = newTransactions();
    const heard = sendOne(transactions, 'INVITE');
    transactions.receiveResponse(parsed('SIP/2.0 486 Busy Here', 'INVITE'));
    expect(sent.at(-1)).toMatch(/^ACK /);
    failSend?.();
    expect(heard).toEqual(['486']);
  });

  it('that the transport rejects is reported once', () => {
    const transactions = newTransactions();
    const heard = sendOne(transactions, 'OPTIONS');
    failSend?.();
    failSend?.();
    clock.advance(40_000);
    expect(heard).toEqual(['transport']);
    expect(transactions.count).toBe(0);
  });
});

describe('a request whose connection is refused', () => {
  const overTcp = (body = ''): string =>
    text('BYE sip:c@d SIP/2.0', 'BYE').replace('SIP/2.0/UDP', 'SIP/2.0/TCP') + body;

  function send(message: string, ...others: Flow[]): string[] {
    const heard: string[] = [];
    newTransactions().openClient(
      {
        text: message,
        method: 'BYE',
        branch: BRANCH,
        flow: inOrder({ ...FLOW, transport: 'TCP' }, ...others),
      },
      { response: () => undefined, failed: (cause) => heard.push(cause) },
    );
    failSend?.();
    return heard;
  }

  it('is sent and repeated over UDP, with UDP in its Via', () => {
    const heard = send(overTcp(), FLOW);
    clock.advance(600);
    expect(sent).toEqual([overTcp(), text('BYE sip:c@d SIP/2.0', 'BYE'), text('BYE sip:c@d SIP/2.0', 'BYE')]);
    expect(heard).toEqual([]);
    failSend?.();
    expect(heard).toEqual(['transport']);
  });

  it('goes on to the next server of the domain', () => {
    const other: Flow = { ...FLOW, transport: 'TCP', address: '192.0.2.2', port: 5071 };
    expect(send(overTcp(), other)).toEqual([]);
    expect(sent).toEqual([overTcp(), overTcp()]);
    expect([receivers(), failures]).toEqual([[FLOW.address, '192.0.2.2'], []]);
  });

  it('goes over UDP even if it is large', () => {
    expect(send(overTcp('x'.repeat(1300)), FLOW)).toEqual([]);
    expect(sent.at(-1)).toContain('SIP/2.0/UDP');
  });

  it('fails if it was for an open connection', () => {
    expect(send(overTcp())).toEqual(['transport']);
  });
});

describe('a request to a server that stays silent', () => {
  const OTHERS = [
    { address: '192.0.2.2', port: 5071 },
    { address: '192.0.2.3', port: 5071 },
  ];

  function send(
    method: string,
    more: Partial<ClientRequest> = {},
  ): { transactions: Transactions; heard: string[] } {
    const heard: string[] = [];
    const transactions = newTransactions();
    const flow = inOrder(FLOW, ...OTHERS.map((server) => ({ ...FLOW, ...server })));
    transactions.openClient(
      { text: text(`${method} sip:c@d SIP/2.0`, method), method, branch: BRANCH, flow, ...more },
      { response: ({ status }) => heard.push(String(status)), failed: (cause) => heard.push(cause) },
    );
    return { transactions, heard };
  }

  it.each(['INVITE', 'BYE'])(
    'goes on to the next one every 4 s, and waits for all until its timeout: %s',
    (method) => {
      const { heard, transactions } = send(method);
      clock.advance(3_900);
      expect(receivers()).toEqual([FLOW.address]);
      clock.advance(150);
      expect(receivers()).toEqual([FLOW.address, '192.0.2.2']);
      clock.advance(4_050);
      expect(receivers()).toEqual([FLOW.address, '192.0.2.2', '192.0.2.3']);
      clock.advance(23_800);
      expect(heard).toEqual([]);
      clock.advance(500);
      expect(heard).toEqual(['timeout']);
      expect(transactions.count).toBe(0);
    },
  );

  it.each(['INVITE', 'BYE'])('stays there if it got a provisional response: %s', (method) => {
    const { transactions } = send(method);
    transactions.receiveResponse(parsed('SIP/2.0 100 Trying', method));
    clock.advance(31_000);
    expect(receivers()).toEqual([FLOW.address]);
  });

  it('waits for the lease', () => {
    let leased = false;
    send('BYE', { mayRetransmit: () => leased });
    clock.advance(5_000);
    expect(sent).toHaveLength(1);
    leased = true;
    clock.advance(3_100);
    expect(receivers()).toEqual([FLOW.address, '192.0.2.2']);
  });

  it('fails after 4 s if its sender has another address to try', () => {
    const { heard } = send('MESSAGE', { flow: FLOW, hasNext: true });
    clock.advance(4_050);
    expect(heard).toEqual(['transport']);
  });
});

describe('a request that was received', () => {
  it('gets the same response again when it is repeated, and one final response only', () => {
    const transactions = newTransactions();
    const request = parsed('OPTIONS sip:c@d SIP/2.0', 'OPTIONS');
    expect(transactions.find(request)).toBeUndefined();
    const server = transactions.openServer(request, FLOW);
    if (!server) throw new Error('no transaction');
    transactions.respond(server, 200, 'first');
    transactions.respond(server, 500, 'second');
    const finished = transactions.find(request);
    if (!finished) throw new Error('no transaction');
    transactions.receiveAgain(finished, request);
    expect(sent).toEqual(['first', 'first']);
    clock.advance(40_000);
    expect(transactions.count).toBe(0);
  });

  it('absorbs its INVITE until timer L, although the call has ended before', () => {
    const transactions = newTransactions();
    const request = parsed('INVITE sip:c@d SIP/2.0', 'INVITE');
    const account = { bytes: 0 };
    const server = transactions.openServer(request, FLOW, account);
    transactions.respond(server, 200, 'answer');
    clock.advance(20_000);
    transactions.release(server);
    clock.advance(11_900);
    transactions.receiveAgain(transactions.find(request), request);
    expect(sent).toEqual(['answer']);
    expect(transactions.find(parsed('ACK sip:c@d SIP/2.0', 'ACK'))).toBeUndefined();
    expect(account.bytes).toBeLessThan(300);
    clock.advance(400);
    expect([transactions.count, transactions.bytes, account.bytes]).toEqual([0, 0, 0]);
  });

  it.each(['INVITE', 'OPTIONS'])('is forgotten with its final response, except for repeats: %s', (method) => {
    const transactions = newTransactions();
    const request = parsed(`${method} sip:c@d SIP/2.0`, method);
    const server = transactions.openServer(request, FLOW);
    if (!server) throw new Error('no transaction');
    server.cancel = () => undefined;
    expect(transactions.find(request)).toBe(server);
    transactions.respond(server, 486, 'busy');
    const tx = expect.objectContaining({ response: 'busy' });
    expect(transactions.find(request)).toEqual({ tx, key: server.key, flow: FLOW });
  });

  it('counts towards the memory in use until it is forgotten', () => {
    const transactions = newTransactions();
    const request = parsed('INVITE sip:c@d SIP/2.0', 'INVITE');
    const server = transactions.openServer(request, FLOW);
    if (!server) throw new Error('no transaction');
    expect(transactions.bytes).toBe(8000 + request.text.length);
    transactions.respond(server, 486, 'busy');
    expect(transactions.bytes).toBeLessThan(1500);
    sendOne(transactions, 'OPTIONS');
    clock.advance(40_000);
    expect([transactions.count, transactions.bytes]).toEqual([0, 0]);
  });

  it('is kept with a 2xx to an INVITE, to which more may follow', () => {
    const transactions = newTransactions();
    const server = transactions.openServer(parsed('INVITE sip:c@d SIP/2.0', 'INVITE'), FLOW);
    if (!server) throw new Error('no transaction');
    transactions.respond(server, 200, 'first');
    transactions.respond(server, 200, 'second');
    expect(sent).toEqual(['first', 'second']);
  });

  it('is found by its CANCEL', () => {
    const transactions = newTransactions();
    const server = transactions.openServer(parsed('INVITE sip:c@d SIP/2.0', 'INVITE'), FLOW);
    expect(transactions.findCancelled(parsed('CANCEL sip:c@d SIP/2.0', 'CANCEL'))).toBe(server);
  });
});

describe('a request over the connection of a pod that dies', () => {
  function send(method: string, ...others: Flow[]): { transactions: Transactions; heard: string[] } {
    const transactions = newTransactions();
    const heard: string[] = [];
    const flow = inOrder({ ...FLOW, transport: 'TCP', via: 'b' }, ...others);
    transactions.openClient(
      { text: text(`${method} sip:c@d SIP/2.0`, method), method, branch: BRANCH, flow },
      { response: ({ status }) => heard.push(String(status)), failed: (cause) => heard.push(cause) },
    );
    return { transactions, heard };
  }

  it('goes another way if there is one, and fails if not', () => {
    const other = send('INVITE', FLOW);
    other.transactions.podDied('b');
    expect([sent.length, other.heard]).toEqual([2, []]);
    const { heard, transactions } = send('INVITE');
    transactions.podDied('c');
    expect(heard).toEqual([]);
    transactions.podDied('b');
    expect(heard).toEqual(['transport']);
  });

  it.each([
    [100, ['100', 'timeout']],
    [200, ['200']],
  ])('ends unless it was answered: %i', (status, expected) => {
    const { heard, transactions } = send('INVITE');
    const line = `SIP/2.0 ${String(status)} OK`;
    const contact = '\r\nContact: <sip:c@d>\r\nContent-Length';
    const response = parseMessage(text(line, 'INVITE').replace('\r\nContent-Length', contact));
    if (response instanceof SipMessage) transactions.receiveResponse(response);
    transactions.podDied('b');
    expect(heard).toEqual(expected);
  });
});
