import { describe, expect, it } from '@jest/globals';
import { directionOf } from '../../../src/sip/index.ts';
import { PLAIN_HABITS } from './endpoints/phone-dialog.ts';
import { always } from './odd-peers.ts';
import { NEW, OLD, RelayWorld, THIRD } from './relay-world.ts';
import { strictSessions } from './servers/strict-session.ts';
import { PBX, PHONES } from './sip-network.ts';

const MINUTE_MS = 60_000;
const SPREAD = { A: 4, B: 4, C: 4 };
const OVER = {
  UDP: {},
  TCP: { layout: { transports: ['UDP', 'TCP'], habits: { ...PLAIN_HABITS, usesTcp: true } } },
};
const HELD = ['PeerNotFollowing', 'RelayNotEmpty'];

/** Answers the re-INVITEs that name this relay with a status. */
function resisting(host, status) {
  return ({ body, method }) => (method === 'INVITE' && body.includes(host) ? status : undefined);
}

describe('Trace 160: a relay is emptied, and all peers follow', () => {
  it.each(['UDP', 'TCP'])('each call gets one re-INVITE and no check, over %s', async (transport) => {
    const world = await RelayWorld.with(SPREAD, OVER[transport]);
    world.list(NEW);
    await world.pass(3_000);
    expect([world.callsAt(NEW), world.sessionsAt(OLD)]).toEqual([12, 12]);
    await world.pass(6_000);
    expect(world.toPbx.map(({ method }) => method)).toEqual(Array(12).fill('INVITE'));
    expect([world.sessionsAt(OLD), world.problems]).toEqual([0, []]);
  });

  it('the old relay is empty although the calls go to other pods right after their move', async () => {
    const world = await RelayWorld.with({ A: 3 });
    world.list(NEW);
    await world.pass(1_500);
    await world.run.order('B', { kind: 'cordon', name: 'A', value: 'test' });
    await world.pass(7_000);
    expect([world.run.shares[0], world.callsAt(NEW), world.sessionsAt(OLD)]).toEqual([0, 3, 0]);
  });

  it('calls without any audio move, too', async () => {
    const world = await RelayWorld.with(SPREAD);
    world.path = () => false;
    world.list(NEW);
    await world.pass(15_000);
    expect([world.callsAt(NEW), world.sessionsAt(OLD), world.problems]).toEqual([12, 0, []]);
  });

  it('a peer is not blamed for calls that it had forgotten', async () => {
    const world = await RelayWorld.with({ A: 12 });
    const dead = world.calls.slice(0, 8);
    for (const { callee } of dead) callee.isOver = true;
    world.path = ({ call, side }) => side === 'caller' || !dead.some(({ name }) => name === call);
    world.list(NEW);
    await world.pass(15_000);
    expect([world.callsAt(NEW), world.live.length, world.problems]).toEqual([4, 4, []]);
  });

  it('a peer is not blamed for speakers who fall silent during their move', async () => {
    const world = await RelayWorld.with({ A: 6 });
    const isMoved = (call) => world.toPbx.some((request) => request.call === call);
    world.path = ({ call, side }) => side === 'caller' || !isMoved(call);
    world.list(NEW);
    await world.pass(30_000);
    expect([world.callsAt(NEW), world.problems]).toEqual([6, []]);
  });

  it('one odd call stays, and holds no other call up', async () => {
    const world = await RelayWorld.with({ A: 12 });
    world.pbx = (request) =>
      request.call === world.calls[0].name ? resisting(NEW, 488)(request) : undefined;
    world.list(NEW);
    await world.pass(15_000);
    expect([world.callsAt(NEW), world.callsAt(OLD), world.problems]).toEqual([11, 1, ['RelayNotEmpty']]);
    const legs = [...world.run.calls.proxy('A').pod.calls.values()].flatMap(({ record }) => record.legs);
    expect(legs.filter(({ rehomeResult }) => rehomeResult.state !== 'settled')).toEqual([]);
  });
});

describe('Trace 161: a peer does not follow to another relay', () => {
  it.each([
    [488, 'UDP', 12],
    [488, 'TCP', 12],
    [481, 'UDP', 9],
    [481, 'TCP', 9],
    ['ignore', 'UDP', 12],
  ])('if it answers %s over %s, three calls of all pods are tried', async (status, transport, kept) => {
    const world = await RelayWorld.with(SPREAD, OVER[transport]);
    world.pbx = resisting(NEW, status);
    world.list(NEW);
    await world.pass(MINUTE_MS);
    expect([world.disturbed, world.callsAt(OLD), world.problems]).toEqual([3, kept, HELD]);
    expect([world.sessionsAt(OLD), world.sessionsAt(NEW)]).toEqual([kept, 0]);
    expect(world.findings[0].what).toMatch(/^in 3 of 3 calls, target pbx .* media relay 10.0.8.2:2223/);
  });

  it('a peer that sends no audio, and forgets each call upon its re-INVITE, loses three calls', async () => {
    const world = await RelayWorld.with(SPREAD);
    world.path = () => false;
    world.pbx = ({ call, method }) => {
      if (method === 'INVITE') world.calls.find(({ name }) => name === call).callee.isOver = true;
    };
    world.list(NEW);
    await world.pass(20_000);
    expect([world.callsAt(OLD), world.problems]).toEqual([9, HELD]);
  });

  it('its calls can be put on hold at the removed relay, also after their pod has died', async () => {
    const world = await RelayWorld.with({ A: 6 });
    world.pbx = resisting(NEW, 488);
    world.list(NEW);
    await world.pass(10_000);
    await world.run.crash('A');
    await world.pass(10_000);
    for (const { caller } of world.calls) caller.reinvite('sendonly');
    await world.pass(10_000);
    const holds = world.toPbx.filter(({ body }) => body.includes('a=sendonly') && body.includes(OLD));
    const tried = world.toPbx.filter(({ body }) => body.includes(NEW));
    expect([holds, tried].map((requests) => new Set(requests.map(({ call }) => call)).size)).toEqual([6, 3]);
    expect([world.callsAt(OLD), world.sessionsAt(NEW)]).toEqual([6, 0]);
  });

  it('its calls still move to other pods', async () => {
    const world = await RelayWorld.with({ A: 12 });
    world.pbx = resisting(NEW, 488);
    world.list(NEW);
    await world.pass(10_000);
    await world.run.order('B', { kind: 'cordon', name: 'A', value: 'test' });
    await world.pass(15_000);
    expect([world.run.shares[0], world.callsAt(OLD)]).toEqual([0, 12]);
  });

  it('the peer gets a new trial after ten minutes, which clears the problem', async () => {
    const world = await RelayWorld.with({ A: 6 });
    world.pbx = always({ INVITE: 488 });
    world.list(NEW);
    await world.pass(10_000);
    world.pbx = () => undefined;
    await world.run.run(9.5 * MINUTE_MS);
    expect(world.callsAt(OLD)).toBe(6);
    await world.pass(MINUTE_MS);
    expect([world.callsAt(NEW), world.problems]).toEqual([6, []]);
  });

  it('without the brake, all its calls are tried, and return', async () => {
    const world = await RelayWorld.with(SPREAD, { settings: { rehoming: { brake: false } } });
    world.pbx = resisting(NEW, 488);
    world.list(NEW);
    await world.pass(10_000);
    expect([world.disturbed, world.callsAt(OLD)]).toEqual([12, 12]);
  });
});

describe('Trace 162: the audio of a peer does not get through at the new relay', () => {
  it.each([false, 'errors'])('the trial calls return, and the others stay; arrival: %s', async (arrival) => {
    const world = await RelayWorld.with(SPREAD);
    world.path = ({ relay, side }) => relay !== NEW || side === 'caller' || arrival;
    world.list(NEW);
    await world.pass(20_000);
    expect([world.disturbed, world.callsAt(OLD), world.sessionsAt(NEW), world.problems]).toEqual([
      3,
      12,
      0,
      HELD,
    ]);
  });

  it('the calls stay if the peer accepts the new address, and goes on sending to the old one', async () => {
    const world = await RelayWorld.with(SPREAD);
    world.pbxKeepsAddress = true;
    world.list(NEW);
    await world.pass(20_000);
    expect([world.disturbed, world.callsAt(OLD), world.sessionsAt(OLD), world.problems]).toEqual([
      3,
      12,
      12,
      HELD,
    ]);
  });

  it('the other calls go to a relay that the peer reaches', async () => {
    const world = await RelayWorld.with(SPREAD);
    world.path = ({ relay, side }) => relay !== NEW || side === 'caller';
    world.list(NEW);
    await world.pass(10_000);
    world.list(NEW, THIRD);
    await world.pass(15_000);
    expect([world.callsAt(THIRD), world.callsAt(OLD)]).toEqual([9, 3]);
  });
});

describe('Trace 163: a relay dies', () => {
  async function afterDeath(prepare, options = {}) {
    const world = await RelayWorld.with({ A: 4 }, options);
    prepare(world);
    world.list(OLD, NEW);
    await world.pass(500);
    world.kill(OLD);
    await world.pass(20_000);
    return world;
  }

  it.each([
    ['has not accepted the new relay', (world) => (world.pbx = resisting(NEW, 488))],
    [
      'sends SRTP that the new relay cannot decrypt',
      (world) => (world.path = ({ side }) => side === 'caller' || 'errors'),
    ],
    ['sends no audio that reaches the new relay', (world) => (world.path = ({ side }) => side === 'caller')],
  ])('the status names a peer that %s', async (cause, prepare) => {
    const world = await afterDeath(prepare);
    const what = `audio is missing in 4 calls of A since the loss of a media relay: target pbx ${cause}`;
    expect(world.findings).toEqual([expect.objectContaining({ kind: 'CallsMute', what })]);
    Object.assign(world, { pbx: () => undefined, path: () => true });
    await world.pass(10_000);
    expect(world.problems).toEqual([]);
  });

  it('calls that talk are not reported', async () => {
    const world = await afterDeath(() => undefined);
    expect([world.callsAt(NEW), world.problems]).toEqual([4, []]);
  });

  it('silent calls on hold are not reported', async () => {
    const sessionOf = (tag) => {
      const { offer } = PLAIN_HABITS.sessionOf(tag);
      return { offer, answer: () => offer('sendonly') };
    };
    const world = await afterDeath((each) => (each.path = () => false), {
      layout: { habits: { ...PLAIN_HABITS, sessionOf } },
    });
    expect([world.callsAt(NEW), world.problems]).toEqual([4, []]);
  });

  it('the calls that the brake has kept there move at once', async () => {
    const world = await RelayWorld.with(SPREAD);
    world.pbx = resisting(NEW, 488);
    world.list(NEW);
    await world.pass(10_000);
    world.pbx = () => undefined;
    world.kill(OLD);
    await world.pass(2_500);
    expect(world.callsAt(NEW)).toBe(12);
  });
});

describe.each(['caller', 'callee'])('Trace 163: all relays are dead, and the %s', (side) => {
  it.each([
    ['holds', 'sendrecv', 'sendonly', 'recvonly'],
    ['resumes', 'sendonly', 'sendrecv', 'sendrecv'],
  ])('%s, which takes effect at once, and lasts at the next relay', async (_, before, wanted, mirror) => {
    const habits = { ...PLAIN_HABITS, sessionOf: strictSessions(PBX) };
    const world = await RelayWorld.with({ A: 1 }, { layout: { habits } });
    const [call] = world.calls;
    const lastOf = (address) =>
      world.run.calls.sip.wire.findLast(
        ({ endpoint, isSent, message }) => isSent && endpoint === address && message.body !== '',
      ).message.body;
    const ends = side === 'caller' ? [PHONES, PBX] : [PBX, PHONES];
    call[side].reinvite(before);
    await world.pass(1_000);
    world.kill(OLD);
    await world.pass(3_000);
    call[side].reinvite(wanted);
    await world.pass(1_000);
    const atOnce = ends.map(lastOf).map(directionOf);
    world.list(NEW);
    await world.pass(10_000);
    expect([world.callsAt(NEW), ...ends.map(lastOf).map(directionOf)]).toEqual([1, wanted, mirror]);
    expect(atOnce).toEqual([wanted, mirror]);
  });
});

it('Trace 164: the owner dies during a trial. The old relay keeps the sessions that a peer still uses', async () => {
  const world = await RelayWorld.with({ A: 3 });
  world.pbx = resisting(NEW, 'ignore');
  world.list(NEW);
  await world.pass(2_000);
  await world.run.crash('A');
  await world.pass(20_000);
  expect([world.live.length, world.sessionsAt(OLD)]).toEqual([3, 3]);
});

describe('Trace 165: a relay with SRTP calls is emptied', () => {
  it('young calls move', async () => {
    const world = await RelayWorld.with({ A: 4 }, { hasSrtp: true });
    world.list(NEW);
    await world.pass(3_000);
    expect(world.callsAt(NEW)).toBe(4);
  });

  it('calls with many packets get no re-INVITE, also without the brake, and the status says why', async () => {
    const world = await RelayWorld.with(
      { A: 4 },
      { hasSrtp: true, settings: { rehoming: { brake: false } } },
    );
    world.packets = 7_000;
    await world.pass(1_000);
    world.list(NEW);
    await world.pass(10_000);
    const what =
      'media relay 10.0.8.1:2223 is to be emptied, but keeps 4 calls of A: SRTP might not survive the move';
    expect([world.toPbx, world.findings]).toEqual([[], [expect.objectContaining({ what })]]);
  });

  it('a call whose first packets after a pause are discarded returns with new streams, and stays for good', async () => {
    const world = await RelayWorld.with({ A: 1 }, { hasSrtp: true });
    world.path = ({ relay, side }) => side === 'caller' || (relay === NEW && 'errors');
    world.list(NEW);
    await world.pass(10_000);
    await world.run.run(10.5 * MINUTE_MS);
    expect([world.callsAt(OLD), world.toPbx.filter(({ body }) => body.includes(NEW)).length]).toEqual([1, 1]);
    expect(world.described.at(-1)).toEqual({ host: OLD, flags: expect.arrayContaining(['inject-DTMF']) });
  });
});
