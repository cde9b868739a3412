import { beforeEach, expect, test } from '@jest/globals';
import { proxyConfig } from '../fakes.ts';
import { requestText, TestPod } from '../test-pod.ts';

const OMITTED = 'rehome_drops_total{reason="cdr_limit"}';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ routes: [{ from: 'trunk', to: 'pbx', via: 'trunk' }] }));
});

function flood(from: number, count: number): void {
  for (let index = from; index < from + count; index++)
    pod.receive(requestText('INVITE', 'sip:c@203.0.113.1', { branch: String(index) }));
}

test('a flood of refused calls gets 100 CDRs and then ten a second, and the others are counted', async () => {
  flood(0, 500);
  expect(pod.cdrs).toHaveLength(100);
  expect(await pod.metric(OMITTED)).toBe(400);
  pod.clock.advance(1_000);
  flood(500, 500);
  expect(new Set(pod.cdrs.map(({ cdr }) => cdr)).size).toBe(110);
});

test('only new calls get a CDR', () => {
  pod.receive(requestText('REGISTER', 'sip:203.0.113.1'));
  pod.receive(requestText('OPTIONS', 'sip:203.0.113.1'));
  pod.receive(requestText('INVITE', 'sip:c@203.0.113.1', { toTag: 'x' }));
  expect(pod.cdrs).toEqual([]);
});
