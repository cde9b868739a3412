import { afterEach, expect, test } from '@jest/globals';
import { runDrill } from '../../src/cli/drill/command.ts';
import { runStatus } from '../../src/cli/status/command.ts';
import { listedBy } from '../../src/schema/reports/new-problems.ts';
import { openTcp, openUdp } from '../../workbench/phones/phone-socket.ts';
import { until } from '../../workbench/until.ts';
import { commandAt } from './console.ts';
import { ENDS, Fleet, hangUp, holdAndResume } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';

const WITHIN_MS = 120_000;
let fleet: Fleet;

afterEach(() => fleet.stop());

/** The callees are probed, and read nothing from the addresses in `shutOut`. */
async function start(transport, shutOut = new Set()) {
  const open = transport === 'UDP' ? openUdp : openTcp;
  const openSocket = (at, use) =>
    open(at, { ...use, receive: (text, from) => shutOut.has(from.address) || use.receive(text, from) });
  fleet = await Fleet.start({
    caller: { timing: PATIENT },
    callee: { timing: PATIENT, transport, openSocket },
    configure: ({ targets: [callees] }) => {
      callees.addresses = callees.addresses.map((each) => `${each};transport=${transport.toLowerCase()}`);
      callees.probe = { intervalSeconds: 2 };
    },
  });
}

const untilBroken = (pod) =>
  until(
    async () => listedBy(await pod.status()).some(({ kind }) => kind === 'PathBroken'),
    WITHIN_MS,
    'a broken path',
  );

test.each(['UDP', 'TCP'])(
  'over %s, a pod that a server shuts out stays ready, and its live and new calls work through another pod',
  async (transport) => {
    const shutOut = new Set();
    await start(transport, shutOut);
    const pod = fleet.pod(0);
    const [live] = await fleet.hold(1, pod);
    shutOut.add(pod.place.internal.address);
    await fleet.rehomed(live, 'callee');
    await untilBroken(pod);
    const [later] = await fleet.hold(1, pod);
    for (const call of [live, later]) for (const end of ENDS) await holdAndResume(call, end);
    expect([await pod.ready(), fleet.podShown(live, 'caller') === pod]).toEqual([true, true]);
    await hangUp(live, 'caller');
    await hangUp(later, 'callee');
  },
  WITHIN_MS,
);

test(
  'the status and the drill name the address of a pod that a server refuses',
  async () => {
    await start('UDP');
    const [call] = await fleet.hold(1, fleet.pod(0));
    const { address } = fleet.pod(1).place.internal;
    fleet.callees.outsideRule = ({ via }) =>
      via.host === address ? { status: 403, parts: { toTag: 'no' } } : undefined;
    await untilBroken(fleet.pod(1));
    const status = await commandAt(fleet.pod(0).url, ['status', runStatus]);
    expect(status.stdout).toContain('refused (403) for edge-1');
    const drill = await commandAt(fleet.pod(0).url, [
      'drill',
      runDrill,
      '--call-id',
      call.caller.identity.callId,
    ]);
    expect([drill.code, drill.stdout]).toEqual([1, expect.stringContaining(`Add ${address}`)]);
  },
  WITHIN_MS,
);
