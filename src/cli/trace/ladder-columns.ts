import { formatHostPort } from '../../common/host-port.ts';
import type { LadderColumn } from '../../schema/reports/ladder.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { CallOutline, LegOutline, SocketAddress } from '../../schema/reports/trace-report.ts';
import { isFirstRequest, messagesOf, outlinedIn, type CallStory, type MessageStep } from './call-story.ts';

export type Side = 'caller' | 'callee';

/** An endpoint with a column. */
interface Endpoint extends Omit<LegOutline, 'party' | 'tag'> {
  readonly side: Side;
}

/** The columns of a ladder, and the one that each message comes from or goes to. */
export class LadderColumns {
  readonly all: LadderColumn[];
  readonly #story: CallStory;
  readonly #callerTags: ReadonlyMap<string, string>;
  readonly #endpoints: Endpoint[] = [];
  readonly #ofMessages = new Map<MessageStep, Endpoint>();
  readonly #ofEndpoints = new Map<Endpoint, LadderColumn>();

  constructor(story: CallStory) {
    const messages = messagesOf(story.steps);
    const legs = story.outlined?.outline.legs;
    this.#story = story;
    this.#callerTags = callerTagsOf(story);
    if (legs && !messages.some(isFirstRequest)) this.#endpoints.push(...endpointsOf(legs));
    for (const message of messages) this.#ofMessages.set(message, this.#endpointOf(message));
    for (const endpoint of this.#endpoints) this.#ofEndpoints.set(endpoint, columnOf(endpoint));
    const ofSide = (side: Side): LadderColumn[] =>
      [...this.#ofEndpoints.values()].filter(({ role }) => role === side);
    this.all = [...ofSide('caller'), ...podColumns(story), ...ofSide('callee')];
  }

  /** Index of the column of a pod. */
  ofPod(pod: string): number {
    return this.all.findIndex(({ name, role }) => role === 'pod' && name === pod);
  }

  /** Index of the column of the endpoint that has sent or got a message. */
  ofEndpoint(message: MessageStep): number {
    const endpoint = this.#ofMessages.get(message);
    return this.all.findIndex((column) => endpoint && column === this.#ofEndpoints.get(endpoint));
  }

  /**
   * Which endpoint has sent or got a message. If both legs have the same Call-ID, the From tag tells whose request it
   * is.
   */
  sideOf({ callId, direction, pod, sip }: MessageStep): Side {
    const { callIds } = this.#story;
    if (callId !== callIds[0]) return 'callee';
    if (!sip) return 'caller';
    const isAtRequester = sip.isRequest === (direction === 'received');
    return isAtRequester === (sip.fromTag === this.#callerTags.get(pod)) ? 'caller' : 'callee';
  }

  /**
   * The endpoint of a message, which is added if it is new. Each server that gets the initial request has its own
   * column. Within the call, an endpoint keeps its column even if its address changes.
   */
  #endpointOf(message: MessageStep): Endpoint {
    const { listener, remote, target, transport } = message;
    const side = this.sideOf(message);
    const ofSide = this.#endpoints.filter((endpoint) => endpoint.side === side);
    const atHost = ofSide.filter(({ address }) => address === remote.address);
    const exact = atHost.findLast(({ port }) => port === remote.port);
    const ofFirstRequest = side === 'caller' ? atHost.at(-1) : undefined;
    const known = exact ?? (isFirstRequest(message) ? ofFirstRequest : (atHost.at(-1) ?? ofSide.at(-1)));
    if (known) return known;
    const endpoint = { ...remote, listener, side, target, transport };
    this.#endpoints.push(endpoint);
    return endpoint;
  }
}

/**
 * The caller's tag as each pod shows it. A client without admin rights gets stand-ins for tags, which differ between
 * releases, and while keys change.
 */
function callerTagsOf({ outlined, steps }: CallStory): Map<string, string> {
  const messages = messagesOf(steps);
  const usual =
    outlined?.outline.legs[0].tag ?? (messages.find(isFirstRequest) ?? messages[0])?.sip?.fromTag ?? '';
  const tagAt = (pod: string): string => {
    const own = messages.filter((message) => message.pod === pod);
    if (own.some(({ sip }) => sip?.fromTag === usual || sip?.toTag === usual)) return usual;
    const outline = outlinedIn(steps).find((step) => step.pod === pod)?.outline;
    return outline?.legs[0].tag ?? own.find(isFirstRequest)?.sip?.fromTag ?? usual;
  };
  return new Map([...new Set(messages.map(({ pod }) => pod))].map((pod) => [pod, tagAt(pod)]));
}

/** The endpoints in an outline. A call that a pod has refused has no callee. */
function endpointsOf([caller, callee]: CallOutline['legs']): Endpoint[] {
  const both: Endpoint[] = [
    { ...caller, side: 'caller' },
    { ...callee, side: 'callee' },
  ];
  return both.filter(({ address }) => address !== '');
}

function columnOf(endpoint: Endpoint): LadderColumn {
  const { listener, side, target, transport } = endpoint;
  return { role: side, name: target || `${side} (${listener})`, address: hostPortOf(endpoint), transport };
}

/** The pods that acted for the call, and those that have seen something of it. */
function podColumns({ steps }: CallStory): LadderColumn[] {
  const former = outlinedIn(steps).flatMap(({ outline }) => outline.formerPods.map(podNameOf));
  const messages = messagesOf(steps);
  return [...new Set([...former, ...steps.map(({ pod }) => pod)])].map((name) => {
    const local = messages.find(({ pod }) => pod === name)?.local;
    return { role: 'pod', name, address: local ? hostPortOf(local) : '' };
  });
}

export function hostPortOf({ address, port }: SocketAddress): string {
  return formatHostPort(address, port);
}
