import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readProxyConfig } from '../../../../src/cli/config-file/proxy-config-file.ts';
import { configsOfInit } from '../../../init-files.ts';

let folder;
const read = (environment = {}) => readProxyConfig(join(folder, 'config.yaml'), environment);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-environment-'));
  const shared = { ...configsOfInit()[0], pod: '$(POD_NAME)', http: { bind: '$(POD_IP):9090' } };
  writeFileSync(join(folder, 'config.yaml'), JSON.stringify(shared));
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each([
  'POD_NAME=edge-1\nPOD_IP=10.0.0.12',
  'POD_NAME=edge-1\rPOD_IP=10.0.0.12\r',
  '\ufeffPOD_NAME=edge-1\r\nPOD_IP=10.0.0.12\r\n',
  Buffer.from('\ufeffPOD_NAME=edge-1\r\nPOD_IP=10.0.0.12\r\n', 'utf16le'),
  Buffer.from('OWNER=Müller\nPOD_NAME=edge-1 # Zürich\nPOD_IP=10.0.0.12', 'latin1'),
  "; it's the second machine\n\n POD_NAME = \"edge-1\"\n# POD_IP=10.0.0.11\nPOD_IP='10.0.0.12' \n",
])('a config gets its variables from the file %j beside it', (text) => {
  writeFileSync(join(folder, 'environment'), text);
  expect(read().value).toMatchObject({ pod: 'edge-1', http: { bind: { address: '10.0.0.12' } } });
});

test('a variable of the process takes precedence over that file', () => {
  writeFileSync(join(folder, 'environment'), 'POD_NAME=edge-1\nPOD_IP=10.0.0.12\n');
  expect(read({ POD_NAME: 'edge-2' }).value.pod).toBe('edge-2');
});

test('a file of variables that cannot be read is a problem only if a variable is missing', () => {
  mkdirSync(join(folder, 'environment'));
  expect(read().problems[0]).toMatchObject({
    code: 'CONFIG_UNREADABLE',
    message: expect.stringContaining('environment'),
  });
  expect(read({ POD_NAME: 'edge-2', POD_IP: '10.0.0.13' }).ok).toBe(true);
});

test('a variable in use that did not decode is refused with its line', () => {
  writeFileSync(join(folder, 'environment'), 'POD_IP=10.0.0.12\r\nPOD_NAME=zürich-1\r\n', 'latin1');
  expect(read().problems[0].message).toMatch(/environment:2: .*save the file as UTF-8/);
});
