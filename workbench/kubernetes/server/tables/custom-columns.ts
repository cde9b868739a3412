import type { CustomResourceDefinition, PrinterColumn } from '../../../../src/schema/resources/crd.ts';
import { ageText } from './age.ts';
import type { Column } from './columns.ts';
import { valueAt } from './json-path.ts';

/** The columns that a CustomResourceDefinition describes, to the right of the name. */
export function customColumns({ spec }: CustomResourceDefinition): Column[] {
  const described = spec.versions[0]?.additionalPrinterColumns ?? [];
  return [{ name: 'Name', cell: ({ metadata }) => metadata.name }, ...described.map(columnOf)];
}

function columnOf({ name, type, jsonPath, priority = 0 }: PrinterColumn): Column {
  return {
    name,
    wide: priority > 0,
    cell: (object, nowMs) => {
      const value = valueAt(object, jsonPath);
      if (type === 'date') return ageText(typeof value === 'string' ? value : undefined, nowMs);
      if (typeof value === 'string' || typeof value === 'number') return value;
      return value === undefined ? '' : JSON.stringify(value);
    },
  };
}
