import { describe, expect, test } from '@jest/globals';
import { parseKeyFile } from '../../../../src/schema/config/proxy-config-keys.ts';

const SECRET = 'sixteen-letters!';

function problemsIn(text: string): string[] {
  const parsed = parseKeyFile(text);
  return parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`);
}

describe('a key file', () => {
  test('has one key per line, with comments, spaces and either line ending', () => {
    expect(parseKeyFile(`# mesh\r\n\r\n  new \t ${SECRET} \r\nold another-secret-text\n`)).toEqual({
      ok: true,
      value: [
        { id: 'new', secret: SECRET },
        { id: 'old', secret: 'another-secret-text' },
      ],
    });
  });

  test.each([
    ['', 'mesh.keyFile CONFIG_REQUIRED'],
    ['\n# nothing\n', 'mesh.keyFile CONFIG_REQUIRED'],
    [`\n${'x'.repeat(20)}`, 'mesh.keyFile line 2 CONFIG_VALUE'],
    [`first ${SECRET} more`, 'mesh.keyFile line 1 CONFIG_VALUE'],
    ['first short', 'mesh.keyFile line 1.secret CONFIG_VALUE'],
    [`-- ${SECRET}`, 'mesh.keyFile line 1.id CONFIG_VALUE'],
    [`a ${SECRET}\na ${SECRET}`, 'mesh.keyFile line 2.id CONFIG_DUPLICATE'],
  ])('with the text %j has the problem %s', (text, place) => {
    expect(problemsIn(text)).toEqual([place]);
  });

  test('has all its problems reported at once', () => {
    expect(problemsIn('alone\nfirst short\n')).toHaveLength(2);
  });

  test('is not quoted in messages', () => {
    expect(JSON.stringify(parseKeyFile('onlyASecretThatIsLong'))).not.toContain('onlyASecret');
    expect(JSON.stringify(parseKeyFile('first hunter2'))).not.toContain('hunter2');
  });
});

test('the key file of the control API has public keys', () => {
  const key = 'A'.repeat(43);
  expect(parseKeyFile(`k1 ${key}\n`, 'control')).toEqual({ ok: true, value: [{ id: 'k1', secret: key }] });
  const parsed = parseKeyFile('k1 a-secret-of-the-mesh-0123456789\n', 'control');
  expect(parsed.ok ? [] : parsed.problems.map(({ path, code }) => `${path} ${code}`)).toEqual([
    'control.keyFile line 1 CONFIG_VALUE',
  ]);
});
