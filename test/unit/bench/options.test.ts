import { expect, test } from '@jest/globals';
import { choose, readOptions, UsageError } from '../../bench/options.ts';

const ALL = ['cost', 'kill', 'stop', 'peer', 'rehome'].map((name) => ({ name }));

test.each([
  [[], ['cost', 'kill', 'stop', 'peer', 'rehome']],
  [
    ['--only', 'st'],
    ['cost', 'stop'],
  ],
  [
    ['--peer', 'kamailio'],
    ['peer', 'rehome'],
  ],
])('the options %j choose the benchmarks %j', (args, names) => {
  expect(choose(ALL, readOptions(args).only).map(({ name }) => name)).toEqual(names);
});

test('a name that matches no benchmark is refused with the list of names', () => {
  expect(() => choose(ALL, ['kil1'])).toThrow(
    'kil1: no such benchmark; there are cost, kill, stop, peer, rehome',
  );
});

test.each([
  [[], 10, 1],
  [['--short'], 2, 1],
  [['--short', '--rounds', '5'], 5, 5],
])('a comparison with the options %j has %d rounds, and %d of the slow loads', (args, rounds, slowRounds) => {
  expect(readOptions(['--against', 'main', ...args])).toMatchObject({ against: 'main', rounds, slowRounds });
});

test.each([
  ['--peer other', 'no such peer'],
  ['--peer kamailio --against main', 'either --peer or --against'],
  ['--rounds 3', '--rounds needs --against'],
  ['--against main --rounds 0', 'at least 1'],
  ['--against main --rounds 2.5', 'a whole number'],
  ['--against', 'argument missing'],
  ['--fast', 'Unknown option'],
])('the options "%s" are refused', (line, message) => {
  const read = () => readOptions(line.split(' '));
  expect(read).toThrow(UsageError);
  expect(read).toThrow(message);
});
