import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { runDrill } from '../../src/cli/drill/command.ts';
import { runMoveCalls } from '../../src/cli/moves/move-calls.ts';
import { runStatus } from '../../src/cli/status/command.ts';
import { nightlyTest } from '../nightly.ts';
import { commandAt } from './console.ts';
import { Fleet, hangUp, holdAndResume } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';

const WITHIN_MS = 120_000;
let fleet: Fleet;

beforeAll(async () => {
  fleet = await Fleet.start({
    caller: { timing: PATIENT },
    callee: { timing: PATIENT },
    configure: (config) => {
      config['shards'] = Array.from({ length: 9 }, (_, index) => `edge-0${index}`);
      config['placement'] = {};
    },
  });
}, WITHIN_MS);

afterAll(() => fleet.stop());

const newCall = async () => (await fleet.hold(1, fleet.pod(0)))[0];
const status = async () => (await commandAt(fleet.pod(0).url, ['status', runStatus, '-o', 'wide'])).stdout;
const drill = (call, options = [], tester = undefined) =>
  commandAt(
    fleet.pod(0).url,
    ['drill', runDrill, '--call-id', call.caller.identity.callId, ...options],
    tester,
  );
const answersReinvites =
  (answer) =>
  ({ method }) =>
    method === 'INVITE' ? answer : undefined;
const isOfFirstPod = ({ via }) => via.host === fleet.pod(0).place.internal.address;

test(
  'without a terminal the drill of good peers is incomplete, their call stays up, and no other call is touched',
  async () => {
    const [call, other] = await fleet.hold(2, fleet.pod(0));
    expect(await status()).toMatch(
      /listener public +never tried[^]*Listener public: no lasting Contact over UDP/,
    );
    const { code, stdout } = await drill(call, ['-o', 'json']);
    const report = JSON.parse(stdout);
    expect(
      report.steps.map(({ callee, caller, pod, step }) => [step, pod, caller.seen, callee.seen]),
    ).toEqual([
      ['reach', 'edge-0', '3 of 3 pods', '3 of 3 pods'],
      ['rehome', 'edge-1', '200', '200'],
      ['rehome', 'edge-2', '200', '200'],
    ]);
    expect([code, report.passed, report.verdict, report.leftAt]).toEqual([0, true, 'incomplete', 'edge-2']);
    expect(report.newCalls).toMatchObject([{ connected: ['edge-0'], untested: ['edge-1', 'edge-2'] }]);
    expect(report.untested).toContain('where a BYE of either side goes, which needs a terminal.');
    expect(fleet.podShown(other, 'callee')).toBe(fleet.pod(0));
    expect(await status()).toMatch(/target \w+ +\d followed/);
    const several = await commandAt(fleet.pod(0).url, ['drill', runDrill, '--listener', 'public']);
    expect([several.code, several.stderr]).toEqual([2, expect.stringContaining('2 calls match')]);
    await Promise.all([hangUp(call, 'callee'), hangUp(other, 'callee')]);
  },
  WITHIN_MS,
);

test.each([
  ['a hold of one side and a BYE of the other side', 'callee', /^PASSED/m, 0],
  ['requests of only one side', 'caller', /^INCOMPLETE: the callee .* hang up at the callee/m, 1],
])(
  'a strict drill judges %s',
  async (_title, end, verdict, wanted) => {
    const call = await newCall();
    const { code, stdout } = await drill(call, ['--strict'], async () => {
      await holdAndResume(call, 'caller');
      await hangUp(call, end);
    });
    expect([stdout, code]).toEqual([expect.stringMatching(verdict), wanted]);
  },
  WITHIN_MS,
);

test(
  'on a terminal it waits for the call, and finds a BYE that goes to the first Contact',
  async () => {
    let call, firstContact;
    const tester = async (prompt) => {
      if (prompt.startsWith('Waiting')) {
        call = await fleet.answered(fleet.ring(fleet.pod(0)), fleet.pod(0));
        firstContact = call.callee.dialog.remoteTarget;
        return;
      }
      await holdAndResume(call, 'callee');
      call.callee.dialog.remoteTarget = firstContact;
      await hangUp(call, 'callee');
    };
    const { code, stdout } = await commandAt(
      fleet.pod(0).url,
      ['drill', runDrill, '--listener', 'public'],
      tester,
    );
    expect(stdout).toMatch(/its request went to +- +edge-2\nits BYE went to +- +edge-0 \(!\)/);
    expect(stdout).toMatch(/FAILED: the callee .* ignores the new Contact.*Set "contact" of target/);
    expect(code).toBe(1);
  },
  WITHIN_MS,
);

test(
  'a peer that refuses fails, and its call returns to its pod',
  async () => {
    const call = await newCall();
    call.callee.rule = answersReinvites({ status: 488 });
    const { code, stdout } = await drill(call);
    expect(stdout).toMatch(/still up, at edge-0.*FAILED: the callee .* refused the re-home with 488/s);
    expect(code).toBe(1);
    await hangUp(call, 'callee');
  },
  WITHIN_MS,
);

test(
  'a peer that drops the call fails',
  async () => {
    const call = await newCall();
    call.callee.rule = answersReinvites({ status: 481 });
    const { code, stdout } = await drill(call);
    expect(stdout).toMatch(/The call has ended.*FAILED: the callee .* 481, which dropped the call/s);
    expect(code).toBe(1);
  },
  WITHIN_MS,
);

test(
  'move-calls --watch fails if its call is dropped',
  async () => {
    const call = await newCall();
    call.callee.rule = answersReinvites({ status: 481 });
    const options = ['--call-id', call.caller.identity.callId, '--to-pod', 'edge-1', '--watch'];
    const { code, stdout } = await commandAt(fleet.pod(0).url, ['move-calls', runMoveCalls, ...options]);
    expect(stdout).toMatch(/Finished +0 +0 +1 .*481, which dropped the call/s);
    expect(code).toBe(1);
  },
  WITHIN_MS,
);

nightlyTest(
  'a peer that ignores the re-INVITEs of other pods fails, and its call returns',
  async () => {
    const call = await newCall();
    call.callee.rule = (request) => (isOfFirstPod(request) ? undefined : 'silence');
    const { code, stdout } = await drill(call);
    expect(stdout).toMatch(/still up, at edge-0.*FAILED: the callee .* did not answer the new pod/s);
    expect(code).toBe(1);
    await hangUp(call, 'caller');
  },
  WITHIN_MS,
);

test(
  'a firewall that admits one pod fails without a move, and the addresses to allow are named',
  async () => {
    const call = await newCall();
    fleet.callees.loss = (message, way) => way === 'received' && message.isRequest && !isOfFirstPod(message);
    const { code, stdout } = await drill(call);
    expect(stdout).toContain(
      `Allow ${[1, 2].map((index) => fleet.pod(index).place.internal.address).join(', ')} in its firewall`,
    );
    expect([code, fleet.podShown(call, 'caller')]).toEqual([1, fleet.pod(0)]);
    await hangUp(call, 'caller');
  },
  WITHIN_MS,
);
