import { expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { listenerProblems } from '../../../../../src/proxy/admin/problems/setting-problems.ts';
import { proxyConfig } from '../../fakes.ts';

function configWith(sources, rewrite?) {
  return proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', accounts: { file: 'accounts.csv' }, sources },
      { name: 'trunk', bind: '10.0.0.1', sources: ['any'] },
    ],
    routes: [{ from: 'public', to: 'carrier', via: 'trunk', rewrite }],
    targets: [{ name: 'carrier', addresses: ['192.0.2.1'], rewrite }],
  });
}

test.each(['any', 'ANY', '0.0.0.0/0', '10.0.0.0/0', '128.0.0.0/1', '::/0', '2000::/3', '::ffff:0:0/96'])(
  '%s beside accounts is a warning and a problem',
  (source) => {
    const config = configWith(['192.0.2.0/24', source]);
    const what = expect.stringContaining('strangers can call');
    expect(warningsAbout(config)).toEqual([what]);
    expect(listenerProblems(config.listeners)).toEqual([
      { kind: 'OpenToStrangers', subject: 'public', what },
    ]);
  },
);

test.each([[undefined], [['10.0.0.0/8', 'fd00::/8', '2001:db8::/32', '::1/128', 'pbx.example']]])(
  'a listener with accounts and the sources %j gets no advice',
  (sources) => {
    expect(warningsAbout(configWith(sources))).toEqual([]);
  },
);

const withHeader = (value) =>
  warningsAbout(configWith(undefined, { setHeaders: [{ name: 'X-Note', value }] }));

test.each(['{callee}', '{Account}', '{ caller }', '{Header:To}', '{header: To}', '{header:}', '{call-id}'])(
  'the unknown placeholder %s gets a warning',
  (unknown) => {
    expect(withHeader(`{caller};to=${unknown}`)).toEqual(
      ['routes', 'targets'].map((list) =>
        expect.stringContaining(`${list}[0].rewrite.setHeaders[0]: ${unknown} is not`),
      ),
    );
  },
);

test('placeholders, JSON and UUIDs in a header get no warning', () => {
  expect(withHeader('{"to":"{header:To}","id":"{f81d4fae-7dec-11d0-a765-00a0c91e6bf6}","more":{}}')).toEqual(
    [],
  );
});
