import { expect, test } from '@jest/globals';
import { StuckStreams } from '../../../../src/proxy/cluster/stuck-streams.ts';

const PODS = ['a', 'b', 'c', 'd', 'e'];
const PATHS = PODS.flatMap((one, index) => PODS.slice(index + 1).map((other) => one + other));

/** The pods that take the fault on themselves if these paths are stuck. */
function atFault(paths, sites = { exist: false }) {
  const pathsOf = (pod) => paths.filter((path) => path.includes(pod));
  return PODS.filter((self) => {
    const members = PODS.filter((pod) => pod !== self).map((pod) => ({
      pod,
      role: 'proxy',
      alive: true,
      stuck: pathsOf(pod).some((path) => path.includes(self)),
      stuckStreams: pathsOf(pod).length,
    }));
    return new StuckStreams({ members }, sites).isOwnFault;
  });
}

test.each([
  [['ab'], []],
  [['ab', 'ac'], ['a']],
  [PATHS.filter((path) => /[ab]/.test(path)), ['a', 'b']],
  [PATHS, []],
])('the stuck streams %j are the fault of %j', (paths, pods) => {
  expect(atFault(paths)).toEqual(pods);
});

test('no set of stuck streams takes more than a minority out of service', () => {
  const sets = Array.from({ length: 2 ** PATHS.length }, (_, bits) =>
    PATHS.filter((_path, at) => (bits >> at) & 1),
  );
  expect(Math.max(...sets.map((paths) => atFault(paths).length))).toBe(2);
});

test('stuck streams with another site take no pod out of service', () => {
  expect(atFault(['ad', 'ae'], { exist: true, isLocal: (pod) => pod < 'd' })).toEqual([]);
});
