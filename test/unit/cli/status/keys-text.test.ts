import { expect, test } from '@jest/globals';
import { keysText } from '../../../../src/cli/status/keys-text.ts';

const FIRST = { section: 'mesh', id: 'new', use: 'first' };
const withOld = (use: string) => [FIRST, { section: 'mesh', id: 'old', use }];
const textOf = (...keys) =>
  keysText(
    keys.map((own, index) => ({ pod: `edge-${index}`, members: [{ pod: `edge-${1 - index}` }], keys: own })),
  );

test.each([
  ['each pod has one key', [[FIRST], [FIRST]], /^$/],
  ['a pod still has it in the first place', [withOld('none'), withOld('first')], /^$/],
  ['a call on one pod has it', [withOld('none'), withOld('calls')], /^Key old of mesh.keys is still in use/],
  ['a pod does not answer', [withOld('none')], /may be in use/],
  ['a pod reports no keys', [withOld('none'), undefined], /may be in use/],
  ['nothing needs it', [withOld('none'), [FIRST]], /^Key old of mesh.keys is not in use.*\n$/],
])('the status says whether an old key is in use if %s', (_when, keys, text) => {
  expect(textOf(...keys)).toMatch(text);
});
