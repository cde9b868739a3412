import { describe, expect, it } from '@jest/globals';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { byHash } from '../../../../../src/proxy/routing/targets/server-order.ts';
import { targetAddress } from '../../../../../src/schema/routing/target-address.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const [ONE, TWO, SPARE] = ['10.0.0.21', '10.0.0.22', '10.0.0.29'];
const LISTENERS = [
  { name: 'public', bind: '203.0.113.1', sources: ['any'] },
  { name: 'trunk', bind: '10.0.0.1' },
];

function configOf(agents: object, route: object = {}): ReturnType<typeof proxyConfig> {
  return proxyConfig({
    listeners: LISTENERS,
    routes: [{ from: 'public', to: 'agents', via: 'trunk', ...route }],
    targets: [
      { name: 'agents', addresses: [ONE, TWO], ...agents },
      { name: 'spare', addresses: [SPARE] },
    ],
  });
}

function invite(id: string, { cseq = 1, from = 'a', to = '100' } = {}): string {
  return requestText('INVITE', `sip:${to}@203.0.113.1`, { branch: `${id}-${String(cseq)}` })
    .replace('Call-ID: x', `Call-ID: ${id}`)
    .replace('CSeq: 1', `CSeq: ${String(cseq)}`)
    .replace('sip:a@b', `sip:${from}@b`);
}

/** A pod whose calls ring until a test answers them. */
class Caller extends TestPod {
  readonly notes: string[] = [];

  constructor(agents: object, route?: object, hosts: string[] = []) {
    super(configOf(agents, route), undefined, () => Promise.resolve(hosts));
    this.pod.targets.start(this.config);
    const note = (_about: unknown, _code: string, text: string): void => void this.notes.push(text);
    this.runtime.decisions.tap = { aboutCall: note, aboutRequest: note };
  }

  /** Returns the address that gets the INVITE, or else the response. */
  call(...what: Parameters<typeof invite>): string {
    const before = this.sent.length;
    this.receive(invite(...what));
    const { flow, text = '' } = this.sent.slice(before).at(-1) ?? {};
    return flow?.address === CALLER.address ? text.slice(8, 11) : (flow?.address ?? '');
  }

  calls(count: number, parties?: Parameters<typeof invite>[1]): string[] {
    return Array.from({ length: count }, () => this.call(`call${String(this.sent.length)}`, parties));
  }
}

describe('weights', () => {
  const firsts = (...addresses: string[]): string[] => {
    const [target] = configOf({ addresses, balance: 'CallId' }).targets;
    return Array.from(
      { length: 2_000 },
      (_, key) => byHash(target?.addresses ?? [], String(key))[0]?.address ?? '',
    );
  };

  it('share the keys, and a higher one only takes keys from the others', () => {
    const before = firsts(ONE, TWO, `${SPARE};weight=0`);
    const after = firsts(`${ONE};weight=3`, TWO, `${SPARE};weight=0`);
    expect(after.filter((each) => each === ONE).length / after.length).toBeCloseTo(0.75, 1);
    expect(after.filter((each, key) => each !== before[key] && each !== ONE)).toEqual([]);
    expect(after).not.toContain(SPARE);
  });

  it('hold for each server of a host name with LeastCalls', async () => {
    const addresses = ['big.example:5060;weight=3', TWO, `${SPARE};weight=0`];
    const pod = new Caller({ addresses, balance: 'LeastCalls' }, {}, [ONE]);
    await new Promise(setImmediate);
    pod.clock.advance(300);
    expect(pod.calls(8).sort()).toEqual([...Array<string>(6).fill(ONE), TWO, TWO]);
  });

  it.each([
    ['pbx.example;weight=2', 'pbx.example;weight=2'],
    ['<sip:10.0.0.1 ; Weight = 0;transport=tcp>', '10.0.0.1:5060;transport=tcp;weight=0'],
  ])('are read from %s, and written back', (given, written) => {
    const [address] =
      configOf({ addresses: [given], balance: 'Hash' }, { to: 'spare' }).targets[0]?.addresses ?? [];
    expect(address && targetAddress.write(address)).toBe(written);
  });
});

it.each([
  [{ addresses: [`${ONE};weight=1.5`], balance: 'Hash' }, 'whole number from 0 to 1000'],
  [{ addresses: [`${ONE};weight=1;weight=2`], balance: 'Hash' }, 'two weights'],
  [{ addresses: [`${ONE};weight=2`] }, 'need balance'],
  [{ hashBy: 'CallingUser' }, 'needs balance: Hash'],
  [{ balance: 'Hash', hashBy: 'Header' }, 'needs the name of a header'],
  [{ balance: 'Hash', hashHeader: 'X-Room' }, 'needs hashBy: Header'],
])('a target with %j is refused', (agents, problem) => {
  expect(() => configOf(agents)).toThrow(problem);
});

describe('maxCallsPerAddress', () => {
  it('skips full addresses, and then goes to the overflow', async () => {
    const pod = new Caller({ maxCallsPerAddress: 1 }, { overflow: ['spare'] });
    expect(pod.calls(3)).toEqual([ONE, TWO, SPARE]);
    expect(await pod.metric('rehome_target_full_total{target="agents"}')).toBe(1);
    expect(await pod.metric('rehome_target_failed_total{target="agents"}')).toBe(0);
  });

  it('refuses with Retry-After, a CDR, a trace and a metric, until a call ends', async () => {
    const pod = new Caller({ maxCallsPerAddress: 1 });
    expect(pod.calls(3)).toEqual([ONE, TWO, '503']);
    expect(pod.sent.at(-1)?.text).toContain('Retry-After: 5');
    expect(pod.notes).toContain('in target agents, each available server has maxCallsPerAddress');
    expect(await pod.metric('rehome_drops_total{reason="server_call_limit"}')).toBe(1);
    expect(pod.cdrs).toMatchObject([{ cause: 'refused', rule: 'server_call_limit' }]);
    pod.answer(pod.sentTo(TWO)[0], 486);
    expect(pod.calls(1)).toEqual([TWO]);
  });

  it('refuses a new member of a conference whose server is full, instead of splitting it', () => {
    const pod = new Caller({ balance: 'Hash', maxCallsPerAddress: 2 }, { overflow: ['spare'] });
    const [first, ...others] = pod.calls(3);
    expect(others).toEqual([first, '503']);
    expect(pod.calls(1, { to: '200' })).toEqual([first === ONE ? TWO : ONE]);
  });
});

describe('balance: LeastCalls', () => {
  it('sends the repeat of a challenged INVITE to the server that has challenged it', () => {
    const pod = new Caller({ balance: 'LeastCalls' });
    const first = pod.call('challenged');
    const [other = ''] = pod.calls(2).filter((each) => each !== first);
    pod.calls(1);
    pod.answer(pod.sentTo(first)[0], 407);
    for (const request of pod.sentTo(other, 'INVITE')) pod.answer(request, 486);
    expect(pod.call('challenged', { cseq: 2 })).toBe(first);
    expect(pod.calls(1)).toEqual([other]);
  });

  it('tries each server once when they answer 503', () => {
    const pod = new Caller({ balance: 'LeastCalls' });
    const first = pod.call('x');
    pod.answer(pod.sentTo(first)[0], 503);
    pod.answer(pod.sentTo(first === ONE ? TWO : ONE)[0], 503);
    expect([ONE, TWO].map((each) => pod.sentTo(each, 'INVITE').length)).toEqual([1, 1]);
    expect(pod.finalStatuses).toHaveLength(1);
  });
});

describe('balance: Hash', () => {
  it('hashes the called user after rewriting, and says so in the trace and the preview', () => {
    const route = { rewrite: { requestUri: { prefixes: [{ strip: '0', add: '+49' }] } } };
    const pod = new Caller({ balance: 'Hash' }, route);
    expect(pod.call('one', { to: '0301' })).toBe(pod.call('two', { to: '+49301;npdi' }));
    expect(pod.notes.at(-1)).toContain('calls with the called user "+49301" have gone there');
    expect(previewInvite(invite('x', { to: '0301' }), pod.config, CALLER)).toMatchObject({
      addressBy: 'the hash of the called user "+49301", unless another server has calls with that key',
      sent: expect.stringContaining(`@${pod.call('three', { to: '0301' })}`),
    });
  });

  it('spreads calls that have no key', () => {
    const pod = new Caller({ balance: 'Hash', hashBy: 'CallingUser' });
    expect(new Set(pod.calls(12, { from: 'alice' })).size).toBe(1);
    expect(new Set(pod.calls(12, { from: 'anonymous' })).size).toBe(2);
  });
});
