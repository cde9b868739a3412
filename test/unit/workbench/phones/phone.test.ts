import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { H } from '../../../../src/sip/index.ts';
import { hostPort } from '../../../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../../../workbench/phones/phone-call.ts';
import { Phone } from '../../../../workbench/phones/phone.ts';
import { pause, until } from '../../../../workbench/until.ts';
import { useVirtualTime } from '../../../virtual-time.ts';
import { MemoryNetwork } from './memory-network.ts';

const QUICK = { t1Ms: 10, t2Ms: 40 };

describe.each(['UDP', 'TCP'] as const)('two phones over %s', (transport) => {
  let open: () => Promise<Phone>;
  let callers: Phone;
  let callees: Phone;

  useVirtualTime();

  beforeEach(async () => {
    const openSocket = new MemoryNetwork().sockets(transport);
    open = () =>
      Phone.open({ address: '127.0.0.1', transport, openSocket, timing: QUICK, keepMessages: true });
    [callers, callees] = [await open(), await open()];
  });

  afterEach(async () => {
    await callers.close();
    await callees.close();
  });

  async function talking(name = 'anna'): Promise<{ caller: PhoneCall; callee: PhoneCall }> {
    const caller = callers.place(callees.local, name);
    expect(await caller.established).toBe(200);
    const callee = callees.named(name);
    if (callee === undefined) throw new Error('nobody was called');
    await until(() => callee.state === 'answered', 1000, 'the callee to answer');
    return { caller, callee };
  }

  test('set up a call, hold and resume it from both sides, and end it', async () => {
    const { caller, callee } = await talking();
    expect((await caller.hold()).status).toBe(200);
    expect(callee.sdp.current()).toContain('a=recvonly');
    expect((await caller.resume()).status).toBe(200);
    expect((await callee.hold()).status).toBe(200);
    expect(caller.sdp.current()).toContain('a=recvonly');
    expect((await callee.bye()).status).toBe(200);
    expect([caller.state, callee.state]).toEqual(['ended', 'ended']);
    expect([...caller.ledger.errors, ...callee.ledger.errors]).toEqual([]);
  });

  test('hang up when the user part of the remote target has a semicolon (RFC 3261 §25.1)', async () => {
    const { caller, callee } = await talking();
    caller.contact = () => [H.Contact, `<sip:+1555;tgrp=north@${hostPort(callers.local)}>`];
    await caller.reinvite();
    expect(callee.farContact).toBe(hostPort(callers.local));
    expect((await callee.bye()).status).toBe(200);
  });

  test('keep the session description unchanged while nothing changes', async () => {
    const { caller } = await talking();
    const before = caller.sdp.current();
    await caller.reinvite();
    expect(caller.sdp.current()).toBe(before);
  });

  test('update their targets with a re-INVITE, which the ledger shows', async () => {
    const { caller, callee } = await talking();
    const other = await open();
    const contact = `<sip:moved@${hostPort(other.local)}>`;
    caller.contact = () => [H.Contact, contact];
    await caller.reinvite();
    expect(callee.dialog.remoteTarget).toBe(contact.slice(1, -1));
    expect(callee.farContact).toBe(hostPort(other.local));
    expect(callee.ledger.reinvites(hostPort(other.local))).toHaveLength(1);
    await other.close();
  });

  test('keep their targets when a re-INVITE is rejected', async () => {
    const { caller, callee } = await talking();
    const before = callee.dialog.remoteTarget;
    callee.rule = () => ({ status: 488 });
    caller.contact = () => [H.Contact, '<sip:moved@192.0.2.1>'];
    expect((await caller.reinvite()).status).toBe(488);
    expect(callee.dialog.remoteTarget).toBe(before);
  });

  test('both succeed in the end when their re-INVITEs cross and get 491', async () => {
    const { caller, callee } = await talking();
    const outcomes = await Promise.all([caller.reinvite(), callee.reinvite()]);
    expect(outcomes.map(({ status }) => status)).toEqual([200, 200]);
    expect(caller.ledger.entries.some(({ status }) => status === 491)).toBe(true);
  }, 15_000);

  test('accept a re-INVITE after one that they never answered', async () => {
    const { caller, callee } = await talking();
    let asked = 0;
    callee.rule = () => (asked++ === 0 ? 'silence' : undefined);
    expect((await caller.reinvite()).status).toBe(408);
    expect((await caller.reinvite()).status).toBe(200);
  }, 10_000);

  test('retransmit a 2xx whose ACK got lost', async () => {
    const { caller, callee } = await talking();
    let lost = 2;
    callers.loss = (message, way) => way === 'sent' && message.method === 'ACK' && lost-- > 0;
    await caller.reinvite();
    await until(() => callee.ledger.repeats('sent') >= 2, 1000, 'the 2xx to be repeated');
    await pause(20 * QUICK.t1Ms);
    expect(callee.ledger.errors).toEqual([]);
    expect(caller.state).toBe('answered');
  });

  test('end the call when no ACK arrives', async () => {
    const { caller, callee } = await talking();
    callers.loss = (message, way) => way === 'sent' && message.method === 'ACK';
    await caller.reinvite();
    await until(() => caller.state === 'ended', 5000, 'the BYE');
    expect(callee.ledger.errors).toEqual(['no ACK of CSeq 2']);
  }, 10_000);

  test('report 408 and the request when nobody responds', async () => {
    const { caller } = await talking();
    callees.loss = () => true;
    expect((await caller.request('INFO')).status).toBe(408);
    expect(caller.ledger.errors[0]).toMatch(/^no response to INFO at 127\.0\.0\.1:/);
  }, 10_000);

  test('do not take a response that comes after the 408 for a stray', async () => {
    const { caller } = await talking();
    let late = '';
    callers.loss = (message, way) => {
      if (way === 'received') late = message.text;
      return way === 'received';
    };
    expect((await caller.request('INFO')).status).toBe(408);
    callers.loss = undefined;
    callers.receive(late, callees.local);
    expect(caller.ledger.entries.at(-1)).toMatchObject({ way: 'received', status: 200 });
    expect(callers.strays).toEqual([]);
  });

  test.each([false, true])('support reliable provisional responses (with a late offer: %s)', async (late) => {
    callees.rule = (request) =>
      request.method === 'INVITE'
        ? {
            status: 200,
            provisional: [
              { status: 183, reliable: true, sdp: true },
              { status: 180, reliable: true },
            ],
          }
        : undefined;
    const caller = callers.place(callees.local, 'anna', { late });
    expect(await caller.established).toBe(200);
    expect(caller.ledger.requests('sent', 'PRACK')).toHaveLength(2);
    expect(callees.named('anna')?.ledger.errors).toEqual([]);
  });

  test('cancel a ringing call', async () => {
    callees.rule = () => ({ status: 200, provisional: [{ status: 180 }], delayMs: 5000 });
    const caller = callers.place(callees.local, 'anna');
    expect(caller.cancel()).toBe(true);
    expect(await caller.established).toBe(487);
    expect(callees.named('anna')?.state).toBe('failed');
  });

  test('reject a request with 500 when its CSeq number is not higher than the last', async () => {
    const { caller, callee } = await talking();
    expect((await caller.request('INFO', { cseq: 1 })).status).toBe(500);
    expect(callee.ledger.errors).toEqual(['CSeq 1 INFO after 1']);
  });

  test('accept such a request if they do not check the numbers', async () => {
    const { caller, callee } = await talking();
    callee.checksCSeq = false;
    expect((await caller.request('INFO', { cseq: 1 })).status).toBe(200);
    expect(callee.remoteCSeq).toBe(1);
  });

  test('reject a request outside any call with 481', async () => {
    const { caller } = await talking();
    caller.dialog.remoteTag = 'unknown';
    expect((await caller.request('INFO')).status).toBe(481);
    expect(callees.strays).toHaveLength(1);
  });

  test('follow the Record-Route of a strict router', async () => {
    const { caller } = await talking();
    caller.dialog.routeSet = [`<sip:${hostPort(callees.local)}>`];
    const request = caller.compose('INFO', {});
    expect(request?.text).toMatch(new RegExp(`^INFO sip:${hostPort(callees.local)} SIP/2.0\r\n`));
    expect(request?.text).toContain(`Route: <${caller.dialog.remoteTarget}>\r\n`);
  });

  test('keep sending requests in every call until they are stopped', async () => {
    const calls = await Promise.all(['anna', 'bert'].map((name) => talking(name)));
    const stop = callers.keepSending('INFO', 40);
    await until(
      () => calls.every(({ callee }) => callee.ledger.requests('received', 'INFO').length >= 3),
      5000,
      'three rounds',
    );
    stop();
    await pause(100);
    const sent = calls.map(({ caller }) => caller.ledger.requests('sent', 'INFO').length);
    await pause(100);
    expect(calls.map(({ caller }) => caller.ledger.requests('sent', 'INFO').length)).toEqual(sent);
  });
});

describe('a response that gets lost over UDP', () => {
  useVirtualTime();

  test('is repeated for the retransmitted request, which does not count as a new one', async () => {
    const openSocket = new MemoryNetwork().sockets('UDP');
    const callers = await Phone.open({ address: '127.0.0.1', openSocket, timing: QUICK });
    const callees = await Phone.open({ address: '127.0.0.1', openSocket, timing: QUICK });
    const caller = callers.place(callees.local, 'anna');
    await caller.established;
    let lost = 1;
    callees.loss = (message, way) => way === 'sent' && message.cseqMethod === 'INFO' && lost-- > 0;
    expect((await caller.request('INFO')).status).toBe(200);
    const ledger = callees.named('anna')?.ledger;
    expect(ledger?.requests('received', 'INFO')).toHaveLength(1);
    expect(ledger?.repeats('received')).toBe(1);
    await callers.close();
    await callees.close();
  });
});
