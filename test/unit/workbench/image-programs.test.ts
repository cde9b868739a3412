import { expect, test } from '@jest/globals';
import { imagePrograms } from '../../../workbench/kubernetes/kubelet/image-programs.ts';

test('each image names a program, relative to the working directory', () => {
  expect([...imagePrograms('rehome:old=/opt/a=b/rehome, rehome=bin/rehome,')]).toEqual([
    ['rehome:old', '/opt/a=b/rehome'],
    ['rehome', `${process.cwd()}/bin/rehome`],
  ]);
});

test('an entry without a path is refused', () => {
  expect(() => imagePrograms('rehome:old')).toThrow('must list IMAGE=PATH, has "rehome:old"');
});
