import { describe, expect, it } from '@jest/globals';
import { Drill } from '../../../../src/cli/drill/drill.ts';
import { verdictText } from '../../../../src/cli/drill/drill-report.ts';
import { IDLE_POD } from '../idle-pod.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];
const answering = (...statuses) =>
  PODS.map((pod, index) => ({ pod, reaches: statuses[index] > 0, status: statuses[index] }));
const phoneAt = (phone = {}) => ({ pod: 'edge-0', flows: ['edge-0'], hasReconnected: false, ...phone });

/** Runs a drill of a call from a carrier to a PBX. `sends` names what each side sends when the tester is asked. */
async function drill({
  callee = {},
  caller = {},
  pods = {},
  registers = () => '',
  rehome = {},
  sends = ['requestTo', 'byeTo'],
} = {}) {
  let isUp = true;
  const outcomes = [];
  const moves = [];
  const call = {
    pod: 'edge-0',
    find: async () => (isUp ? { owner: call.pod } : undefined),
    listen: async () => [],
    outcomesAt: async (pod) => outcomes.filter((each) => each.pod === pod),
    whyUnregistered: async (pod) => registers(pod),
    moveTo: async (pod, registrations) => {
      call.pod = pod;
      moves.push([pod, ...registrations].join());
      const common = { pod, attempt: outcomes.length, result: 'followed', status: 200, sentThrough: '' };
      for (const leg of [0, 1])
        outcomes.push({ ...common, leg, byeTo: '', requestTo: '', ...(leg === 0 && rehome) });
      return '';
    },
  };
  const actAsTester = async () => {
    for (const [leg, field] of sends.entries()) if (field) outcomes.at(leg - 2)[field] = call.pod;
    isUp = false;
  };
  const leg = (side) => ({
    side,
    party: side,
    address: '192.0.2.1:5060',
    listener: 'public',
    transport: 'UDP',
  });
  const status = (pod) => ({
    ...IDLE_POD,
    pod,
    shards: [{ acting: true }],
    targets: [{ target: 'pbx', reach: [{ hasConnected: pod === 'edge-0' }] }],
    ...pods[pod],
  });
  const report = await new Drill({
    call,
    context: {
      confirm: sends && (() => true),
      interrupted: {},
      pause: actAsTester,
      stderr: { write: () => true },
    },
    dialog: { relay: '', legs: [leg('caller'), leg('callee')] },
    pods: PODS.map(status),
    reach: {
      firstPod: 'edge-0',
      legs: [
        { peer: 'target carrier', pods: answering(200, 200, 200), ...caller },
        { peer: 'target pbx', pods: answering(200, 200, 200), ...callee },
      ],
    },
    show: () => undefined,
  }).run();
  return { ...report, moves, text: verdictText(report) };
}

describe('A drill', () => {
  it('passes when each side has followed to each pod and has sent a request', async () => {
    const { passed, text, verdict } = await drill();
    expect([verdict, passed]).toEqual(['passed', true]);
    expect(text).toContain('New calls to target pbx have connected through edge-0.');
    expect(text).toContain('Not tested: a new call to target pbx through edge-1, edge-2.');
  });

  it.each([
    [
      [undefined, 'byeTo'],
      /^INCOMPLETE: the caller \(target carrier\) has sent no request.* hang up at the caller/m,
    ],
    [['byeTo'], /^INCOMPLETE: the callee \(target pbx\) has sent no request.* hang up at the callee/m],
    [null, /^INCOMPLETE: neither side has sent a request.* on a terminal/m],
  ])('is incomplete if the sides send only %j, and names the missing step', async (sends, step) => {
    const { passed, text, verdict } = await drill({ sends });
    expect([verdict, passed]).toEqual(['incomplete', true]);
    expect(text).toMatch(step);
    expect(text).not.toContain('PASSED');
  });

  it('is incomplete if a pod has been left out', async () => {
    const { text } = await drill({ pods: { 'edge-2': { ready: false, reason: 'starting' } } });
    expect(text).toContain('INCOMPLETE: the call has not been at edge-2');
  });

  it('is incomplete while a server gives some pods another response, until calls have connected through them', async () => {
    const callee = { pods: answering(200, 404, 404) };
    const connected = { targets: [{ target: 'pbx', reach: [{ hasConnected: true }] }] };
    expect((await drill({ callee })).text).toMatch(
      /INCOMPLETE: .* of edge-0 with 200, and those of edge-1 and edge-2 with 404. Place a new call to it through edge-1 and edge-2/,
    );
    expect((await drill({ callee, pods: { 'edge-1': connected, 'edge-2': connected } })).verdict).toBe(
      'passed',
    );
  });

  it('shows a challenge that all pods get, and passes', async () => {
    const { steps, verdict } = await drill({ callee: { pods: answering(401, 401, 401) } });
    expect([steps[0].callee.seen, verdict]).toEqual(['3 of 3 pods (401)', 'passed']);
  });

  it('names the allow list if a re-home gets 403', async () => {
    const { text } = await drill({ rehome: { result: 'refused', status: 403 } });
    expect(text).toMatch(/FAILED: the caller .* 403. Add the addresses of all pods to its allow list/);
  });

  it.each([
    ['onePod', 'failed'],
    ['silent', 'failed'],
    ['reached', 'passed'],
    ['untested', 'passed'],
  ])('of a call whose lasting Contact is %s has %s', async (state, verdict) => {
    const contacts = [
      { listener: 'public', address: '192.0.2.9:5060', transport: 'UDP', state, pod: 'edge-0' },
    ];
    const result = await drill({ callee: { contact: '192.0.2.9:5060' }, pods: { 'edge-1': { contacts } } });
    expect(result.verdict).toBe(verdict);
  });
});

describe('A drill with a carrier at which one pod registers', () => {
  const caller = { registeredAt: 'carrier', pods: [] };

  it('moves the registration with the call', async () => {
    const { moves, steps, verdict } = await drill({ caller });
    const results = steps.filter(({ step }) => step === 'register').map((step) => step.caller.result);
    expect(moves.slice(0, 2)).toEqual(['edge-1,carrier', 'edge-2,carrier']);
    expect([new Set(results), verdict]).toEqual([new Set(['passed']), 'passed']);
  });

  it('fails, and names the pod, if the registrar refuses one', async () => {
    const { text, verdict } = await drill({ caller, registers: (pod) => (pod === 'edge-2' ? '403' : '') });
    expect(verdict).toBe('failed');
    expect(text).toContain('has not accepted the REGISTER of edge-2: 403');
  });
});

describe('A drill with a registered phone', () => {
  const rehome = { sentThrough: 'edge-0', isPhone: true };

  it.each([
    ['a spare pod gets through its NAT', { pods: answering(200, 0, 200), phone: phoneAt() }],
    ['it has a second flow', { pods: answering(0, 0, 0), phone: phoneAt({ flows: ['edge-0', 'edge-1'] }) }],
    [
      'it has reconnected in this call',
      { pods: answering(0, 0, 0), phone: phoneAt({ hasReconnected: true }) },
    ],
  ])('passes if %s', async (_title, caller) => {
    const { steps, verdict } = await drill({ caller, rehome });
    expect(steps.filter(({ step }) => step === 'rehome').map(({ pod }) => pod)).toEqual(['edge-1', 'edge-2']);
    expect(verdict).toBe('passed');
  });

  it('is incomplete if the phone would have to reconnect', async () => {
    const caller = { pods: answering(0, 0, 0), phone: phoneAt({ expiresSeconds: 3_000 }) };
    const { text, verdict } = await drill({ caller, rehome });
    expect(verdict).toBe('incomplete');
    expect(text).toMatch(/has no spare flow.* lasts another 3000 s. Kill edge-0 during the test call/);
  });

  it('never advises a firewall rule', async () => {
    const caller = { pods: answering(200, 0, 0), phone: phoneAt() };
    const { text } = await drill({ caller, rehome: { ...rehome, result: 'unreachable', status: 0 } });
    expect(text).toMatch(/FAILED: .* has not reconnected. Have it register more often/);
    expect(text).not.toMatch(/firewall/);
  });
});
