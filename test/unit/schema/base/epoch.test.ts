import { expect, test } from '@jest/globals';
import { dialogShardDefinition } from '../../../../src/schema/resources/crd.ts';
import { plausibleEpoch } from '../../../../src/schema/base/epoch.ts';
import { MAX_EPOCH } from '../../../../src/common/epoch.ts';

test('the highest epoch in a status is the highest one that the mesh can send', () => {
  expect(Number.isSafeInteger(MAX_EPOCH + 1)).toBe(true);
  const status = dialogShardDefinition.spec.versions[0]?.schema.openAPIV3Schema.properties?.['status'];
  expect(status?.properties?.['epoch']?.maximum).toBe(MAX_EPOCH);
});

test.each([
  [7, 5, 7],
  [3, 5, 3],
  [10_005, 5, 10_005],
  [10_006, 5, 10_005],
  [MAX_EPOCH, 0, 10_000],
])(
  'epoch %i of a status counts as plausible up to 10,000 above %i, the highest known one',
  (reported, known, plausible) => {
    expect(plausibleEpoch(reported, known)).toBe(plausible);
  },
);
