/** The fixed limits of the delivery and history of CDRs. */
export const CDR_LIMITS = [
  {
    what: 'CDRs in one batch for the receiver',
    constant: ['proxy/cdr/cdr-batches.ts', 'MAX_BATCH'],
    beyond: 'They go into the next one.',
  },
  {
    what: 'milliseconds until the receiver confirms a batch',
    constant: ['proxy/cdr/cdr-delivery.ts', 'DELIVERY_TIMEOUT_MS'],
    beyond: 'The batch is sent again.',
  },
  {
    what: 'what PostgreSQL sends for one transaction',
    constant: ['proxy/cdr/postgres/session.ts', 'MAX_ANSWER_BYTES'],
    unit: 'bytes',
    beyond: 'The connection is closed.',
  },
  {
    what: 'the compressed history of answered calls in a pod',
    constant: ['proxy/cdr/recent-cdrs.ts', 'MAX_HISTORY_BYTES'],
    unit: 'bytes',
    beyond: 'The oldest are forgotten.',
  },
  {
    what: 'milliseconds in which a pod that stops moves its history',
    constant: ['proxy/cdr/history-handover.ts', 'LIMIT_MS'],
    beyond: 'The rest stays on its disk.',
  },
] as const;
