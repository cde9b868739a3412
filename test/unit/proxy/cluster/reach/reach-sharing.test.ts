import { beforeEach, expect, test } from '@jest/globals';
import { PodInbox } from '../../../../../src/proxy/cluster/pod-inbox.ts';
import { ReachSharing } from '../../../../../src/proxy/cluster/reach/reach-sharing.ts';
import type { ReachTable } from '../../../../../src/proxy/cluster/reach/reach-table.ts';
import { FakeMesh, fakeRuntime, loneReach, ManualClock } from '../../fakes.ts';

const ALL = ['hook one', 'hook two'];

let clock: ManualClock;
let reach: ReachTable;
let sharing: ReachSharing;
/** The number of the stream to pod `b`, and whether that stream takes messages. */
let stream: { number: number; isOpen: boolean };
let sentKeys: string[];

/** Lets a second pass, and returns the keys of the entries that were sent in it. */
function nextKeys(): string[] {
  sentKeys = [];
  clock.advance(1_000);
  return sentKeys;
}

function changeFirstEntry(): void {
  reach.note(reach.get('hook one'), { state: 'reached', status: 200 });
}

beforeEach(() => {
  [clock, reach, stream] = [new ManualClock(), loneReach(), { number: 1, isOpen: true }];
  const runtime = fakeRuntime(clock);
  const mesh = new FakeMesh();
  mesh.streamTo = () => stream.number;
  mesh.setAlive('b');
  const send = (_pod, { notes }): boolean => {
    if (stream.isOpen) sentKeys.push(...notes.map(({ key }) => key));
    return stream.isOpen;
  };
  const messenger = { send };
  sharing = new ReachSharing({ inbox: new PodInbox(runtime), mesh: mesh.view, messenger, reach, runtime });
  for (const name of ['one', 'two']) reach.add({ kind: 'hook', name });
  sharing.heard('b');
});

test('a pod gets all entries once, and then only those that change', () => {
  expect(nextKeys()).toEqual(ALL);
  sharing.heard('b');
  expect(nextKeys()).toEqual([]);
  changeFirstEntry();
  expect(nextKeys()).toEqual(['hook one']);
});

test.each([
  ['it is heard again', () => sharing.heard('b')],
  ['an entry changes', changeFirstEntry],
])('after a broken stream, a pod gets all entries again as soon as %s', (_when, happen) => {
  nextKeys();
  stream.number++;
  happen();
  expect(nextKeys()).toEqual(ALL);
  sharing.heard('b');
  expect(nextKeys()).toEqual([]);
});

test('a pod gets all entries again after a change could not be sent to it', () => {
  nextKeys();
  stream.isOpen = false;
  changeFirstEntry();
  nextKeys();
  stream.isOpen = true;
  sharing.heard('b');
  expect(nextKeys()).toEqual(ALL);
});
