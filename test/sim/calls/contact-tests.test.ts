import { describe, expect, it } from '@jest/globals';
import { contactProblems } from '../../../src/proxy/admin/problems/contact-problems.ts';
import { CallWorld } from './call-world.ts';
import { writeResponse } from './endpoints/sip-text.ts';
import { addressOf, PBX, PHONES, SERVICE } from './sip-network.ts';

const STRANGER = '198.51.100.7:5060';

async function start({
  contact = SERVICE,
  innerContact,
  pbx = { addresses: [PBX] },
  rehoming = {},
  ...layout
} = {}) {
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk' }];
  const run = new CallWorld(
    1,
    3,
    { rehoming, routes, targets: [{ name: 'pbx', ...pbx }] },
    {
      contactOf: (_pod, listener) => (listener === 'public' ? contact : innerContact),
      transports: ['UDP', 'TCP'],
      ...layout,
    },
  );
  await run.run(1);
  return run;
}

const statesOf = (run) => run.pods.map((pod) => run.proxy(pod).pod.lastingContacts.reports[0].state);
const problemsOf = (run) => [
  ...new Set(run.pods.flatMap((pod) => contactProblems(run.proxy(pod).pod).map(({ what }) => what))),
];

const severitiesOf = (run) =>
  run.pods.flatMap((pod) => contactProblems(run.proxy(pod).pod).map(({ severity }) => severity));

describe('The contact of a listener', () => {
  it('counts as tested once a test has come back to a pod', async () => {
    const run = await start();
    expect(statesOf(run)).toEqual(['untested', 'untested', 'untested']);
    await run.run(10_000);
    expect([statesOf(run), problemsOf(run)]).toEqual([['reached', 'reached', 'reached'], []]);
  });

  it('is not tested, and no problem, behind a load balancer that does not lead pods back', async () => {
    const run = await start();
    run.sip.hasHairpin = false;
    await run.run(300_000);
    expect([statesOf(run), problemsOf(run)]).toEqual([['untested', 'untested', 'untested'], []]);
  });

  it('is critical while its load balancer is down, and that moves no call', async () => {
    const run = await start();
    await run.run(10_000);
    const call = run.call('A', { isQuiet: true });
    await run.run(5_000);
    run.sip.emptyServices.add(SERVICE);
    await run.run(55_000);
    expect(problemsOf(run)).toEqual([
      `the contact ${SERVICE} of listener public leads to no pod (tested over UDP)`,
    ]);
    expect(severitiesOf(run)).toEqual(['critical', 'critical', 'critical']);
    run.sip.emptyServices.clear();
    await run.run(40_000);
    expect([problemsOf(run), run.actors(call)]).toEqual([[], ['A']]);
  });

  it('is no problem while its load balancer takes some seconds to leave a dead pod', async () => {
    const run = await start();
    await run.run(10_000);
    const seen = [];
    for (let second = 0; second < 120; second++) {
      if (second % 20 === 0) run.sip.emptyServices.add(SERVICE);
      if (second % 20 === 8) run.sip.emptyServices.clear();
      await run.run(1_000);
      seen.push(...problemsOf(run));
    }
    expect(seen).toEqual([]);
  });

  it('is only a warning if another host has always answered there', async () => {
    const run = await start({ contact: STRANGER });
    const { send } = run.sip.surroundings(STRANGER);
    run.sip.connect(STRANGER, { receive: (message, from) => send(writeResponse(message, 481), from) });
    await run.run(20_000);
    expect(problemsOf(run)).toEqual([expect.stringContaining('leads to a host that is no pod')]);
    expect(severitiesOf(run)).toEqual(['warning', 'warning', 'warning']);
  });

  it.each([5060, 5080])('is a problem if it has the address of one pod, with port %s', async (port) => {
    const run = await start({ contact: addressOf('B', PHONES).replace('5060', port) });
    await run.run(6_000);
    expect(statesOf(run)).toEqual(['onePod', 'onePod', 'onePod']);
    expect(problemsOf(run)).toEqual([expect.stringContaining('is an address of B alone')]);
  });

  it('gets no tests with checkTargets: false', async () => {
    const run = await start({ rehoming: { checkTargets: false } });
    await run.run(60_000);
    expect(statesOf(run)).toEqual(['untested', 'untested', 'untested']);
  });
});

describe('A target over TCP at a listener with a contact', () => {
  const addresses = [`${PBX};transport=tcp`];
  const innerContact = '10.0.0.1:5060';

  it('is a problem if only UDP endpoints get that contact', async () => {
    const run = await start({ innerContact, pbx: { addresses } });
    await run.run(6_000);
    expect(problemsOf(run)).toEqual([
      'target pbx uses TCP, over which listener trunk does not give its contact',
    ]);
  });

  it.each([
    ['contactTransports has TCP', { innerContact, pbx: { addresses }, contactTransports: ['UDP', 'TCP'] }],
    ['it has a contact of its own', { innerContact, pbx: { addresses, contact: innerContact } }],
    ['the listener has no contact', { pbx: { addresses } }],
  ])('is no problem if %s', async (_title, layout) => {
    const run = await start(layout);
    await run.run(30_000);
    expect(problemsOf(run)).toEqual([]);
  });
});
