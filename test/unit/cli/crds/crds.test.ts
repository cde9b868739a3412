import { describe, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { dialogShardDefinition, sipClusterDefinition } from '../../../../src/schema/resources/crd.ts';
import { runCrds } from '../../../../src/cli/crds/command.ts';
import { TestCluster } from '../cluster.ts';

async function printed(): Promise<string> {
  return (await new TestCluster().run('crds', (_, output) => runCrds(output), [])).stdout;
}

describe('rehome crds', () => {
  it('prints both definitions as YAML documents', async () => {
    const documents = parseAllDocuments(await printed()).map((document) => document.toJS() as unknown);
    expect(documents).toEqual(JSON.parse(JSON.stringify([sipClusterDefinition, dialogShardDefinition])));
  });

  it('prints no YAML aliases', async () => {
    const text = await printed();
    expect(text).toContain('kind: CustomResourceDefinition');
    expect(text).not.toMatch(/[:-] [*&]\w/);
  });
});
