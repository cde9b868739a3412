import { expect, test } from '@jest/globals';
import { noteFormerPods } from '../../../../src/dialog/record/former-pods.ts';
import { sampleRecord } from '../sample-record.ts';

test('each pod that acted for a call is noted once, but not the current one', () => {
  const record = sampleRecord();
  noteFormerPods(record, { pod: 'edge-1', previous: 'edge-0' });
  expect(record.formerPods).toEqual(['edge-0']);
  record.legs[0].home.pod = 'edge-1';
  noteFormerPods(record, { pod: 'edge-3', previous: 'edge-2' });
  expect(record.formerPods).toEqual(['edge-0', 'edge-1', 'edge-2']);
});
