import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { HeaderLine } from '../../../src/sip/index.ts';
import { AgentCaller } from '../../../workbench/agents/agent-caller.ts';
import { ExampleAgent } from '../../../workbench/agents/example-agent.ts';
import { at } from '../../../workbench/free-network.ts';
import type { PhoneCall } from '../../../workbench/phones/phone-call.ts';
import { Phone } from '../../../workbench/phones/phone.ts';
import { pause, until } from '../../../workbench/until.ts';
import { testNetwork } from '../../sipp/network.ts';

const WITHIN_MS = 30_000;
const STEP_SECONDS = 0.05;
const STATE = 'X-Rehome-State';

/** Stands for Rehome. */
let pod: Phone;
let folder: string;
let first: ExampleAgent;
let second: ExampleAgent;
/** The values of the INFOs that the pod has got. */
let states: (string | undefined)[];
let infoStatus: number;

beforeEach(async () => {
  const network = await testNetwork();
  folder = mkdtempSync(join(tmpdir(), 'rehome-agents-'));
  states = [];
  infoStatus = 500;
  pod = await Phone.open({ ...at(network, 1, 5060), keepMessages: true });
  pod.rule = (request) => {
    states.push(request.named(STATE));
    return { status: infoStatus };
  };
  [first, second] = await Promise.all(
    [2, 3].map((host) => ExampleAgent.start(at(network, host, 5060), folder, { stepSeconds: STEP_SECONDS })),
  );
}, WITHIN_MS);

afterEach(async () => {
  await Promise.all([first.stop(), second.stop(), pod.close()]);
  rmSync(folder, { recursive: true });
});

const stepsOf = ({ steps }: ExampleAgent): string[] => [...new Set(steps.map(({ name }) => name))];

/** Calls the first agent, which gets as far as asking for the withdrawal of its consent. */
async function callUntilPayment(): Promise<{ call: PhoneCall; key: string }> {
  const call = pod.place(first.at, 'shop');
  await until(() => states.length > 0 && stepsOf(first).length === 3, WITHIN_MS, 'the INFO');
  return { call, key: first.steps[0].key };
}

function replace(key: string, attempt: number): PhoneCall {
  const headers: HeaderLine[] = [
    [STATE, key],
    ['X-Rehome-Attempt', String(attempt)],
  ];
  return pod.place(second.at, 'shop', { headers });
}

test('an agent consents in its 200, and takes the payment only after its withdrawal has been accepted', async () => {
  const { call, key } = await callUntilPayment();
  const caller = await AgentCaller.listen(call);
  await until(() => states.length === 2 && caller.agentsHeard === 1, WITHIN_MS, 'another INFO, and audio');
  caller.close();
  expect(call.ledger.entries.find(({ status }) => status === 200)?.text).toContain(`${STATE}: ${key}\r\n`);
  expect(stepsOf(first)).toEqual(['greeting', 'order', 'address']);
  infoStatus = 200;
  await until(() => stepsOf(first).includes('goodbye'), WITHIN_MS, 'the last step');
  expect(states.slice(-2)).toEqual(['', key]);
}, 60_000);

test('another agent goes on from the key, but refuses old attempts and unknown or finished conversations', async () => {
  const { key } = await callUntilPayment();
  await first.stop();
  infoStatus = 200;
  const call = replace(key, 2);
  await until(() => stepsOf(second).includes('goodbye'), WITHIN_MS, 'the last step');
  expect(stepsOf(second)).toEqual(['payment', 'goodbye']);
  expect([await replace(key, 1).established, await replace('unknown', 1).established]).toEqual([603, 603]);
  await call.bye();
  expect(await replace(key, 3).established).toBe(603);
}, 60_000);

test('after SIGTERM an agent keeps its call until that has gone on elsewhere', async () => {
  const { call, key } = await callUntilPayment();
  const stopped = first.stop('SIGTERM');
  await pause(100);
  expect((await call.request('OPTIONS')).status).toBe(200);
  await call.bye([['Reason', 'SIP;cause=200']]);
  await stopped;
  expect(call.ledger.requests('received', 'BYE')).toEqual([]);
  expect(await replace(key, 1).established).toBe(200);
}, 60_000);

test('after SIGTERM an agent does not wait for a call whose BYE it has missed', async () => {
  const { call } = await callUntilPayment();
  infoStatus = 481;
  await first.stop('SIGTERM');
  expect(call.ledger.requests('received', 'OPTIONS')).not.toEqual([]);
}, 60_000);
