import { expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { proxyConfig } from '../../fakes.ts';

function configWith(rewrite) {
  return proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', accounts: { file: 'accounts.csv' } },
      { name: 'trunk', bind: '10.0.0.1', sources: ['any'] },
    ],
    routes: [{ from: 'public', to: 'carrier', via: 'trunk', rewrite }],
    targets: [{ name: 'carrier', addresses: ['192.0.2.1'], rewrite }],
  });
}

const withHeader = (value) => warningsAbout(configWith({ setHeaders: [{ name: 'X-Note', value }] }));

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
