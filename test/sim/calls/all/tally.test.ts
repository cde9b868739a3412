import { describe, expect, it } from '@jest/globals';
import { Tally, type Rates } from './tally.ts';

const RULE = 'a call has one CDR';
const KIND = 'wrong, missing or second CDR';
const EXCEPTION = 'a request was on its way within 3 s of a death';

/** `harmed` of the runs have the harm in two of their ten calls. */
function tallyOf(runs: number, harmed: number, exception?: string): Tally {
  const tally = new Tally();
  const harms = ['call1', 'call1', 'call2'].map((call) => ({ call, rule: RULE, text: '', exception }));
  for (let run = 0; run < runs; run++)
    tally.add({ calls: 10, bills: 10, estimates: 0, failures: [], harms: run < harmed ? harms : [] }, run);
  return tally;
}

function recorded(harmed: number, exception?: string): Rates {
  return tallyOf(3_000, harmed, exception).rates;
}

describe('the tally of many runs', () => {
  it('counts each harmed call once, and prints the rate', () => {
    const tally = tallyOf(100, 3);
    expect(tally.rates.harmedCalls[KIND]).toBe(6);
    expect(tally.lines).toContain(`     6        60.0  ${KIND}`);
  });

  it('counts what an exception covers apart from the harm', () => {
    expect(recorded(3, EXCEPTION).harmedCalls).toMatchObject({ [KIND]: 0, [EXCEPTION]: 6 });
  });

  it.each([
    [0, 2, false],
    [0, 3, true],
    [300, 30, false],
    [300, 45, true],
  ])('with %i of 3,000 runs recorded, objects to %i of 200: %s', (before, now, objects) => {
    expect(tallyOf(200, now).excessOver(recorded(before)).join().includes(RULE)).toBe(objects);
  });

  it.each([
    [1, false],
    [4, true],
  ])('with one estimate in ten bills recorded, objects to %i: %s', (estimates, objects) => {
    const [before, now] = [new Tally(), new Tally()];
    for (let run = 0; run < 1_000; run++) before.add({ calls: 10, bills: 10, estimates: 1, harms: [] }, run);
    for (let run = 0; run < 100; run++) now.add({ calls: 10, bills: 10, estimates, harms: [] }, run);
    expect(now.excessOver(before.rates).length > 0).toBe(objects);
  });

  it('objects if an exception becomes more frequent, too', () => {
    expect(tallyOf(200, 100, EXCEPTION).excessOver(recorded(300, EXCEPTION)).join()).toContain(EXCEPTION);
  });
});
