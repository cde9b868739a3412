import { readTraceSearch } from '../../proxy/admin/trace/trace-query.ts';
import { sharedWork } from '../../runtime/shared-work.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import type { ClusterSource } from '../pods/find-pods.ts';
import { sinceMs } from '../calls/since.ts';
import { findLadders, type FoundLadders } from '../trace/find-ladders.ts';
import { pcapOf } from '../trace/pcap.ts';
import { listCalls } from './call-list.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { compiled } from './compiled.ts';
import { laddersHtml } from './ladders-html.ts';
import type { Content, Resources } from './ui-server.ts';

/** The least time between two rounds of questions to the pods, however many pages are open. */
const LOOK_PAUSE_MS = 250;
/** The most ladders that one search returns. */
const MAX_LADDERS = 20;
/** The filters that the page may pass to the pods. `secrets` is not among them, so it cannot have secrets unmasked. */
const SEARCH_KEYS = ['party', 'callId', 'endpoint', 'status', 'since', 'until', 'method'];

const INDEX = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Rehome</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="page.css">
<script src="page.js" defer></script>
<body><noscript>This page needs JavaScript. "rehome status" and "rehome trace" show the same.</noscript></body>
</html>
`;

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16">
<rect width="16" height="16" rx="4" fill="#2563eb"/>
<path d="M3.5 8h8M8.5 4.5 12 8l-3.5 3.5" fill="none" stroke="#fff" stroke-width="1.8"/>
</svg>`;

/** The page, and the answers that it asks for. */
export async function uiResources(source: ClusterSource): Promise<Resources> {
  const findPods = source.pods;
  const [script, style] = await Promise.all([compiled('main.ts'), compiled('page.css')]);
  const watch = new ClusterWatch(source, () => performance.now());
  const look = sharedWork(() => watch.look(), LOOK_PAUSE_MS);
  const search = async (form: URLSearchParams): Promise<FoundLadders> => {
    const query = ladderQuery(form);
    return findLadders(await findPods(), query);
  };
  const ticket = async (form: URLSearchParams): Promise<Content> => {
    const { ladders, failures } = await search(form);
    return text('text/html', await laddersHtml(ladders, failures));
  };
  const calls = async (form: URLSearchParams): Promise<Content> => {
    const knownMs = Number(form.get('known')) || 0;
    form.delete('known');
    return json(await listCalls(await findPods(), ladderQuery(form), knownMs));
  };
  return new Map<string, (query: URLSearchParams) => Content | Promise<Content>>([
    ['', () => text('text/html', INDEX)],
    ['icon.svg', () => text('image/svg+xml', ICON)],
    ['page.css', () => text('text/css', style)],
    ['page.js', () => text('text/javascript', script)],
    ['cluster', async () => json(await look())],
    ['ladders', async (form) => json(await search(form))],
    ['ladders.html', ticket],
    [
      'ladders.pcap',
      async (form) => ({ type: 'application/vnd.tcpdump.pcap', body: pcapOf((await search(form)).ladders) }),
    ],
    ['calls', calls],
  ]);
}

/** Converts the page's search form into a query for the pods. Throws UsageError. */
function ladderQuery(form: URLSearchParams): URLSearchParams {
  const query = new URLSearchParams({ limit: String(form.has('callId') ? 1 : MAX_LADDERS) });
  for (const [key, value] of form) {
    if (!SEARCH_KEYS.includes(key)) throw new UsageError(`no such filter: ${key}`);
    query.set(key, key === 'since' || key === 'until' ? String(sinceMs(value, Date.now(), key)) : value);
  }
  const search = readTraceSearch(query, Date.now());
  if (typeof search === 'string') throw new UsageError(search);
  return query;
}

function text(type: string, body: string): Content {
  return { type: `${type}; charset=utf-8`, body };
}

function json(value: object): Content {
  return text('application/json', JSON.stringify(value));
}
