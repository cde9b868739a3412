import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../../../../scripts/repository.ts';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, CARRIER, tableOf } from './account-pod.ts';

const PHONE = { ...CALLER, address: '192.0.2.2' };

/** A pod with the routes under a heading of the recipe, at which phone 201 has registered. */
async function podFor(heading: string): Promise<AccountPod> {
  const [, section] = readFile('docs/configure/phones.md').split(`## ${heading}\n`);
  const [, yaml] = /```yaml\n([^`]*)/.exec(section);
  const { routes, targets } = parse(yaml.replaceAll('customers', 'public').replaceAll('outside', 'trunk'));
  const pod = new AccountPod(
    await tableOf('username,password\n201,a\n202,b\n203,c'),
    { routes, targets: [...targets, { name: 'carrier', addresses: [CARRIER.address] }] },
    { trusted: false },
  );
  pod.register(
    { from: '201', flow: PHONE, contact: '<sip:201@192.0.2.2>' },
    { username: '201', password: 'a' },
  );
  return pod;
}

test('with the recipe, a phone reaches another phone, and gets 480 if that is not registered', async () => {
  const pod = await podFor('Calls between phones');
  const dial = (user: string) =>
    pod.send(pod.authorised({ from: '202', user }, { username: '202', password: 'b' }))?.status;
  expect([dial('201'), dial('203')]).toEqual([undefined, 480]);
  expect(pod.invites).toEqual(['192.0.2.2:5060 sip:201@192.0.2.2']);
});

test('with the recipe, a softphone gets the call for its DID under its own name', async () => {
  const pod = await podFor('Sending a DID to a softphone');
  pod.send({ user: '+4930555201', flow: CARRIER });
  expect(pod.invites).toEqual(['192.0.2.2:5060 sip:201@192.0.2.2']);
});
