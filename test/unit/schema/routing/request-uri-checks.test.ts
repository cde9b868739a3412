import { expect, test } from '@jest/globals';
import { DocumentPosition } from '../../../../src/schema/base/document-position.ts';
import type { Problem } from '../../../../src/schema/base/problem.ts';
import { checkRequestUriPatterns } from '../../../../src/schema/routing/request-uri-checks.ts';

function problemsOf(requestUri: string): Problem[] {
  const at = new DocumentPosition();
  checkRequestUriPatterns([{}, { match: { requestUri } }], at);
  return at.problems;
}

const MISTAKES: Readonly<Record<string, readonly string[]>> = {
  'is empty': [' ', 'sip:'],
  'regular expression': [
    String.raw`^\+4930[0-9]+@.*`,
    String.raw`\+4930\d*`,
    '^sip:030',
    '+4930.*',
    '.*@example.com',
    '*@.*',
    '/030/',
    '110$',
    '1[0-9]{2}',
  ],
  'in requestUris': ['110|112', '(030|040)*', '+49*,+33*', '+49*@*, +33*@*', '*@a,b'],
  'dial plan': [
    '+4930XXXXXX@*',
    '_4930.',
    '_X.',
    '_100',
    '1xx',
    '10X',
    'NXXNXXXXXX',
    '0Z.',
    '4930.',
    '+4930!',
    '+4930%',
    '1??',
    '[1-5]*',
  ],
  negated: ['!+49*'],
  parameters: ['+49*@*;user=phone', '*;transport=tcp', '*@b:5060;lr', 'tel:1;phone-context=b', '*@b?x=y'],
  'has no host': ['tel:+49*@example.com'],
  spaces: ['030 123*', '"bob"', 'Bob <sip:bob@b>'],
  escape: ['bob%'],
  passwords: ['bob:secret@b', 'mailto:bob@b'],
  'match.source': ['*@10.0.0.0/24'],
  'must come a host': ['*@b:99999', '*@b:sip', '*@2001:db8:*'],
};

test.each(Object.entries(MISTAKES).flatMap(([cause, patterns]) => patterns.map((each) => [each, cause])))(
  'the pattern %j is reported with "%s"',
  (pattern, cause) => {
    const message = expect.stringContaining(cause);
    expect(problemsOf(pattern)).toMatchObject([
      { path: 'routes[1].match.requestUri', code: 'CONFIG_VALUE', message },
    ]);
  },
);

test.each([
  '*',
  '+4930123456',
  '+49 30 12*',
  '+1.555.*',
  'sip:+4930*@*',
  '+4930@10.0.0.7:5060',
  '10.0.0.*',
  '10.*',
  '*@10.*',
  '*.example.com',
  'john.*@*',
  '1001.*@*',
  'x*',
  'x100',
  '100,1*@*',
  '+4930123,,45',
  'maxx',
  '_*',
  '_test@*',
  '#31*',
  '%23*',
  '*;tgrp=a*@*',
  '*;phone-context=b*',
  '[2001:db8::1]',
  '*@[2001:db8:*',
  '*@*:db8:*',
  '*@2001:db8::1',
  'urn:service:sos*',
  'tel:+49*',
])('the pattern %j is valid', (pattern) => {
  expect(problemsOf(pattern)).toEqual([]);
});
