// Writes docs/ui.png: the page of `rehome ui` after a pod has handed over its calls. Needs Chromium.
// Run it with: node_modules/.bin/node test/sipp/ui-picture.ts
import { join } from 'node:path';
import { pause } from '../../workbench/until.ts';
import { ROOT } from '../../scripts/repository.ts';
import { Fleet, type HeldCall } from './fleet.ts';
import { openUi } from './ui-page.ts';
import { findChromium } from './web-page.ts';

const CALLS_OF_POD = 40;
const NUMBER = '+442079460123';
/** Time for the curves of the pods to grow. */
const CURVE_MS = 16_000;

const fleet = await Fleet.start({
  configure: (config) => {
    config['targets'] = (config['targets'] as object[]).map((target) => ({ ...target, probe: {} }));
  },
});
const ui = await openUi(findChromium() ?? '', ['--url', fleet.pod(1).url]);
try {
  const { page } = ui;
  await page.setViewportSize({ width: 1280, height: 1000 });
  const calls: HeldCall[] = [];
  for (let count = 0; count < CALLS_OF_POD; count += 5)
    for (const pod of fleet.pods) calls.push(...(await fleet.hold(5, pod)));
  const from = `"Alice" <sip:${NUMBER}@example.com>`;
  const [call] = await fleet.hold(1, fleet.pod(0), { from });
  await pause(CURVE_MS);
  fleet.pod(0).signal('SIGTERM');
  await fleet.allRehomed([call, ...calls.filter(({ pod }) => pod === fleet.pod(0))]);
  await pause(CURVE_MS / 2);
  await call.caller.bye();
  await page.getByLabel('Search', { exact: true }).fill(NUMBER);
  await page.keyboard.press('Enter');
  await page.locator('.outcome.ended').waitFor();
  await page.screenshot({ path: join(ROOT, 'docs/ui.png') });
} finally {
  await ui.close();
  await fleet.stop();
}
