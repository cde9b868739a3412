import { beforeEach, describe, expect, it } from '@jest/globals';
import { CallWorld } from './call-world.ts';
import type { CallEnds } from './endpoints/people.ts';
import type { PhoneDialog } from './endpoints/phone-dialog.ts';
import { addressIn, uriIn } from './endpoints/sip-text.ts';
import { addressOf, PBX, PHONES, SERVICE } from './sip-network.ts';

const SETTLED_MS = 10_000;
/** The grace for callers, `drain.relayWait`, and a moment for the handovers. */
const DRAIN_MS = 3_000 + 32_000 + 2_000;

let run: CallWorld;
let call: CallEnds;

async function start(contact: string | undefined): Promise<void> {
  run = new CallWorld(1, 3, {
    routes: [
      { from: 'public', to: 'agents', via: 'trunk' },
      { from: 'trunk', to: 'carrier', via: 'public' },
    ],
    targets: [
      { name: 'agents', addresses: [PBX], contact },
      { name: 'carrier', addresses: [PHONES] },
    ],
  });
  // Neither the pod with the call, nor the one that it is moved to.
  run.sip.servicePod = 'C';
  await run.run(6_000);
}

/** The hosts of all Contacts that an endpoint has got. */
function contactsAt(address: string): string[] {
  const received = run.sip.wire.filter(({ endpoint, isSent }) => endpoint === address && !isSent);
  const contacts = received.map(({ message }) => message.get('Contact')).filter((each) => each !== '');
  return [...new Set(contacts.map((each) => addressIn(uriIn(each))))];
}

function reinvitesAtAgent(): number {
  return run.sip.wire.filter(
    ({ endpoint, isSent, message }) =>
      endpoint === PBX && !isSent && message.method === 'INVITE' && !message.status && !message.isInitial,
  ).length;
}

describe.each(['callee', 'caller'] as const)(
  'an agent that is the %s and keeps the first Contact',
  (role) => {
    let agent: PhoneDialog;
    let person: PhoneDialog;

    async function talk(): Promise<void> {
      const wishes = { to: addressOf('A', PBX), ringMs: 0, status: 200, isQuiet: true };
      call = role === 'callee' ? run.call('A') : run.people.call(wishes, run.people.pbx);
      await run.run(1_000);
      const { callee, caller } = call;
      if (!callee || !caller) throw new Error('the call was not answered');
      [agent, person] = role === 'callee' ? [callee, caller] : [caller, callee];
      agent.state.nextHop = addressIn(agent.state.target);
    }

    it('cannot hang up after a failover without a stable Contact', async () => {
      await start(undefined);
      await talk();
      run.world.node('A').crash();
      await run.run(SETTLED_MS);
      agent.hangUp();
      await run.run(SETTLED_MS);
      expect(person.isOver).toBe(false);
    });

    describe('with a stable Contact', () => {
      beforeEach(async () => {
        await start(SERVICE);
        await talk();
      });

      /** The agent has got one re-INVITE, and its requests still reach the other end. */
      async function expectRehomed(): Promise<void> {
        await run.run(40_000);
        expect(reinvitesAtAgent()).toBe(1);
        expect(run.actors(call)).toEqual([run.podOf(person)]);
        expect(run.podOf(person)).not.toBe('A');
        agent.reinvite('sendonly');
        await run.run(1_000);
        expect(agent.isWaiting).toBe(false);
        agent.hangUp();
        await run.run(1_000);
        expect(person.isOver).toBe(true);
        expect(contactsAt(PBX)).toEqual([SERVICE]);
        expect(contactsAt(PHONES)).not.toContain(SERVICE);
        expect(await run.finish()).toEqual([]);
      }

      it('hangs up after a failover', async () => {
        run.world.node('A').crash();
        await expectRehomed();
        expect(await run.finish()).toEqual([]);
      });

      it('hangs up after a move', async () => {
        expect(run.move(call, 'B')).toBe('A');
        await expectRehomed();
        expect(await run.finish()).toEqual([]);
      });

      it('does not delay a drain, and hangs up after it', async () => {
        let isDrained = false;
        void run
          .proxy('A')
          .pod.newDrain(() => [])
          .run()
          .then(() => (isDrained = true));
        await run.run(DRAIN_MS);
        expect(isDrained).toBe(true);
        run.world.node('A').crash();
        await expectRehomed();
        expect(await run.finish()).toEqual([]);
      });
    });
  },
);
