import { describe, expect, test } from '@jest/globals';
import {
  HepEncoder,
  PAYLOAD,
  type HepContent,
} from '../../../../../../src/proxy/admin/trace/hep/hep-encoder.ts';
import { chunksOf } from '../../../../../hep-collector.ts';

const CONTENT: HepContent = {
  kind: PAYLOAD.sip,
  atMs: 0x60_00_00_00 * 1000 + 250.5,
  protocol: 'UDP',
  source: { address: '192.0.2.1', port: 5060 },
  destination: { address: '10.0.0.9', port: 65_535 },
  correlationId: 'id',
  payload: 'B\xff',
};

function hexOf(changes: Partial<HepContent>, password?: string): Record<number, string> {
  const chunks = chunksOf(new HepEncoder('a', password).encode({ ...CONTENT, ...changes }));
  return Object.fromEntries([...chunks].map(([type, value]) => [type, value.toString('hex')]));
}

describe('HepEncoder', () => {
  test('writes each chunk in the size of the specification', () => {
    expect(hexOf({}, 'ä')).toEqual({
      1: '02',
      2: '11',
      3: 'c0000201',
      4: '0a000009',
      7: '13c4',
      8: 'ffff',
      9: '60000000',
      10: (250_500).toString(16).padStart(8, '0'),
      11: '01',
      12: expect.stringMatching(/^[0-7][0-9a-f]{7}$/),
      14: 'c3a4',
      15: '42ff',
      17: '6964',
      19: '61',
    });
  });

  test('writes both addresses as IPv6 if one is', () => {
    const chunks = hexOf({ protocol: 'TCP', source: { address: '2001:db8::1', port: 1 } }, 'key');
    expect(chunks).toMatchObject({
      1: '0a',
      2: '06',
      5: '20010db8000000000000000000000001',
      6: '00000000000000000000ffff0a000009',
      15: '42ff',
    });
    expect(chunks[3]).toBeUndefined();
  });

  test('gives an advertised name an address that no network uses', () => {
    expect(hexOf({ source: { address: 'sip.example', port: 1 } })[3]).toMatch(/^c612....$/);
  });

  test('cuts off the payload that does not fit into a datagram', () => {
    const long = { ...CONTENT, correlationId: 'i'.repeat(8_000), payload: 'a'.repeat(65_536) };
    const packet = new HepEncoder('a').encode(long);
    expect(packet).toHaveLength(65_507);
    expect(chunksOf(packet).get(15)?.toString()).toMatch(/^a{64000,}$/);
  });
});
