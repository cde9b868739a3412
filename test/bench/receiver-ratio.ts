import { Postgres } from '../sipp/postgres.ts';
import type { Figure } from './figure.ts';
import { benchPairedRatio, type PairedLoad } from './paired-ratio.ts';

/** What it costs the pods to write CDRs to PostgreSQL. */
export async function benchReceiverRatio(load: PairedLoad): Promise<Figure> {
  const database = new Postgres('127.0.0.1');
  try {
    await database.start();
    const on = { cdr: { postgres: { uriFile: database.uriFile } } };
    const figure = await benchPairedRatio({ name: 'cdr.postgres', on, off: {}, atMost: 1.15 }, load);
    // It fails if no pod has reached the database.
    await database.query('SELECT 1 FROM cdrs LIMIT 1');
    return figure;
  } finally {
    await database.remove();
  }
}
