import { expect, test } from '@jest/globals';
import { CallSources } from '../../../../../src/proxy/b2bua/admission/call-sources.ts';
import { NamedSources } from '../../../../../src/proxy/transport/named-sources.ts';

const TARGET = '10.0.0.9';

/** Whether a listener with these sources admits an address, and whether its config names it. */
function judge(sources: readonly string[] | undefined, address: string): [boolean, boolean] {
  const targets = { has: (given: string) => given === TARGET, replace: () => undefined };
  const named = new NamedSources(
    [{ name: 'public', sources }],
    targets,
    {
      has: () => false,
      replace: () => undefined,
    },
    { callersAt: () => undefined, isFacedBy: () => false },
  );
  const all = new CallSources(named);
  const flow = { listener: 'public', transport: 'UDP', address, port: 5060 } as const;
  return [all.admits(flow), all.isNamed(flow)];
}

test.each([
  [undefined, TARGET, [true, true]],
  [undefined, '192.0.2.1', [false, false]],
  [['any'], '192.0.2.1', [true, false]],
  [['any'], TARGET, [true, true]],
  [['any', '192.0.2.0/24'], '192.0.2.1', [true, true]],
  [['192.0.2.0/24'], '192.0.2.1', [true, true]],
  [['192.0.2.0/24'], '192.0.3.1', [false, false]],
  [['192.0.2.0/24'], TARGET, [false, true]],
  [['2001:db8::/32', '192.0.2.7'], '2001:db8::1', [true, true]],
  [['2001:db8::/32', '192.0.2.7'], '192.0.2.7', [true, true]],
  [['0.0.0.0/0'], '2001:db8::1', [false, false]],
] as const)(
  'a listener with the sources %j judges %s as [admitted, named] %j',
  (sources, address, judged) => {
    expect(judge(sources, address)).toEqual(judged);
  },
);
