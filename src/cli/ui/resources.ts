import { BoundedMap } from '../../common/bounded-map.ts';
import { readTraceSearch } from '../../proxy/admin/trace/trace-query.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import type { PodSource } from '../pods/ask-pods.ts';
import type { ClusterSource } from '../pods/find-pods.ts';
import { findLadders } from '../trace/find-ladders.ts';
import type { CallList } from './answers.ts';
import { listCalls } from './call-list.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { compiled } from './compiled.ts';
import { KeptCall } from './kept-call.ts';
import type { Content, Resource, Resources } from './ui-server.ts';

/** The number of opened calls whose messages outlive their pods. */
const MAX_KEPT_CALLS = 20;

const INDEX = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Rehome</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="ladder.css">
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
  const [script, pageStyle, ladderStyle] = await Promise.all([
    compiled('main.ts'),
    compiled('page.css'),
    compiled('ladder.css'),
  ]);
  const watch = new ClusterWatch(source, () => performance.now());
  const keptCalls = new BoundedMap<string, KeptCall>({ count: MAX_KEPT_CALLS });
  const ladders: Resource = async (query, signal) => {
    checkFilters(query, ['callId']);
    const callId = query.get('callId') ?? '';
    const memory = keptCalls.get(callId) ?? new KeptCall();
    keptCalls.set(callId, memory);
    const search = new URLSearchParams({ callId, limit: '1' });
    return json(await findLadders(await watch.proxies(signal), search, { memory }));
  };
  return new Map<string, Resource>([
    ['', () => text('text/html', INDEX)],
    ['icon.svg', () => text('image/svg+xml', ICON)],
    ['ladder.css', () => text('text/css', ladderStyle)],
    ['page.css', () => text('text/css', pageStyle)],
    ['page.js', () => text('text/javascript', script)],
    ['cluster', async () => json(await watch.look())],
    ['ladders', ladders],
    ['calls', async (query, signal) => json(await callsOf(watch, query, signal))],
  ]);
}

/** Answers a search. Each `known` in it is a time and the name of a pod whose calls the page has up to then. */
async function callsOf(watch: ClusterWatch, query: URLSearchParams, signal: AbortSignal): Promise<CallList> {
  const known = query.getAll('known');
  query.delete('known');
  checkFilters(query, ['party', 'status', 'since', 'until', 'oldest', 'method']);
  const pods = await watch.proxies(signal);
  const timeOf = ({ name }: PodSource): number =>
    parseInt(known.find((each) => each.endsWith(` ${name}`)) ?? '') || 0;
  const knownMs = Math.min(Date.now(), ...pods.filter(({ hasFailed }) => !hasFailed).map(timeOf));
  const list = await listCalls(pods, query, { knownMs, targets: watch.targets });
  return { ...list, answered: pods.filter(({ hasFailed }) => !hasFailed).map(({ name }) => name) };
}

/** Throws UsageError for a filter that is wrong or not allowed. `secrets` is never allowed, so the page cannot unmask them. */
function checkFilters(query: URLSearchParams, allowed: readonly string[]): void {
  const unknown = [...query.keys()].find((key) => !allowed.includes(key));
  const ofTrace = new URLSearchParams([...query].filter(([key]) => key !== 'oldest'));
  const search = unknown === undefined ? readTraceSearch(ofTrace, Date.now()) : `no such filter: ${unknown}`;
  if (typeof search === 'string') throw new UsageError(search);
}

function text(type: string, body: string): Content {
  return { type: `${type}; charset=utf-8`, body };
}

function json(value: object): Content {
  return text('application/json', JSON.stringify(value));
}
