import { expect, test } from '@jest/globals';
import { exampleCommand } from '../../../../../src/proxy/admin/problems/example-command.ts';

test.each([
  ['a84b-4c@192.0.2.1:5060', '--call-id a84b-4c@192.0.2.1:5060'],
  ['a(1)[b]*', "--call-id 'a(1)[b]*'"],
  ...["a';reboot;'", 'a`reboot`', 'a$(reboot)', 'a\\', '--follow', 'a b', ''].map((id) => [id, '--since 5m']),
])('the example for the Call-ID %j is rehome trace %s', (callId, options) => {
  expect(exampleCommand(callId).split('rehome trace ')[1]).toBe(options);
});
