import { describe, expect, test } from '@jest/globals';
import { responseFlow, type Flow } from '../../../../src/proxy/transport/flow.ts';
import { message, requestText } from '../test-pod.ts';

const FLOW: Flow = { listener: 'public', transport: 'UDP', address: '192.0.2.1', port: 40_000 };

describe('the response to a request (RFC 3261 §18.2.2)', () => {
  test.each([
    ['the port of the request if it has rport', '192.0.2.1:5070;rport', FLOW],
    ['the port of its sent-by without rport', '192.0.2.1:5070', { ...FLOW, port: 5070 }],
    ['port 5060 if the sent-by has none', '192.0.2.1', { ...FLOW, port: 5060 }],
    ['its maddr', '192.0.2.1;maddr=192.0.2.7;rport', { ...FLOW, address: '192.0.2.7', port: 5060 }],
    ['its source if the maddr is in another network', '192.0.2.1;maddr=198.51.100.7;rport', FLOW],
    ['its source if the maddr is a group', '192.0.2.1;maddr=224.0.1.75;rport', FLOW],
    ['its source if the maddr is a host name', '192.0.2.1;maddr=a.example;rport', FLOW],
    ['its source if the maddr would be this machine', '192.0.2.1;maddr=127.0.0.1;rport', FLOW],
  ])('goes over UDP to %s', (_title, sentBy, flow) => {
    const request = requestText('OPTIONS', 'sip:a@b').replace('UDP 192.0.2.1', `UDP ${sentBy}`);
    expect(responseFlow(message(request), FLOW, 'Auto')).toEqual(flow);
  });

  test.each(['INVITE', 'REGISTER', 'REFER', 'MESSAGE'])(
    '%s cannot take the address of a neighbour by maddr',
    (method) => {
      const request = requestText(method, 'sip:a@b').replace('UDP 192.0.2.1', '$&;maddr=192.0.2.7;rport');
      expect(responseFlow(message(request), FLOW, 'Auto')).toEqual(FLOW);
    },
  );

  test.each([
    ['Auto', '192.168.6.103:5060', FLOW.port],
    ['Auto', '198.51.100.7', FLOW.port],
    ['Auto', 'x7k.invalid', FLOW.port],
    ['Auto', 'laptop.local:5070', FLOW.port],
    ['Auto', 'pbx.example.com:5070', 5070],
    ['Auto', 'pbx.voice.svc.cluster.local:5070', 5070],
    ['Source', '192.0.2.1:5070', FLOW.port],
    ['Contact', '192.168.6.103:5070', 5070],
  ] as const)(
    'goes, without rport and with reach %s, for the sent-by %s to port %d',
    (reach, sentBy, port) => {
      const request = requestText('OPTIONS', 'sip:a@b').replace('UDP 192.0.2.1', `UDP ${sentBy}`);
      expect(responseFlow(message(request), FLOW, reach)).toEqual({ ...FLOW, port });
    },
  );

  test('goes to the port of a sent-by that is another spelling of its IPv6 source', () => {
    const request = requestText('OPTIONS', 'sip:a@b').replace('192.0.2.1', '[2001:DB8:0::1]:5070');
    expect(responseFlow(message(request), { ...FLOW, address: '2001:db8::1' }, 'Auto').port).toBe(5070);
  });

  test('goes over TCP on the connection of the request', () => {
    const tcp: Flow = { ...FLOW, transport: 'TCP' };
    expect(responseFlow(message(requestText('OPTIONS', 'sip:a@b')), tcp, 'Auto')).toBe(tcp);
  });
});
