import { describe, expect, test } from '@jest/globals';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { buildResponse } from '../../../../../src/sip/index.ts';
import { copyOfRecord, proxyConfig, takenOver } from '../../fakes.ts';
import { CALLER, endpointsRequest } from '../../test-pod.ts';
import { TwoPhones } from '../../two-phones.ts';
import { TABLE, tableOf } from '../registrar/account-pod.ts';

const MOVED = { listener: 'six', transport: 'UDP', address: '2001:db8::3', port: 5062 };
const ACCOUNTS = { accounts: { file: 'accounts.csv' }, sources: ['2001:db8:1::/48'] };

/** A pod with a second listener for phones, for IPv6. */
function newPod(six = {}, tables = {}) {
  const phones = { transports: ['UDP', 'TCP'], sources: ['any'], trusted: false };
  const listeners = [
    { name: 'public', bind: '203.0.113.1', ...phones },
    { name: 'six', bind: '2001:db8::1', ...phones, ...six },
    { name: 'trunk', bind: '10.0.0.1' },
  ];
  return new TwoPhones(proxyConfig({ listeners }), undefined, undefined, {
    accountTables: (name) => tables[name],
  });
}

function sendFromNewAddress(pod, call, method, cseq = 2) {
  const text = endpointsRequest(call, 0, method, cseq)
    .replace('UDP 192.0.2.1;', `UDP [${MOVED.address}]:5062;`)
    .replace('sip:a@192.0.2.1', `sip:a@[${MOVED.address}]:5062`);
  pod.receive(text, MOVED);
}

/** The callee hangs up. Returns the listener and address of the BYE to the caller. */
function pathOfBye(pod, invite) {
  pod.calleeSends('BYE', 1, invite);
  const { flow } = pod.sent.findLast(({ text }) => text.startsWith('BYE '));
  return [flow.listener, flow.address];
}

function takeOver(record) {
  const next = newPod();
  next.mesh.epoch++;
  const copy = copyOfRecord(decodeRecord(encodeRecord(record)));
  next.events.dispatch(takenOver([copy], { epoch: next.mesh.epoch }));
  next.clock.advance(200);
  return next;
}

describe.each(['INVITE', 'UPDATE'])('an %s of a caller at another listener', (method) => {
  function move() {
    const pod = newPod();
    const { call, invite } = pod.talk();
    sendFromNewAddress(pod, call, method);
    pod.calleeAnswers(pod.atCallee(method), 200);
    if (method === 'INVITE') sendFromNewAddress(pod, call, 'ACK');
    return { pod, call, invite };
  }

  test('gets the Contact of that listener, and the BYE comes from there', () => {
    const { pod, invite } = move();
    expect(pod.sentTo(MOVED.address, 'SIP/2.0 200')[0].contact.uri).toContain('[2001:db8::1]');
    expect(pathOfBye(pod, invite)).toEqual(['six', MOVED.address]);
  });

  test('leaves the first listener in the CDR', () => {
    const { pod, invite } = move();
    pod.calleeSends('BYE', 1, invite);
    pod.receive(buildResponse(pod.sentTo(MOVED.address, 'BYE')[0], 200), MOVED);
    expect(pod.cdrs).toMatchObject([{ listener: 'public', cause: 'bye' }]);
  });

  test('makes the next owner re-home the caller there', () => {
    const next = takeOver(move().call.record);
    expect(next.sentTo(MOVED.address, 'INVITE')[0].contact.uri).toContain('[2001:db8::1]');
  });
});

test('a caller that moves while a re-home goes to its former address is re-homed at the new one', () => {
  const next = takeOver(newPod().talk().call.record);
  const [call] = next.pod.calls.values();
  sendFromNewAddress(next, call, 'INVITE');
  next.clock.advance(5_000);
  const contacts = next.sentTo(MOVED.address, 'INVITE').map(({ contact }) => contact.sipUri.host);
  expect(new Set(contacts)).toEqual(new Set([expect.stringContaining('2001:db8::1')]));
});

describe('a re-INVITE at another listener', () => {
  const withRelay = ({ record }) =>
    (record.media = { target: 'relays', relay: { address: '10.0.0.5', port: 2223 } });
  const withLogin = ({ record }) => (record.legs[0].login = 'office');
  const withTls = ({ record }) => (record.legs[0].transport = 'TLS');
  const plain = () => undefined;

  async function reinvite(six, prepare, table = TABLE) {
    const pod = newPod(six, { six: await tableOf(table) });
    const { call } = pod.talk();
    prepare(call);
    sendFromNewAddress(pod, call, 'INVITE');
    const { listener, peer } = call.record.legs[0];
    const refusals = pod.sentTo(MOVED.address, 'SIP/2.0 4').map(({ status }) => status);
    return [refusals, listener, peer.address];
  }

  test.each([
    ['is trusted more', { trusted: true }, plain],
    ['does not have its address in its sources', { sources: ['2001:db8:1::/48'] }, plain],
    ['is reached without the TLS of the call', {}, withTls],
    ['has other media for its relay', { endpoints: { media: 'SRTP' } }, withRelay],
    ['has another interface of its relay', { endpoints: { mediaInterface: 'inside' } }, withRelay],
    ['has no accounts', {}, withLogin],
    ['has other accounts', ACCOUNTS, withLogin, 'username,password\nother,secret\n'],
  ])('gets 403 and changes nothing if that listener %s', async (_case, six, prepare, table = TABLE) => {
    expect(await reinvite(six, prepare, table)).toEqual([[403], 'public', CALLER.address]);
  });

  test.each([
    ['has other media settings, but the call has no relay', { endpoints: { media: 'SRTP' } }, plain],
    ['has the account of the caller', ACCOUNTS, withLogin],
  ])('moves the leg if that listener %s', async (_case, six, prepare) => {
    expect(await reinvite(six, prepare)).toEqual([[], 'six', MOVED.address]);
  });
});

test('an INFO at another listener is passed on, and leaves the leg where it is', () => {
  const pod = newPod({ trusted: true });
  const { call, invite } = pod.talk();
  sendFromNewAddress(pod, call, 'INFO');
  pod.calleeAnswers(pod.atCallee('INFO'), 200);
  expect(pod.sentTo(MOVED.address, 'SIP/2.0 200')).toHaveLength(1);
  expect(pathOfBye(pod, invite)).toEqual(['public', CALLER.address]);
});
