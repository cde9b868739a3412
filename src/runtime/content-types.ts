/** Content type of plain text. */
export const TEXT_TYPE = 'text/plain; charset=utf-8';

/** Content type of the text format of Prometheus. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';
