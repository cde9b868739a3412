import { describe, expect, test } from '@jest/globals';
import { PageError } from '../../../../src/cli/pods/ask-pods.ts';
import { upgradedReport } from '../../../../src/compat/reports.ts';
import { BRAKE_HEADER, BRAKE_TEXTS } from '../../../../src/schema/reports/brake-state.ts';
import { dialogShardStatusSchema } from '../../../../src/schema/status/shard-status-schema.ts';

// With the texts of today, this also shows that release 0.6 still recognises them.
describe.each([
  [BRAKE_TEXTS.Trying, 'Trying'],
  [`${BRAKE_TEXTS.Holding}, because target pbx drops calls`, 'Holding'],
  ['no standby in sync that stays', undefined],
])('the text "%s" of release 0.6 gives the state %s', (text, state) => {
  test('in the status of a pod', () => {
    expect(upgradedReport({ brake: text }).brakeState).toBe(state);
  });

  test('in the status of a shard', () => {
    const { pendingMove } = dialogShardStatusSchema.sanitise({ pendingMove: { refused: text } });
    expect(pendingMove.brakeState).toBe(state);
  });

  test('in the refusal of a restart', () => {
    expect(new PageError(409, text, new Headers()).brakeState).toBe(state);
  });
});

test('the header of a refusal gives the state, whatever its text is', () => {
  expect(new PageError(409, 'any words', new Headers({ [BRAKE_HEADER]: 'Holding' })).brakeState).toBe(
    'Holding',
  );
});
