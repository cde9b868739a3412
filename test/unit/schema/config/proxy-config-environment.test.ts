import { describe, expect, test } from '@jest/globals';
import { expandEnvironment, podEnvironment } from '../../../../src/schema/config/proxy-config-environment.ts';

const ENVIRONMENT = { POD_IP: '10.1.0.7', POD_NAME: 'edge-0', ZONE: '' };

function expanded(document: unknown): unknown {
  return expandEnvironment(document, ENVIRONMENT).document;
}

describe('$(NAME)', () => {
  test('is replaced in texts at any depth, and nowhere else', () => {
    const document = {
      pod: '$(POD_NAME)',
      list: [{ bind: '$(POD_IP):5060' }, 5, true, null],
      '$(POD_IP)': 'key',
    };
    expect(expandEnvironment(document, ENVIRONMENT)).toEqual({
      document: { pod: 'edge-0', list: [{ bind: '10.1.0.7:5060' }, 5, true, null], '$(POD_IP)': 'key' },
      problems: [],
    });
  });

  test.each([
    ['$(POD_NAME)/$(POD_IP)', 'edge-0/10.1.0.7'],
    ['$(ZONE)', ''],
    ['$$(POD_IP)', '$(POD_IP)'],
    ['$POD_IP ${POD_IP} $() $(1)', '$POD_IP ${POD_IP} $() $(1)'],
  ])('expands %s to %j', (text, expected) => {
    expect(expanded(text)).toBe(expected);
  });

  test('gets brackets around an IPv6 address only before a port', () => {
    const environment = { POD_IP: 'fd00::7' };
    expect(expandEnvironment(['$(POD_IP):5060', '$(POD_IP)'], environment).document).toEqual([
      '[fd00::7]:5060',
      'fd00::7',
    ]);
  });

  test('is not expanded inside a value', () => {
    expect(expandEnvironment('$(A)', { A: '$(B)', B: 'no' }).document).toBe('$(B)');
  });

  test('stays and is reported when the name is unknown', () => {
    expect(expandEnvironment({ mesh: { bind: '$(POD_PI):1' } }, ENVIRONMENT)).toEqual({
      document: { mesh: { bind: '$(POD_PI):1' } },
      problems: [
        {
          path: 'mesh.bind',
          code: 'CONFIG_VALUE',
          message: '$(POD_PI) is not in the environment; did you mean $(POD_IP)?',
        },
      ],
    });
  });

  test.each(['constructor', '__proto__', 'toString'])(
    'does not find %s in the prototype of an object',
    (name) => {
      expect(expandEnvironment(`$(${name})`, ENVIRONMENT).problems).toHaveLength(1);
    },
  );
});

test('a config file can use only the variables that the manifest of a pod sets', () => {
  const given = { POD_IP: '10.1.0.7', ADVERTISE_PUBLIC: 'sip.example', HOME: '/root', ZONE: undefined };
  expect(podEnvironment(given)).toEqual({ POD_IP: '10.1.0.7', ADVERTISE_PUBLIC: 'sip.example' });
});
