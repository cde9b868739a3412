import type { RoutedRequest } from './routed-request.ts';

/** A part of a request that routes compare, such as the host in From. */
export interface Field {
  /** Fields with the same name have the same values. */
  readonly name: string;
  valuesIn(request: RoutedRequest): readonly string[];
}

/** A text at the start, at the end or anywhere inside a value of a field. */
export interface IndexKey {
  readonly field: Field;
  readonly place: 'start' | 'end' | 'inside';
  readonly text: string;
}

/** What a route asks of a request. */
export interface Condition {
  holds(request: RoutedRequest): boolean;
  /** A request for which it holds has all the keys of at least one of these lists. */
  readonly keySets: readonly (readonly IndexKey[])[];
}

/** A condition of a `match`. */
export interface NamedCondition extends Condition {
  /** The key of the condition in `match`, such as `from`. */
  readonly setting: string;
  /** The values of the request that the condition compares, as far as a trace may show them. */
  seenIn(request: RoutedRequest): readonly string[];
}
