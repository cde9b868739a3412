import type * as Frame from '../../src/mesh/protocol/frame.ts';
import type * as VoterFile from '../../src/mesh/protocol/voter-file.ts';
import type * as Introduction from '../../src/mesh/node/introduction.ts';
import type * as Ring from '../../src/mesh/node/key-ring.ts';
import type * as Seal from '../../src/mesh/node/probe-seal.ts';
import type * as Keys from '../../src/proxy/base/keys.ts';
import { load } from './checkout.ts';

/* Formats without ids for their fields, and the voter file: each is recorded for one fixed input. */

export const KEYS = [{ id: 'first', secret: 'an-example-that-everybody-knows' }];
export const SENDER = { cluster: 'edge', pod: 'edge-0', bootId: 'b00710' };
export const RECEIVER = { cluster: 'edge', pod: 'edge-1', bootId: 'b00711' };

/** A voter file with every field of the first release. */
export const VOTER: VoterFile.VoterState = {
  voterId: 'voter-0',
  roster: {
    number: 300,
    resets: 0,
    members: [
      {
        pod: 'edge-0',
        role: 'proxy',
        mesh: '192.0.2.1:7946',
        voterId: 'voter-0',
        replaced: false,
        formerId: '',
      },
      { pod: 'edge-1', role: 'proxy', mesh: '', voterId: 'voter-1', replaced: true, formerId: 'former-1' },
      {
        pod: 'third',
        role: 'witness',
        mesh: '[2001:db8::3]:7946',
        voterId: '',
        replaced: false,
        formerId: '',
      },
    ],
    lost: [],
  },
  grants: [
    { shard: 'edge-00', epoch: 70_000, pod: 'edge-1', boot: 'b00711' },
    { shard: 'edge-01', epoch: 2, pod: 'edge-0', boot: 'b00710' },
  ],
  floor: [{ shard: 'edge-00', epoch: 69_999 }],
};

/** The same after a reset of the roster. */
export const RESET_VOTER: VoterFile.VoterState = {
  ...VOTER,
  roster: { ...VOTER.roster, resets: 2, lost: [{ pod: 'edge-2', mesh: '192.0.2.3:7946' }] },
};

/** A voter file in base64, by the code of the checkout in a folder. */
export async function voterFileOf(root: string, state: VoterFile.VoterState): Promise<string> {
  const { encodeVoterFile } = await load<typeof VoterFile>(root, 'mesh/protocol/voter-file.ts');
  // The first release calls a shard a tag.
  const tagged = <T extends { shard: string }>(each: T): T => ({ ...each, tag: each.shard });
  return base64(
    encodeVoterFile({ ...state, grants: state.grants.map(tagged), floor: state.floor.map(tagged) }),
  );
}

/** The other formats in base64, by the code of the checkout in a folder. */
export async function envelopesOf(root: string): Promise<Record<string, string>> {
  const { encodeFrame } = await load<typeof Frame>(root, 'mesh/protocol/frame.ts');
  const { encodeIntroduction } = await load<typeof Introduction>(root, 'mesh/node/introduction.ts');
  const { KeyRing } = await load<typeof Ring>(root, 'mesh/node/key-ring.ts');
  const { ProbeSeal } = await load<typeof Seal>(root, 'mesh/node/probe-seal.ts');
  const { TokenKeys } = await load<typeof Keys>(root, 'proxy/base/keys.ts');
  return {
    frame: base64(encodeFrame({ kind: 'bulkRead' }, 1)),
    introduction: base64(encodeIntroduction(SENDER, RECEIVER.pod)),
    probe: base64(new ProbeSeal(SENDER, KeyRing.of(KEYS), 1000).seal(RECEIVER.pod, Buffer.from('payload'))),
    token: new TokenKeys(KEYS).mint('edge-00', (digits) => 'c'.repeat(digits)),
  };
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
