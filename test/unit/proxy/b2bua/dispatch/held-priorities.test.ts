import { beforeEach, describe, expect, test } from '@jest/globals';
import { HeldRequests } from '../../../../../src/proxy/b2bua/dispatch/held-requests.ts';
import type { SipMessage } from '../../../../../src/sip/index.ts';
import { message, requestText, TestPod } from '../../test-pod.ts';

interface HeldRequest {
  request: SipMessage;
  isUnknown?: true;
}

const LIMIT = 20;
const pod = new TestPod();
const OLD_TOKEN = pod.newToken();

let held: HeldRequests;
let dropped: string[];
let kept: Set<SipMessage>;
let serial = 0;

beforeEach(() => {
  dropped = [];
  kept = new Set();
  held = new HeldRequests(LIMIT, (reason) => dropped.push(reason));
});

/** Each request has a Call-ID of its own. */
function pending(method: string, uri: string, toTag?: string): HeldRequest {
  const text = requestText(method, uri, toTag === undefined ? {} : { toTag });
  return { request: message(text.replace('Call-ID: ', `Call-ID: ${String(++serial)}`)) };
}

const unknown = (): HeldRequest => ({ ...pending('NOTIFY', 'sip:c@d', '2'), isUnknown: true });
const withOldToken = (): HeldRequest => pending('INFO', `sip:c@d;rh=${OLD_TOKEN}a`, '2');
const register = (): HeldRequest => pending('REGISTER', 'sip:d');
const bye = (): HeldRequest => pending('BYE', `sip:c@d;rh=${pod.newToken()}a`, '2');

function hold(count: number, make: () => HeldRequest, shard = 't'): void {
  for (let index = 0; index < count; index++) {
    const { isUnknown, request } = make();
    kept.add(request);
    for (const each of held.add(request, { kind: 'hold', shard, isUnknown }, 0)) kept.delete(each);
  }
}

/** Empties the table, and counts its requests by method. */
function takeAll(): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const request of kept) {
    held.delete(request);
    counts[request.method] = (counts[request.method] ?? 0) + 1;
  }
  expect(held.size).toBe(0);
  return counts;
}

describe('in a full table of held requests', () => {
  test('requests of calls displace the REGISTERs of any shard', () => {
    hold(LIMIT, register, 'other');
    hold(2, bye);
    expect(takeAll()).toEqual({ REGISTER: LIMIT - 2, BYE: 2 });
    expect(dropped).toEqual(['held_limit', 'held_limit']);
  });

  test('one token keeps only eight requests', () => {
    hold(LIMIT, withOldToken);
    expect(held.size).toBe(LIMIT);
    hold(LIMIT, bye);
    expect(takeAll()).toEqual({ INFO: 8, BYE: LIMIT - 8 });
  });

  test('a call that has used its quota can still hang up', () => {
    hold(LIMIT, withOldToken);
    hold(1, () => pending('BYE', `sip:c@d;rh=${OLD_TOKEN}a`, '2'));
    expect(takeAll()).toEqual({ INFO: LIMIT - 1, BYE: 1 });
  });

  test('floods do not displace an unknown request, which may belong to a call', () => {
    hold(1, unknown);
    for (const make of [register, withOldToken]) hold(LIMIT, make);
    expect(takeAll()).toEqual({ NOTIFY: 1, INFO: 8, REGISTER: LIMIT - 9 });
  });

  test('nothing displaces the requests of calls', () => {
    hold(LIMIT, bye);
    for (const make of [unknown, withOldToken, register]) hold(1, make);
    expect(takeAll()).toEqual({ BYE: LIMIT });
  });
});

test('other requests do not count towards the share of unknown ones', () => {
  hold(LIMIT - 1, bye);
  hold(1, unknown);
  expect(takeAll()).toEqual({ BYE: LIMIT - 1, NOTIFY: 1 });
});
