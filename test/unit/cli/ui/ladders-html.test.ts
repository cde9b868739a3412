import { expect, test } from '@jest/globals';
import { laddersHtml } from '../../../../src/cli/ui/ladders-html.ts';
import type { Ladder } from '../../../../src/schema/reports/ladder.ts';

/** A ladder with this text in each of its strings that come from the network. */
function ladderOf(text: string): Ladder {
  const at = { address: text, port: 5060 };
  return {
    callId: text,
    method: text,
    from: text,
    to: text,
    startMs: 0,
    status: 403,
    columns: [
      { role: 'caller', name: text, address: text, transport: 'UDP' },
      { role: 'pod', name: text, address: text },
    ],
    rows: [
      {
        kind: 'message',
        atMs: 1250,
        from: 1,
        to: 0,
        label: text,
        status: 403,
        cseq: text,
        callId: text,
        isOwn: true,
        repeatsAtMs: [1750, 2750],
        marks: [text],
        transport: 'UDP',
        source: at,
        destination: at,
        text: `SIP/2.0 403 ${text}\r\nCSeq: 1 INVITE\r\n\r\n`,
        encoding: 'utf8',
      },
      { kind: 'decision', atMs: 2000, column: 1, code: 'refused', text },
      { kind: 'gap', atMs: 3000, text },
    ],
    outcome: { state: 'failed', text },
  };
}

function tagsOf(html: string): string[] {
  return html.match(/<[^>]*>/g) ?? [];
}

test('the file has every message, and needs neither scripts nor other files', async () => {
  const html = await laddersHtml([ladderOf('Forbidden')], ['edge-2: no answer']);
  expect(html).toContain('<pre>SIP/2.0 403 Forbidden\nCSeq: 1 INVITE</pre>');
  expect(html).toContain('sent 3 times');
  expect(html).toContain('2 retransmissions: +0.500 s, +1.500 s');
  expect(html).toContain('edge-2: no answer');
  expect(html).toContain("default-src 'none'");
  expect(html).not.toMatch(/<script|<link|src=|href=|url\(|@import/);
});

test.each([
  '<img src=x onerror=alert(1)>',
  '"><script>alert(1)</script>',
  '</pre></style><!--',
  '\u001b[2J\u009b\u0007',
])('the text %j adds no markup and no control characters to the file', async (text) => {
  const html = await laddersHtml([ladderOf(text)], [text]);
  expect(tagsOf(html)).toEqual(tagsOf(await laddersHtml([ladderOf('a')], ['a'])));
  expect(html.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
});
