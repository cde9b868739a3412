import { loginFor } from '../endpoints/login.ts';
import { CANNOT_TAKE, GAVE_UP } from '../endpoints/phone-dialog.ts';
import { EXPIRED } from '../endpoints/session-timer.ts';
import { STATE } from '../servers/agent.ts';
import {
  finalTo,
  idOf,
  isNewCall,
  isReferral,
  isRequest,
  isSameDialog,
  isSameTransaction,
  once,
  portOf,
  TRANSACTION_MS,
  type Finding,
  type History,
  type WireEntry,
} from './history.ts';

/** The rules for the messages within a call. */
export const DIALOG_RULES = {
  'no CSeq is used twice': reusedCSeqs,
  'every 2xx to an INVITE is acknowledged': unacknowledged,
  'no live call gets a BYE or 481': endsOfLiveCalls,
  'no pod denies a call that a living pod carries': denials,
  'no endpoint has to give a call up': surrenders,
  'a request is answered': unanswered,
  'a request reaches the other end once': misdelivered,
  'the messages of an endpoint keep their order': overtakers,
  'a hang-up reaches the other end': lostHangUps,
  'a session is refreshed in time': expiries,
  'an end is told a media port of another end': strayPorts,
  'a stranger gets nothing': strays,
  'a server with FirstOnly gets nothing else': beyondFirstOffer,
} as const;

function* reusedCSeqs({ received }: History): Generator<Finding> {
  const branches = new Map<string, string>();
  for (const entry of once(received)) {
    const { branch, cseq, fromTag, method, toTag } = entry.message;
    if (!entry.message.isRequest || toTag === '' || method === 'ACK' || method === 'CANCEL') continue;
    const key = `${fromTag} ${toTag} ${cseq}`;
    if ((branches.get(key) ?? branch) !== branch) yield [entry, 'came in two transactions'];
    branches.set(key, branch);
  }
}

/** An endpoint stops repeating its 2xx when the dialog ends, so a lost ACK is not repeated then. */
function* unacknowledged(history: History): Generator<Finding> {
  const { received, sent } = history;
  for (const entry of once(sent.filter(({ message }) => message.isSuccess && message.method === 'INVITE'))) {
    const acks = received.filter((each) => isRequest(each, 'ACK') && isSameDialog(each, entry));
    const isEnded = history.endOf(entry) - entry.atMs < TRANSACTION_MS - 1_000;
    if (!isEnded && !acks.some(({ message }) => message.cseq === entry.message.cseq))
      yield [entry, 'got no ACK'];
  }
}

/** Of two servers, one has to go. What follows the death of a server is left to the rules for servers. */
function* endsOfLiveCalls(history: History): Generator<Finding> {
  for (const entry of once(history.received)) {
    const { atMs, message } = entry;
    const isEnd =
      isRequest(entry, 'BYE') || (message.status === 481 && !['CANCEL', 'PRACK'].includes(message.method));
    if (!isEnd || !history.isInCall(entry) || history.isOverAt(atMs) || history.hasLostServerAt(atMs))
      continue;
    if (!hasRival(history, entry))
      yield [entry, `came though nobody had hung up ${message.get('Reason')}`.trim()];
  }
}

/** A pod may pass on the 481 of an endpoint, and may forget a dialog that anybody has begun to end. */
function* denials(history: History): Generator<Finding> {
  const { call, seen, sent, tap } = history;
  for (const entry of once(seen.denials?.filter(({ message }) => message.call === call) ?? [])) {
    const isEnding = (each: WireEntry): boolean =>
      each.atMs <= entry.atMs && (isRequest(each, 'BYE') || (each.isSent && each.message.status === 481));
    const isGone = [...sent, ...tap].some(isEnding) || history.hasLostServerAt(entry.atMs);
    const isLive = history.isInCall(entry) && !isGone && !history.isOrderedAt(entry.atMs);
    if (isLive && !hasRival(history, entry)) yield [entry, 'denied a live call'];
  }
}

function* surrenders(history: History): Generator<Finding> {
  const [bye] = history.hangUps;
  const why = bye?.message.get(GAVE_UP);
  if (why && !history.isOrderedAt(bye.atMs) && !history.hasLostServerAt(bye.atMs) && !hasRival(history, bye))
    yield [bye, `gave up: ${why}`];
}

/** Whether this is a message of a server whose call another one has answered, too. */
function hasRival(history: History, entry: WireEntry): boolean {
  return (
    history.isCaller(entry) === history.isOutbound &&
    history.changing.some((leg) => leg.atMs <= entry.atMs && !isSameDialog(leg, entry))
  );
}

function* unanswered(history: History): Generator<Finding> {
  for (const entry of once(history.sent.filter((each) => idOf(each) !== '' && !isNewCall(each)))) {
    const { method, toTag } = entry.message;
    if (method === 'ACK' || (toTag !== '' && !history.isInCall(entry))) continue;
    const final = finalTo(entry, history.received);
    if (final && !isRightStatus(history, entry, final) && !isUnsupported(history, final))
      yield [entry, `got ${final.message.status}`];
    if (!final && isAwaited(history, entry)) yield [entry, 'got no final response'];
  }
}

/** The other end has said that it does not support the method, or has FirstOnly and so takes no REFER. */
function isUnsupported(history: History, { message: { method, status } }: WireEntry): boolean {
  const { ends, sent } = history;
  if (status === 405 && method === 'REFER' && ends.some((end) => history.isOfAgent(end))) return true;
  return status === 405 && sent.some(({ message }) => message.status === 405 && message.method === method);
}

/** Nobody waits for the response to a request that a BYE has overtaken. The BYE after its own timeout does not count. */
function isAwaited(history: History, request: WireEntry): boolean {
  const untilMs = request.atMs + TRANSACTION_MS - 1;
  if (history.deathOf(request) < untilMs) return false;
  return request.message.method === 'BYE' || !(history.isOverAt(untilMs) || history.endOf(request) < untilMs);
}

/** The password is right, so credentials are refused only when they are stale. */
function isSecondChallenge({ message: request }: WireEntry, { message: final }: WireEntry): boolean {
  return (
    request.get('Authorization') + request.get('Proxy-Authorization') !== '' &&
    !final.text.includes('stale=true')
  );
}

function mayCollide(request: WireEntry): boolean {
  return ['INVITE', 'UPDATE'].includes(request.message.method) || isReferral(request);
}

function isRightStatus(history: History, request: WireEntry, final: WireEntry): boolean {
  const { isSuccess, method, status } = final.message;
  if (isSuccess || (status === 491 && mayCollide(request))) return true;
  if (method === 'REGISTER' && loginFor(final.message, '')) return !isSecondChallenge(request, final);
  if (history.isBetweenServers(request.atMs, final.atMs)) return true;
  if (method === 'BYE')
    return status === 481 && (hasCrossed(history, final) || metRestart(history, request, final));
  return history.isOverAt(final.atMs - 0.001) || (status === 500 && mayBeOutdated(history, request, final));
}

/** Somebody else has ended the call, too. */
function hasCrossed(history: History, { atMs }: WireEntry): boolean {
  return history.hangUps.length > 1 || history.isOrderedAt(atMs);
}

/** The 481 is that of a server which has restarted between two copies of the request. */
function metRestart(history: History, request: WireEntry, final: WireEntry): boolean {
  const arrival = history.received.find((each) => each.message.isRequest && idOf(each) === idOf(request));
  if (!arrival || history.deathOf(arrival) > final.atMs) return false;
  return history.sent.some((each) => isSameTransaction(each, arrival) && each.message.status === 481);
}

/** A NOTIFY that a later request of its sender has overtaken may be outdated, with or without a proxy. A server has to repeat its key. */
function mayBeOutdated(history: History, request: WireEntry, final: WireEntry): boolean {
  const isOvertaken = history.sent.some(
    (each) =>
      each.message.isRequest &&
      isSameDialog(each, request) &&
      each.message.cseq > final.message.cseq &&
      each.atMs < final.atMs,
  );
  return isForPod(request) || (request.message.method === 'NOTIFY' && isOvertaken);
}

function isForPod(entry: WireEntry): boolean {
  return entry.message.all(STATE).length > 0 || isReferral(entry);
}

/** The INVITE of a transfer has the id of its REFER. A successor's re-INVITE repeats that header, but dials nobody. */
function isCopyOf(request: WireEntry, entry: WireEntry): boolean {
  const isQuestion = isReferral(request) && isRequest(entry, 'INVITE') && !entry.message.isInitial;
  return idOf(entry) === idOf(request) && !isQuestion;
}

/** A request is carried out once if its sender got a 2xx, and never twice. */
function* misdelivered(history: History): Generator<Finding> {
  const { received, sent } = history;
  for (const entry of once(sent.filter((each) => idOf(each) !== '' && history.isInCall(each)))) {
    const copies = once(received.filter((each) => isCopyOf(entry, each)));
    const done = copies.filter((copy) => finalTo(copy, sent)?.message.isSuccess).length;
    const final = finalTo(entry, received);
    if (done > 1) yield [entry, `was carried out ${done} times`];
    if (done > 0 || !final?.message.isSuccess || isRequest(entry, 'BYE') || isForPod(entry)) continue;
    if (!history.isOfAgent(entry) && history.ends.some((end) => history.isOfAgent(end))) continue;
    if (!history.isBetweenServers(entry.atMs, final.atMs)) yield [entry, 'did not reach the other end'];
  }
}

/** The answer and the requests of an endpoint leave in the order in which it has sent them, if they have reached one pod in that order. */
function* overtakers(history: History): Generator<Finding> {
  const {
    answer,
    partners: [leg],
    sent,
    tap,
  } = history;
  if (!answer || !leg) return;
  const isPassedOn = (entry: WireEntry): boolean =>
    idOf(entry) !== '' && !isRequest(entry, 'ACK') && history.isInCall(entry);
  const ways = once(sent.filter((entry) => entry === leg || isPassedOn(entry))).map((entry) => ({
    entry,
    came: tap.findIndex(({ message }) => message.text === entry.message.text),
    left:
      entry === leg
        ? tap.indexOf(finalTo(answer, tap))
        : tap.findIndex((each) => !each.isSent && idOf(each) === idOf(entry)),
  }));
  for (const [index, { came, entry, left }] of ways.entries()) {
    const overtaken = ways
      .slice(0, index)
      .find(
        (earlier) =>
          isSameDialog(earlier.entry, entry) &&
          tap[earlier.came]?.pod === tap[came]?.pod &&
          tap[earlier.left]?.endpoint === tap[left]?.endpoint &&
          earlier.came < came &&
          earlier.left > left,
      );
    if (!overtaken || left < 0) continue;
    const arrivals = tap.slice(came, left).filter(({ message }) => message.text === entry.message.text);
    if (arrivals.every(({ pod }) => pod === tap[came].pod))
      yield [entry, `overtook the ${String(overtaken.entry.message)}`];
  }
}

/** A server that is being replaced may hang up without ending the call. */
function* lostHangUps(history: History): Generator<Finding> {
  const bye = history.hangUps.find((each) => !hasRival(history, finalTo(each, history.received) ?? each));
  if (!bye || (history.deathOf(bye) < Infinity && !history.tap.some((each) => isSameTransaction(each, bye))))
    return;
  const dueMs = bye.atMs < history.seen.calmMs ? history.seen.calmMs : Infinity;
  const others = history.ends.filter((end) => history.isCaller(end) !== history.isCaller(bye));
  if (others.some((end) => history.endOf(end) >= dueMs)) yield [bye, 'did not end the other dialog'];
}

function* expiries({ hangUps: [bye] }: History): Generator<Finding> {
  if (bye?.message.get('Reason') === EXPIRED) yield [bye, 'ended a session that had expired'];
}

/** The simulated relays keep the ports, except that of an offer which the pod has made for a server with FirstOnly. */
function* strayPorts(history: History): Generator<Finding> {
  const { received, sent } = history;
  for (const entry of once(received.filter((each) => portOf(each) !== undefined && !history.isOfAgent(each))))
    if (!sent.some((each) => each.endpoint !== entry.endpoint && portOf(each) === portOf(entry)))
      yield [entry, `has the media port ${portOf(entry)}`];
}

function* strays({ call, seen }: History): Generator<Finding> {
  for (const entry of once(seen.strays))
    if (entry.message.call === call) yield [entry, 'reached another site'];
}

function* beyondFirstOffer({ sent }: History): Generator<Finding> {
  const entry = sent.find(({ message }) => message.get(CANNOT_TAKE) !== '');
  if (entry) yield [entry, `followed ${entry.message.get(CANNOT_TAKE)}`];
}
