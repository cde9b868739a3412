import {
  finalTo,
  isRequest,
  isSameDialog,
  once,
  portOf,
  type Finding,
  type History,
  type Remark,
  type WireEntry,
} from './history.ts';

/** The rules for the time when all faults are over. */
export const HEALING_RULES = {
  'a call is up at both ends or at none': halfCalls,
  'a call that a person has ended is over': survivors,
  'a call works after the healing': brokenCalls,
  'the ends of a call hear each other': strayMedia,
  'a live call is at its owner': (history: History) => remarksOn(history, history.seen.away),
  'no pod keeps an ended call': (history: History) => remarksOn(history, history.seen.leftovers),
  'every wait ends': (history: History) => remarksOn(history, history.seen.overdue),
} as const;

/** The 2xx of the dialogs that were live at that time: the caller's first. */
function liveAt(history: History, atMs: number): WireEntry[] {
  const { answer, legs } = history;
  return [...(answer ? [answer] : []), ...legs].filter(
    (end) => end.atMs < atMs && history.endOf(end) >= atMs,
  );
}

function isWhole({ staying }: History, live: readonly WireEntry[]): boolean {
  return live.length === 2 && live.includes(staying);
}

function* halfCalls(history: History): Generator<Finding> {
  const atCalm = liveAt(history, history.seen.calmMs);

  const left = isWhole(history, atCalm) ? liveAt(history, Infinity) : atCalm;
  const last = left.at(-1);
  if (last)
    yield [
      last,
      `is up at ${left.map((end) => (history.isCaller(end) ? 'the caller' : 'a callee')).join(' and ')}`,
    ];
}

function* survivors(history: History): Generator<Finding> {
  const live = liveAt(history, history.seen.calmMs);
  if (history.isOrderedAt(Infinity) && isWhole(history, live)) yield [live[0], 'is still up'];
}

/** An end that sends INVITEs from then on gets a 2xx to one of them. */
function* brokenCalls(history: History): Generator<Finding> {
  const { invites, received, seen, sent } = history;
  if (!isWhole(history, liveAt(history, seen.calmMs)) && !(invites[0]?.atMs >= seen.calmMs)) return;
  const tries = once(sent.filter((entry) => entry.atMs >= seen.calmMs && isRequest(entry, 'INVITE')));
  for (const own of Map.groupBy(tries, ({ endpoint }) => endpoint).values()) {
    const statuses = own.map((entry) => finalTo(entry, received)?.message.status);
    if (!statuses.includes(200)) yield [own[0], `got ${statuses.at(-1) ?? 'no final response'}`];
  }
}

/** Each end sends its media to the other one, or both send it to one relay. */
function* strayMedia(history: History): Generator<Finding> {
  const { received, seen, sent } = history;
  const live = liveAt(history, seen.calmMs);
  if (!isWhole(history, live)) return;
  const isAccepted = (entry: WireEntry): boolean =>
    isRequest(entry, 'ACK') || finalTo(entry, history.entries)?.message.isSuccess === true;
  const lastDescription = (end: WireEntry, entries: readonly WireEntry[]): WireEntry | undefined => {
    const isOwn = (entry: WireEntry): boolean =>
      isSameDialog(entry, end) || entry.message.branch === end.message.branch;
    return once(entries).findLast(
      (entry) =>
        entry.atMs < seen.calmMs && entry.message.body.startsWith('v=') && isOwn(entry) && isAccepted(entry),
    );
  };
  const told = live.map((end) => lastDescription(end, received));
  const wanted = live.map((end) => lastDescription(end, sent)).reverse();
  const hosts = told.map(hostOf);
  const isRelayed = hosts[0] === hosts[1] && seen.relays.includes(hosts[0]);
  const isDirect = told.every((entry, index) => hostOf(entry) === hostOf(wanted[index]));
  const hasPorts = told.every(
    (entry, index) => portOf(entry) === portOf(wanted[index]) || history.isOfAgent(live[index]),
  );
  if (!(isRelayed || isDirect) || !hasPorts)
    yield [
      live[0],
      `is a call whose media goes to ${told.map((entry) => `${hostOf(entry)}:${portOf(entry)}`).join(' and ')}`,
    ];
  const wasHeld = sent.some((entry) => entry.message.isRequest && isOneWay(entry));
  if (!wasHeld && told.some(isOneWay)) yield [live[0], 'is a call on hold, although nobody has held it'];
}

function hostOf(entry: WireEntry | undefined): string {
  return /^c=IN IP4 (\S+)/m.exec(entry?.message.body ?? '')?.[1] ?? 'nowhere';
}

function isOneWay(entry: WireEntry | undefined): boolean {
  return /^a=(?:sendonly|recvonly|inactive)/m.test(entry?.message.body ?? '');
}

function remarksOn({ call, invite }: History, remarks: readonly Remark[]): Finding[] {
  return invite ? remarks.filter((remark) => remark.call === call).map(({ text }) => [invite, text]) : [];
}
