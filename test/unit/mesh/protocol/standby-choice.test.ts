import { describe, expect, it } from '@jest/globals';
import { chooseStandbys, type StandbyCandidate } from '../../../../src/mesh/protocol/standby-choice.ts';

const OWNER = { node: 'n1', zone: 'z1' };

/** Parses "pod node zone"; "!" marks a preferred pod. */
function candidates(...texts: string[]): StandbyCandidate[] {
  return texts.map((text) => {
    const [pod = '', node = '', zone = ''] = text.replace('!', '').split(' ');
    return { pod, node, zone, preferred: text.includes('!') };
  });
}

function chosen(count: number, ...texts: string[]): string[] {
  return chooseStandbys(OWNER, candidates(...texts), count).map(({ pod }) => pod);
}

describe('chooseStandbys', () => {
  it('takes preferred pods first, in their order', () => {
    expect(chosen(2, 'B! n2', 'C! n3', 'D n4')).toEqual(['B', 'C']);
    expect(chosen(2, 'D n4', 'C! n3')).toEqual(['C', 'D']);
  });

  it('takes all preferred pods, even if there are more than needed or they share a node', () => {
    expect(chosen(1, 'B! n1', 'C! n1', 'D n2')).toEqual(['B', 'C']);
  });

  it('avoids the owner’s node if another node has a candidate', () => {
    expect(chosen(1, 'B n1', 'C n2')).toEqual(['C']);
    expect(chosen(2, 'B n1', 'C n2')).toEqual(['C', 'B']);
    expect(chosen(2, 'B n1', 'C n2', 'D n2')).toEqual(['C', 'D']);
  });

  it('avoids two copies on one node if possible', () => {
    expect(chosen(2, 'B! n2', 'C n2', 'D n3')).toEqual(['B', 'D']);
    expect(chosen(2, 'B n2', 'C n2')).toEqual(['B', 'C']);
  });

  it('spreads copies over zones unless pods are preferred', () => {
    expect(chosen(2, 'B n2 z1', 'C n3 z2', 'D n4 z2', 'E n5 z3')).toEqual(['C', 'E']);
    expect(chosen(2, 'B! n2 z1', 'C! n3 z1', 'D n4 z2')).toEqual(['B', 'C']);
  });

  it('treats unknown nodes as different ones', () => {
    expect(chosen(2, 'B', 'C', 'D n1')).toEqual(['B', 'C']);
  });
});
