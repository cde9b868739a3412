import { Counter, Gauge, Histogram, Registry } from 'prom-client';

/** Known values of each label. */
type LabelValues<L extends string> = Readonly<Record<L, readonly string[]>>;

/** The metrics of a process. A subclass declares each of them as a field. */
export abstract class MetricSet {
  readonly registry: Registry = new Registry();
  readonly #samplers: (() => void)[] = [];

  /** Calls `sample` before each scrape, so that it can set gauges. */
  onScrape(sample: () => void): void {
    this.#samplers.push(sample);
  }

  /** Returns all metrics in the text format of Prometheus. */
  text(): Promise<string> {
    for (const sample of this.#samplers) sample();
    return this.registry.metrics();
  }

  /**
   * Declares a counter. If its labels have known values, all its series start at 0. Otherwise the first increase would
   * create the series, and no alert on `increase()` would see it.
   */
  protected counter<L extends string = never>(
    name: string,
    help: string,
    labels: readonly L[] | LabelValues<L> = [],
  ): Counter<L> {
    const values = isList(labels) ? undefined : labels;
    const labelNames = (isList(labels) ? [...labels] : Object.keys(labels)) as L[];
    const counter = new Counter({ name, help, labelNames, registers: [this.registry] });
    for (const series of values === undefined ? [] : combinations(labelNames, values)) counter.inc(series, 0);
    return counter;
  }

  /** Returns a function that counts events by one label. `add` gets the counts at the next scrape, because `Counter.inc` is slow with labels. */
  protected tally(add: (label: string, count: number) => void): (label: string, amount?: number) => void {
    const counts = new Map<string, number>();
    this.onScrape(() => {
      for (const [label, count] of counts) add(label, count);
      counts.clear();
    });
    return (label, amount = 1) => {
      counts.set(label, (counts.get(label) ?? 0) + amount);
    };
  }

  protected gauge<L extends string = never>(name: string, help: string, labelNames: L[] = []): Gauge<L> {
    return new Gauge({ name, help, labelNames, registers: [this.registry] });
  }

  /** Declares a histogram. `buckets` are upper bounds in seconds. */
  protected histogram<L extends string = never>(
    name: string,
    help: string,
    { buckets, labelNames = [] }: { buckets: number[]; labelNames?: L[] },
  ): Histogram<L> {
    return new Histogram({ name, help, labelNames, buckets, registers: [this.registry] });
  }
}

function isList<L extends string>(labels: readonly L[] | LabelValues<L>): labels is readonly L[] {
  return Array.isArray(labels);
}

function combinations<L extends string>(
  names: readonly L[],
  values: LabelValues<L>,
): Partial<Record<L, string>>[] {
  return names.reduce<Partial<Record<L, string>>[]>(
    (series, name) => series.flatMap((each) => values[name].map((value) => ({ ...each, [name]: value }))),
    [{}],
  );
}
