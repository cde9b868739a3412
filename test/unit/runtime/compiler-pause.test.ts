import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ROOT } from '../../../scripts/repository.ts';
import { CompilerPause, PAUSE_MS } from '../../../src/runtime/compiler-pause.ts';
import { ManualClock } from '../proxy/fakes.ts';

test('a pause of the compiler begins only on request, and further requests do not extend it', () => {
  const clock = new ManualClock();
  const flags: string[] = [];
  const pause = new CompilerPause(clock, (text) => flags.push(text));
  clock.advance(PAUSE_MS);
  expect(flags).toEqual([]);
  pause.begin();
  clock.advance(PAUSE_MS - 1);
  pause.begin();
  expect(flags).toEqual(['--turbo-filter=~']);
  clock.advance(1);
  expect(flags).toEqual(['--turbo-filter=~', '--turbo-filter=*']);
  pause.begin();
  expect(flags).toHaveLength(3);
});

test('V8 gives a hot function only to Maglev during a pause, and to TurboFan afterwards', () => {
  const program = `
    import { CompilerPause } from '${ROOT}src/runtime/compiler-pause.ts';
    const hot = (count) => ({ count, text: String(count % 7) });
    function tiersAfterWork() {
      for (let count = 0; count < 200_000; count++) hot(count);
      return { maglev: %ActiveTierIsMaglev(hot), turbofan: %ActiveTierIsTurbofan(hot) };
    }
    %NeverOptimizeFunction(tiersAfterWork);
    let end;
    new CompilerPause({ after: (_, callback) => (end = callback) }).begin();
    const during = tiersAfterWork();
    end();
    console.log(JSON.stringify([during, tiersAfterWork()]));`;
  const options = ['--allow-natives-syntax', '--no-concurrent-recompilation', '--input-type=module'];
  expect(JSON.parse(execFileSync(process.execPath, options, { input: program, encoding: 'utf8' }))).toEqual([
    { maglev: true, turbofan: false },
    { maglev: false, turbofan: true },
  ]);
});
