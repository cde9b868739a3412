import { describe, expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from '../sample-spec.ts';

/** Problems of the rewriting rules of a target. */
function problems(rewrite: object): string[] {
  const targets = [{ name: 'carrier', addresses: ['192.0.2.9'], rewrite }];
  const parsed = parseSipClusterSpec(sampleSpec({ routes: [], targets }));
  const found = parsed.ok ? [] : parsed.problems;
  return found.map(({ path, message }) => `${path.replace('targets[0].rewrite.', '')} ${message}`);
}

describe('rewriting rules that cannot work', () => {
  test.each([
    [
      { to: { prefixes: [{ strip: '0' }, { strip: '00', add: '+' }] } },
      'to.prefixes[1] never applies: entry 0 matches the same numbers',
    ],
    [
      { from: { user: 'account', prefixes: [{ add: '+' }] } },
      'from.prefixes has no effect, because user replaces the number',
    ],
    [
      { setHeaders: [{ name: 'f', value: '<sip:a@b>' }] },
      'setHeaders[0].name f is written by the pod: set rewrite.from',
    ],
    [{ to: { setParameters: ['user=phone', 'User=ip'] } }, 'to.setParameters[1] user is listed twice'],
    [{ requestUri: { setParameters: ['rh=1'] } }, 'requestUri.setParameters[0] rh is written by the pod'],
    [{ from: { setParameters: [';user=phone'] } }, 'a URI parameter without its semicolon'],
    [{ from: { setParameters: ['a=b>c'] } }, 'a URI parameter without its semicolon'],
    [{ from: { removeParameters: ['user=phone'] } }, 'the name of a URI parameter'],
  ])('are reported: %j', (rewrite, problem) => {
    expect(problems(rewrite)).toEqual([expect.stringContaining(problem)]);
  });
});
