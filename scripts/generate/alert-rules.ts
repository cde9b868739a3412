import { parse } from 'yaml';
import { KINDS } from '../../src/schema/reports/problem-kinds.ts';
import { CLUSTER_CONDITIONS } from '../../src/schema/status/reasons.ts';
import { readFile } from '../repository.ts';

export const ALERTS_FILE = 'helm/rehome-operator/files/monitoring/alerts.yaml';

/** A rule of alerts.yaml. One alert may have several. */
export interface AlertRule {
  alert: string;
  for?: string;
  labels: { severity: string };
  annotations: { runbook_url: string };
}

/** Returns the rules of all alerts. */
export function alertRules(): AlertRule[] {
  const { groups } = parse(readFile(ALERTS_FILE)) as { groups: { rules: AlertRule[] }[] };
  return groups.flatMap(({ rules }) => rules);
}

/** Returns the anchor of the entry in docs/reference/problems.md that a rule links to, without `#`. */
export function entryOf({ annotations }: AlertRule): string {
  return new URL(annotations.runbook_url).hash.slice(1);
}

/** Returns alerts.yaml, in which the alert of a problem has the impact of that problem as its description. */
export function alertsFile(): string {
  const degrading = Object.entries(CLUSTER_CONDITIONS).flatMap(([type, each]) =>
    'degrades' in each ? type : [],
  );
  return readFile(ALERTS_FILE)
    .replace(/(?<=condition=~")[^"]*/, degrading.join('|'))
    .replace(/(?<=description: ).*(?=\n.*runbook_url: .*#(\w+))/g, (written, entry: string) => {
      const [, kind] = [...KINDS].find(([name]) => name.toLowerCase() === entry) ?? [];
      return kind ? JSON.stringify(kind.cost) : written;
    });
}
