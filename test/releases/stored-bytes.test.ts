import { describe, expect, test } from '@jest/globals';
import { decodeVoterFile, encodeVoterFile } from '../../src/mesh/protocol/voter-file.ts';
import { readIntroduction } from '../../src/mesh/node/introduction.ts';
import { KeyRing } from '../../src/mesh/node/key-ring.ts';
import { ProbeSeal } from '../../src/mesh/node/probe-seal.ts';
import { TokenKeys } from '../../src/proxy/base/keys.ts';
import { ROOT } from '../../scripts/repository.ts';
import { envelopesOf, KEYS, RECEIVER, RESET_VOTER, SENDER, VOTER } from './fixed-bytes.ts';
import { formatsOf } from './formats.ts';
import { leavesOf } from './leaves.ts';
import { recorded, RELEASES, releasesWith } from './recordings.ts';
import type { Sample } from './samples.ts';
import { WIRE_VERSION, wireLines } from './wire.ts';

const formats = await formatsOf(ROOT);
const bytesOf = (base64 = ''): Buffer => Buffer.from(base64, 'base64');

/** Names in the code that changed in 0.5. The wire has only their ids. */
const RENAMED = {
  doubtful: 'isStale',
  isInDoubt: 'isUnconfirmed',
};

const WITH_FORMER_NAMES = ['35dc2ae6', 'e3e6ba27', 'af154165'];

function byPresentNames(release: string, leaves: object): [string, unknown][] {
  if (!WITH_FORMER_NAMES.includes(release)) return Object.entries(leaves);
  const renamed = (name) => (Object.hasOwn(RENAMED, name) ? RENAMED[name] : name);
  return Object.entries(leaves).map(([path, value]) => [
    path.replace(/\w+/g, renamed),
    path.endsWith('kind') ? renamed(value) : value,
  ]);
}

/** The fields of a recorded message that today's lacks or writes otherwise, although it has the same version. */
function changedFields(before: Uint8Array, now: Uint8Array, hasKind = false): string[] {
  if (before[0] !== WIRE_VERSION || now[0] !== before[0]) return [];
  const present = wireLines(Buffer.from(now), hasKind);
  return wireLines(Buffer.from(before), hasKind).filter((line) => !present.includes(line));
}

test.each(RELEASES)('the voter file of %s is read whole', (release) => {
  expect(decodeVoterFile(bytesOf(recorded(release, 'voter.json')))).toMatchObject(VOTER);
});

describe.each(releasesWith('messages.json'))('release %s', (release) => {
  describe.each(Object.entries(recorded<Record<string, Sample[]>>(release, 'messages.json')))(
    '%s',
    (name, samples) => {
      const format = formats[name];

      test('is read as it was written', () => {
        expect(samples).not.toEqual([]);
        for (const { base64, leaves } of samples)
          expect(Object.entries(leavesOf(format?.decode(bytesOf(base64))))).toEqual(
            expect.arrayContaining(byPresentNames(release, leaves)),
          );
      });

      test('is written in the same layout, or with another version', () => {
        for (const { base64 } of samples) {
          const now = format?.encode(format.decode(bytesOf(base64)) ?? {}) ?? new Uint8Array();
          expect(changedFields(bytesOf(base64), now, format?.hasKinds)).toEqual([]);
        }
      });
    },
  );

  const envelopes = recorded<Record<string, string>>(release, 'envelopes.json');

  test('has a voter file that is read, and written in the same layout or with another version', () => {
    const [before, now] = [bytesOf(envelopes['voter']), encodeVoterFile(RESET_VOTER)];
    expect(decodeVoterFile(before)).toMatchObject(RESET_VOTER);
    expect(changedFields(before.subarray(4, -4), now.subarray(4, -4))).toEqual([]);
  });

  test('has introductions, probes and tokens that are accepted', () => {
    expect(readIntroduction(bytesOf(envelopes['introduction']))).toMatchObject({ introduction: SENDER });
    const probe = new ProbeSeal(RECEIVER, KeyRing.of(KEYS), 0).open(bytesOf(envelopes['probe']));
    expect(probe).toEqual({ from: SENDER.pod, payload: Buffer.from('payload') });
    expect(new TokenKeys(KEYS).keyOf(envelopes['token'] ?? '')).toBe('first');
  });

  test.each([
    ['frame', 8],
    ['introduction', 3],
    ['probe', 0],
    ['token', 0],
  ])('has the same bytes for a %s, or another version in byte %i', async (name, at) => {
    const encoding = name === 'token' ? 'latin1' : 'base64';
    const [before, now] = [envelopes, await envelopesOf(ROOT)].map((each) =>
      Buffer.from(each[name] ?? '', encoding),
    );
    expect(now?.[at] === before?.[at] ? now : before).toEqual(before);
  });
});
