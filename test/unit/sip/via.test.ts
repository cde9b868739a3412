import { describe, expect, jest, test } from '@jest/globals';
import { parseVia } from '../../../src/sip/index.ts';
import { Parameters } from '../../../src/sip/parameters.ts';

describe('parseVia', () => {
  test.each([
    [
      'SIP/2.0/udp Host.Example:5070;branch=z9hG4bK1;received=192.0.2.1;rport=5060;maddr=224.2.0.1',
      ['UDP', 'host.example', 5070, '192.0.2.1', 5060],
    ],
    ['SIP/2.0/UDP h:50 ;x=y', ['UDP', 'h', 50, '', undefined]],
    ['SIP/2.0/TCP h', ['TCP', 'h', undefined, '', undefined]],
    ['SIP/2.0/UDP h;rport', ['UDP', 'h', undefined, '', 0]],
    ['SIP  /  2.0 /\tUDP   192.0.2.2 : 5061 ;  rport  =  7', ['UDP', '192.0.2.2', 5061, '', 7]],
    ['SIP/2.0/UDP  [::1] ;x', ['UDP', '::1', undefined, '', undefined]],
    ['SIP/2.0/UDP [::1] : 5060', ['UDP', '::1', 5060, '', undefined]],
    ['SIP / 2.0 / UDP\t[::1]', ['UDP', '::1', undefined, '', undefined]],
    [
      'SIP/2.0/UDP [2001:DB8::9]:6050;received=[2001:db8::1]',
      ['UDP', '2001:db8::9', 6050, '2001:db8::1', undefined],
    ],
    [
      'SIP/2.0/UDP [::ffff:192.0.2.10];received=2001:db8::1',
      ['UDP', '::ffff:192.0.2.10', undefined, '2001:db8::1', undefined],
    ],
  ])('splits %s into its parts', (value, parts) => {
    const via = parseVia(value);
    expect([via?.transport, via?.host, via?.port, via?.received, via?.rport]).toEqual(parts);
  });

  test.each([
    ';branch=z9hG4bK1',
    ';branch=z9hG4bK1;rport',
    ';rport;branch=z9hG4bK1',
    ';branch=z9hG4bK1;rport=5062;received=192.0.2.1',
    ';rport=1;branch=z9hG4bK1;rport=2',
    ';branch=z9hG4bK1;rport=',
    ';branch=z9hG4bK1;rport5',
  ])('reads %s in the usual form as in any other', (params) => {
    const usual = parseVia(`SIP/2.0/UDP host.example:5070${params}`);
    expect(usual?.branch).toBe('z9hG4bK1');
    expect(parseVia(`SIP / 2.0 / udp Host.Example:5070${params}`)).toMatchObject({ ...usual });
  });

  test('searches no parameter of an unusual Via before it is used', () => {
    const search = jest.spyOn(Parameters.prototype, 'get');
    expect(parseVia(`SIP/2.0/UDP h${';r'.repeat(8000)}`)?.host).toBe('h');
    expect(search).not.toHaveBeenCalled();
    search.mockRestore();
  });

  test.each([
    '',
    'SIP/2.0',
    'SIP/2.0/UDP',
    'SIP/2.0/UDP ',
    'SIP/2.0/U@P h',
    'SIP/2.0/UDP/x h',
    'SIP/2.0 UDP h',
    'SIP/2.0/UDP h:99999',
    'SIP/2.0/UDP h:99999;branch=x',
    'SIP/2.0/UDP 2001:db8::1',
    'SIP/2.0/UDP h i',
    'SIP/2.0/UDP h;;branch=x',
    'SIP/2.0/UDP h;',
    'SIP/2.0/UDP ;branch=x',
  ])('rejects %j', (value) => {
    expect(parseVia(value)).toBeUndefined();
  });
});
