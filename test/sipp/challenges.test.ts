import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { AnswerRule, PhoneAnswer } from '../../workbench/phones/phone-line.ts';
import { until } from '../../workbench/until.ts';
import { H, type SipMessage } from '../../src/sip/index.ts';
import { isRight, parameter } from './digest-check.ts';
import { Fleet, hangUp, holdAndResume, type HeldCall } from './fleet.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 60_000;
const CALLS = 3;
const USER = 'trunk';
const PASSWORD = 'of the trunk';
const REALM = 'exchange, east';
const ACCOUNT = { user: USER, password: PASSWORD, realm: REALM };

let fleet: Fleet;

afterEach(async () => {
  await fleet.stop();
});

/** Starts a fleet whose pods have credentials for the callees. */
async function start(pods: number, rule?: AnswerRule): Promise<HeldCall[]> {
  fleet = await Fleet.start({
    pods,
    ...(rule && { callee: { rule } }),
    configure: (config) => {
      const directory = join(String(config['dataDir']), 'trunk');
      mkdirSync(directory);
      writeFileSync(join(directory, 'username'), `${USER}\n`);
      writeFileSync(join(directory, 'password'), PASSWORD);
      config['targets'] = (config['targets'] as object[]).map((target) => ({
        ...target,
        credentials: { directory },
      }));
      config['drain'] = { deletionWait: '0s' };
    },
  });
  return fleet.hold(CALLS, fleet.pod(0));
}

function challenge(nonce: string, more = ''): PhoneAnswer {
  const value = `Digest realm="${REALM}", nonce="${nonce}", algorithm=SHA-256, qop="auth"${more}`;
  return { status: 401, headers: [[H.WWWAuthenticate, value]] };
}

/** Requires credentials for a method, and declares the first nonce expired. */
function challenging(challenged: string): AnswerRule {
  return (request) => {
    if (request.method !== challenged || request.toTag === '') return undefined;
    const credentials = request.get(H.Authorization);
    if (credentials === undefined) return challenge('first');
    if (parameter(credentials, 'nonce') === 'first') return challenge('second', ', stale=true');
    return isRight(request, credentials, ACCOUNT) ? undefined : { status: 403 };
  };
}

/** Requires credentials for every request, new calls included. */
function challengesAll(request: SipMessage): PhoneAnswer | undefined {
  const credentials = request.get(H.Authorization);
  if (credentials === undefined) return challenge('only');
  return isRight(request, credentials, ACCOUNT) ? undefined : { status: 403 };
}

/** CSeq number and nonce of the requests with this method that a callee received. */
function received(call: HeldCall, method: string): { cseq: number; nonce: string | undefined }[] {
  return call.callee.ledger.entries
    .filter(
      (entry) => entry.way === 'received' && entry.status === 0 && entry.method === method && !entry.repeat,
    )
    .map(({ cseq, text }) => {
      const credentials = /^Authorization: (.*)$/m.exec(text)?.[1];
      return { cseq, nonce: credentials && parameter(credentials, 'nonce') };
    });
}

describe('callees that demand authentication', () => {
  test(
    'get the re-INVITE again with credentials and a new CSeq number, and an ACK with the same credentials',
    async () => {
      const calls = await start(3);
      fleet.callees.rule = challenging('INVITE');
      await fleet.pod(0).kill();
      await fleet.allRehomed(calls);
      for (const call of calls) {
        const asked = received(call, 'INVITE').slice(1);
        expect(asked.map(({ nonce }) => nonce)).toEqual([undefined, 'first', 'second']);
        const [first = 0] = asked.map(({ cseq }) => cseq);
        expect(asked.map(({ cseq }) => cseq - first)).toEqual([0, 1, 2]);
        expect(received(call, 'ACK').at(-1)).toEqual({ cseq: first + 2, nonce: 'second' });
        await hangUp(call, 'caller');
      }
    },
    TIMEOUT_MS,
  );

  test(
    'accept new calls, what their callers send later, and the re-INVITE after the death of the pod',
    async () => {
      const calls = await start(3, challengesAll);
      for (const call of calls) {
        expect(call.caller.ledger.entries.filter(({ status }) => status === 401)).toEqual([]);
        await holdAndResume(call, 'caller');
      }
      await fleet.pod(0).kill();
      await fleet.allRehomed(calls);
      for (const call of calls) {
        await holdAndResume(call, 'caller');
        await holdAndResume(call, 'callee');
        await hangUp(call, 'caller');
        expect([...call.caller.ledger.errors, ...call.callee.ledger.errors]).toEqual([]);
      }
    },
    TIMEOUT_MS,
  );

  test(
    'get the BYE of a pod without successor again with credentials',
    async () => {
      const calls = await start(1);
      fleet.callees.rule = challenging('BYE');
      const ended = fleet.pod(0).ended();
      fleet.pod(0).signal('SIGTERM');
      for (const call of calls)
        await until(() => call.callee.state === 'ended', WITHIN_MS, `the end of ${call.caller.name}`);
      expect(await ended).toBe(0);
      for (const call of calls)
        expect(received(call, 'BYE').map(({ nonce }) => nonce)).toEqual([undefined, 'first', 'second']);
    },
    TIMEOUT_MS,
  );
});
