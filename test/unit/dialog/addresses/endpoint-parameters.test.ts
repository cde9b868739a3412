import { expect, test } from '@jest/globals';
import { endpointParameters } from '../../../../src/dialog/addresses/endpoint-parameters.ts';

test.each([
  ['sip:+1;tgrp=a@192.0.2.1;user=phone;line=7', ';user=phone;line=7'],
  ['sip:a@192.0.2.1;Transport=TCP;maddr=b;ob;rh=1;x', ';x'],
  ['sip:a@b;gr=urn:uuid:1;pn-prid=secret;alias=b~5060~1', ''],
  ['sip:a@b;x-node=10.0.0.7:5060;y=[2001:db8::1]', ''],
  ['tel:+1;ext=2', ''],
])('of the Contact %s, the other end sees "%s"', (uri, expected) => {
  expect(endpointParameters(uri)).toBe(expected);
});
