import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { configMap } from '../../../../src/reconcile/config/config-map.ts';
import { isEqual } from '../../../../src/reconcile/equal.ts';
import { podObject, podVolumes } from '../../../../src/reconcile/pods/pod-template.ts';
import { restartHash } from '../../../../src/reconcile/pods/restart-hash.ts';
import { controlStateSchema } from '../../../../src/schema/reports/control.ts';
import { usedFields } from '../../../../src/schema/base/field-names.ts';
import { podSettings } from '../../../../src/schema/config/pod-settings.ts';
import { proxySchema } from '../../../../src/schema/config/proxy-config-schema.ts';
import type { Field, ObjectMember } from '../../../../src/schema/base/schema.ts';
import { sipClusterSchema } from '../../../../src/schema/resources/sip-cluster-schema.ts';
import type { SipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { NAMES_IN_SPEC } from '../../../../scripts/generate/setting-fields.ts';
import { fullSpec } from '../../../cluster/full-spec.ts';
import { METADATA, specOf } from '../sample-cluster.ts';

interface Described {
  path: string;
  names: string[];
  field: Field;
  /** It has the mark `restart`, or is in a field that has it. */
  isMarked: boolean;
}

function fieldsOf(members: readonly ObjectMember[] = [], parent?: Described): Described[] {
  return members.flatMap(({ key, name, field }) => {
    const list = field.schema.json.type === 'array' && field.schema.members ? '[]' : '';
    const described = {
      path: `${parent ? `${parent.path}.` : ''}${key}${list}`,
      names: [...(parent?.names ?? []), name],
      field,
      isMarked: parent?.isMarked === true || field.restart !== undefined,
    };
    return [described, ...fieldsOf(field.schema.members, described)];
  });
}

/** With another value in a field, wherever it is set. */
function changed(value: unknown, names: readonly string[]): unknown {
  const [name, ...rest] = names;
  if (Array.isArray(value)) return value.map((entry) => changed(entry, names));
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return value + 1000;
  if (typeof value === 'string') return value === 'PodIP' ? 'HostIP' : `${value}x`;
  if (name === undefined || value === undefined) return value;
  return { ...value, [name]: changed((value as Record<string, unknown>)[name], rest) };
}

const FULL = specOf(fullSpec('edge'));
const FIELDS = fieldsOf(sipClusterSchema.members);
const CHANGES = FIELDS.filter(({ field, path }) => !field.schema.members && !path.endsWith('advertise.from'))
  .map((each) => ({ ...each, spec: changed(FULL, each.names) as SipClusterSpec }))
  .filter(({ spec }) => !isEqual(spec, FULL));

const bare = (name: string): string => name.replace(/(\[\])?(=.*)?$/, '');
const pathsOf = (some: readonly Described[]): string[] => some.map(({ path }) => path);
const differing = (view: (spec: SipClusterSpec) => unknown): string[] =>
  pathsOf(CHANGES.filter(({ spec }) => !isEqual(view(spec), view(FULL))));

describe('the hash of what replaces pods', () => {
  const replacing = differing(restartHash);

  it('changes with the marked fields, and with no others', () => {
    expect(replacing).toEqual(pathsOf(CHANGES.filter(({ field, isMarked }) => isMarked || field.mount)));
    expect(replacing).toContain('targets[].credentials.secretName');
  });

  it('changes whenever the manifest of a pod does', () => {
    const manifests = differing((spec) =>
      podObject({ metadata: METADATA, spec, templateHash: '' }, 'edge-0'),
    );
    expect(replacing).toEqual(expect.arrayContaining(manifests));
  });

  it('changes with all that is in the config of the pods, and is not sent to running ones', () => {
    const { data } = configMap(METADATA, { ...FULL, routes: [], targets: [] }, [], []);
    const config = JSON.parse(data['edge-0.yaml'] ?? data['config.yaml'] ?? '') as unknown;
    const configured = usedFields(proxySchema.json, config).map(bare);
    const sent = [...fieldsOf(podSettings.members), ...fieldsOf(controlStateSchema.members)];
    const unsent = FIELDS.filter(({ isMarked, path }) => !isMarked && !pathsOf(sent).includes(path));
    // This one only shares its name with a setting of the config.
    expect(pathsOf(unsent).filter((path) => configured.includes(path))).toEqual(['drain']);
  });

  it('changes with each setting for which a pod needs a restart', () => {
    const restarting = pathsOf(fieldsOf(proxySchema.members).filter(({ isMarked }) => isMarked));
    const unmarked = pathsOf(FIELDS.filter(({ isMarked }) => !isMarked));
    // The operator tells running pods of new shards.
    expect(unmarked.filter((path) => restarting.includes(path))).toEqual(['shards']);
  });

  it('stays when listeners are reordered, or another target uses a mounted Secret', () => {
    const trunk = (name: string): object => ({
      name,
      addresses: ['10.0.3.1'],
      credentials: { secretName: 's' },
    });
    const before = specOf({ targets: [trunk('media')] });
    const after = specOf({ targets: [trunk('media'), trunk('backup')] });
    expect(restartHash({ ...after, listeners: after.listeners.toReversed() })).toBe(restartHash(before));
  });

  // Otherwise an upgrade of the operator would replace every pod.
  it('is the same in every version of the operator', () => {
    const targets = [{ name: 'media', addresses: ['10.0.3.1'], credentials: { secretName: 'login' } }];
    const spec = specOf({ image: 'rehome:0.1.0', podTemplate: { labels: { team: 'voice' } }, targets });
    expect(restartHash(spec)).toBe('352678dc914ab726');
  });

  it("ignores which files of a database's CA the pods get", () => {
    const cdr = { postgres: { secretName: 'billing-app', caSecretName: 'billing-ca' } };
    const spec = specOf({ image: 'rehome:0.1.0', cdr });
    const { secret } = podVolumes('edge', spec).volumes.find(
      (each) => each.secret?.secretName === 'billing-ca',
    );
    expect(secret.items.map(({ key }) => key).filter((key) => key.startsWith('ca.'))).toEqual(['ca.crt']);
    expect(restartHash(spec)).toBe('955f2d303541828e');
  });
});

describe('the reference', () => {
  const rowsWith = (page: string, mark: string): string[] =>
    readFileSync(`docs/reference/${page}`, 'utf8')
      .split('\n')
      .filter((row) => row.startsWith('| `') && row.includes(mark))
      .map((row) => row.split('`')[1]?.replace(/^spec\./, '') ?? '');
  const inSpec = (path: string): string => NAMES_IN_SPEC[path] ?? path;

  it('marks the fields of a SipCluster that replace pods', () => {
    const marked = FIELDS.filter(({ field }) => field.restart ?? field.mount);
    const rows = ['settings.md', 'crds.md'].flatMap((page) => rowsWith(page, '**replaces the pods**'));
    expect(rows.map(inSpec).toSorted()).toEqual(pathsOf(marked).toSorted());
  });

  it('marks the settings that need a restart', () => {
    const marked = fieldsOf(proxySchema.members).filter(({ field }) => field.restart);
    expect(rowsWith('settings.md', '**needs a restart**').toSorted()).toEqual(pathsOf(marked).toSorted());
  });
});
