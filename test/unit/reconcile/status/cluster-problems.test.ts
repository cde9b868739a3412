import { expect, test } from '@jest/globals';
import { settled } from '../settled.ts';

test.each([
  [['n1'], 'warning'],
  [['n1', 'n2'], 'critical'],
])(
  'on the nodes %j, a node with a majority is a warning at first, and %s after ten minutes',
  (nodes, severity) => {
    const cluster = settled({}, nodes);
    expect(cluster.status.problems).toMatchObject([{ kind: 'NodeHasMajority', severity: 'warning' }]);
    cluster.run(610);
    expect(cluster.status.problems).toMatchObject([{ kind: 'NodeHasMajority', severity }]);
  },
);
