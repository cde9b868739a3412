import { describe, expect, test } from '@jest/globals';
import { usableRouting } from '../../../../../src/proxy/routing/routes/usable-routing.ts';
import { parseProxyConfig, type ProxyConfig } from '../../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../../../schema/sample-document.ts';

type Routing = Pick<ProxyConfig, 'routes' | 'targets'>;

/** Routes as `FROM>TO>VIA`. */
function routing(...routes: string[]): Routing {
  const fields = routes.map((each) => each.split('>'));
  const names = fields.flatMap(([from = '', , via = '']) => [from, via]);
  const parsed = parseProxyConfig(
    sampleDocument({
      listeners: [...new Set(names)].map((name, index) => ({ name, bind: '127.0.0.1', port: 5060 + index })),
      routes: fields.map(([from, to, via]) => ({ from, to, via })),
      targets: [...new Set(fields.map(([, to]) => to))].map((name) => ({ name, addresses: ['127.0.0.9'] })),
    }),
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

function used(desired: Routing, former: Routing): string[] {
  const { routes, targets } = usableRouting(desired, former, ['public', 'internal']);
  for (const { to } of routes) expect(targets.map(({ name }) => name)).toContain(to);
  return routes.map(({ from, to, via }) => `${from}>${to}>${via}`);
}

describe('a pod without some listeners of the desired routes', () => {
  const former = routing('public>pbx>internal', 'internal>trunk>public');

  test('uses the desired routes if it has all of their listeners', () => {
    const desired = routing('public>new>internal');
    expect(usableRouting(desired, former, ['public', 'internal'])).toBe(desired);
  });

  test('keeps the former routes from a listener that was renamed', () => {
    expect(used(routing('outside>pbx>internal', 'internal>other>internal'), former)).toEqual([
      'internal>other>internal',
      'public>pbx>internal',
    ]);
  });

  test('keeps the former routes that send from a listener that was renamed', () => {
    expect(used(routing('public>new>core', 'core>trunk>public'), former)).toEqual([
      'public>pbx>internal',
      'internal>trunk>public',
    ]);
  });
});
