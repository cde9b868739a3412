import { TRANSPORTS, type Exposure } from './exposure.ts';
import type { SingleFault } from './scenario.ts';

/** The rows, in the words of an operator. */
const FAILURES: Readonly<Record<Exclude<SingleFault, 'none'>, string>> = {
  drain: 'a pod drains',
  join: 'a pod joins',
  crash: 'a pod crashes',
  gone: 'a node is lost',
  pause: 'a pod stalls for up to 5 s',
  longPause: 'a pod stalls for up to 5 min',
  cut: 'a site, or briefly a pod, is partitioned',
  deaf: 'a site, or briefly a pod, hears no other',
  mute: 'a site, or briefly a pod, is not heard',
  longCut: 'a pod is partitioned for up to 5 min',
  longDeaf: 'a pod hears no other for up to 5 min',
  longMute: 'a pod is not heard for up to 5 min',
  link: 'the link between two pods breaks',
  mtu: "a pod's mesh path passes only small packets",
  noSip: 'a pod loses its SIP network',
  noPeer: 'a pod loses its path to one peer',
  noDns: 'a pod has no DNS',
  siteDeath: 'a site dies',
  relayDeath: 'a media relay dies',
  serverDeath: 'a server dies',
};

const COLUMNS = [true, false].flatMap((isQuiet) => TRANSPORTS.map((transport) => ({ isQuiet, transport })));

/** Of the calls that depended on a failed part, how many dropped. No exception applies here. */
export class DropTable {
  readonly #calls: (Exposure & { failure: SingleFault; seed: number })[] = [];

  add(failure: SingleFault, exposures: readonly Exposure[], seed: number): void {
    this.#calls.push(...exposures.map((exposure) => ({ ...exposure, failure, seed })));
  }

  /** The lines of a Markdown table. */
  get markdown(): string[] {
    const heads = COLUMNS.map(({ isQuiet, transport }) => `${isQuiet ? 'quiet' : 'busy'}, ${transport}`);
    const byFailure = Object.groupBy(this.#calls, ({ failure }) => failure);
    return [
      `| failure | ${heads.join(' | ')} |`,
      `|---|${'---|'.repeat(heads.length)}`,
      ...Object.entries(FAILURES).flatMap(([failure, name]) =>
        byFailure[failure] ? rowOf(name, byFailure[failure]) : [],
      ),
      rowOf('all', this.#calls),
    ];
  }

  /** The table with its caption, and the seeds to look at first; nothing without calls. */
  get lines(): string[] {
    if (this.#calls.length === 0) return [];
    const quietDrops = this.#calls.filter(({ isDropped, isQuiet }) => isDropped && isQuiet);
    return [
      'Dropped calls, of the answered ones that depended on the failed part:',
      '',
      ...this.markdown,
      '',
      ...[...Map.groupBy(quietDrops, ({ failure }) => failure)].map(
        ([failure, same]) =>
          `Quiet calls dropped: --fault ${failure} --list ${[...new Set(same.map(({ seed }) => seed))].join()}`,
      ),
    ];
  }
}

function rowOf(name: string, calls: readonly Exposure[]): string {
  const cells = COLUMNS.map(({ isQuiet, transport }) => {
    const own = calls.filter((call) => call.isQuiet === isQuiet && call.transport === transport);
    return `${own.filter(({ isDropped }) => isDropped).length} of ${own.length}`;
  });
  return `| ${name} | ${cells.join(' | ')} |`;
}
