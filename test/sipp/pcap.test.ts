import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { pcapOf } from '../../src/cli/trace/pcap.ts';
import type { Ladder, LadderMessage } from '../../src/schema/reports/ladder.ts';

const START_MS = Date.parse('2026-03-02T09:14:07.125Z');
const FIELDS = [
  'sip.Call-ID',
  'frame.time_epoch',
  '_ws.col.Source',
  'udp.srcport',
  '_ws.col.Destination',
  'udp.dstport',
  'sip.from.display.info',
  'sdp.media.port',
  'udp.checksum.status',
  'ip.checksum.status',
  '_ws.malformed',
];
const GOOD = '1';

/** Transport, the pod's address and port, the caller's address, and bytes of padding. */
const CASES = [
  ['UDP', '203.0.113.1', 5060, '192.0.2.1', 0],
  ['UDP', '2001:db8::1', 15_060, '2001:db8::2', 3_001],
  ['TCP', '203.0.113.1', 5060, '192.0.2.1', 60_000],
  ['TLS', '203.0.113.1', 5061, '192.0.2.1', 1],
  ['TLS', '2001:db8::1', 5061, '2001:db8::2', 60_000],
  ['WS', '203.0.113.1', 80, '192.0.2.1', 0],
  ['WS', '2001:db8::1', 8080, '2001:db8::2', 0],
  ['WSS', '203.0.113.1', 443, '192.0.2.1', 9_000],
] as const;

function invite(
  [transport, address, port, caller, padding]: (typeof CASES)[number],
  index: number,
): LadderMessage {
  const sdp = `v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=-${'-'.repeat(padding)}\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n`;
  const text =
    `INVITE sip:bob@example.com SIP/2.0\r\nVia: SIP/2.0/${transport} a.example;branch=z9hG4bK1\r\n` +
    `From: "Jürgen" <sip:a@example.com>;tag=1\r\nTo: <sip:bob@example.com>\r\nCall-ID: call-${String(index)}\r\n` +
    `CSeq: 1 INVITE\r\nContent-Type: application/sdp\r\nContent-Length: ${String(sdp.length)}\r\n\r\n${sdp}`;
  return {
    kind: 'message',
    atMs: START_MS + index * 1_000,
    repeatsAtMs: index === 0 ? [START_MS + 1_500] : [],
    source: { address: caller, port: 51_234 },
    destination: { address, port },
    transport,
    text,
    encoding: 'utf8',
  } as LadderMessage;
}

test('tshark reads each message of a pcap as SIP, whatever its transport, port and size', () => {
  const ladders = CASES.map((each, index) => ({ rows: [{ kind: 'gap' }, invite(each, index)] }) as Ladder);
  const options = ['-n', '-o', 'udp.check_checksum:TRUE', '-o', 'ip.check_checksum:TRUE', '-T', 'fields'];
  // tshark reads from a pipe, but not from the socket that Node.js gives it.
  const output = execFileSync(
    'sh',
    ['-c', 'cat | tshark -r - "$@"', 'sh', ...options, ...FIELDS.flatMap((field) => ['-e', field])],
    {
      input: pcapOf(ladders),
      encoding: 'utf8',
      stdio: 'pipe',
    },
  );
  const rowOf = (index: number, afterMs = index * 1_000): string => {
    const [, address = '', port, caller] = CASES[index] ?? [];
    const time = `${((START_MS + afterMs) / 1_000).toFixed(3)}000000`;
    const ipChecksum = address.includes(':') ? '' : GOOD;
    return [
      `call-${String(index)}`,
      time,
      caller,
      51_234,
      address,
      port,
      '"Jürgen"',
      4000,
      GOOD,
      ipChecksum,
      '',
    ].join('\t');
  };
  const expected = CASES.map((_each, index) => rowOf(index)).toSpliced(2, 0, rowOf(0, 1_500));
  expect(output.split('\n')).toEqual([...expected, '']);
}, 60_000);
