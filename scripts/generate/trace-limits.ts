/** The fixed limits of `rehome trace`. */
export const TRACE_LIMITS = [
  {
    what: 'a message in a trace',
    constant: ['proxy/admin/trace/event-block.ts', 'MAX_TEXT_BYTES'],
    unit: 'bytes',
    beyond: 'The rest is cut off.',
  },
  {
    what: 'messages and decisions of one call in the share of calls',
    constant: ['proxy/admin/trace/accepted-ids.ts', 'MAX_CALL_ENTRIES'],
    beyond: 'Further ones count as other requests, of which a ladder has the last 60 of each pod.',
  },
  {
    what: 'what one pod reports of one Call-ID',
    constant: ['proxy/admin/trace/call-events.ts', 'MAX_CALL_BYTES'],
    unit: 'bytes',
    beyond: 'The ladder says that messages are left out.',
  },
  {
    what: 'ladders of one `rehome trace`',
    constant: ['cli/trace/find-ladders.ts', 'MAX_LADDERS'],
    beyond: 'The command is refused.',
  },
  {
    what: 'queries for traces that run or wait in a pod',
    constant: ['proxy/admin/trace/trace-reports.ts', 'MAX_QUERIES'],
    beyond: 'The request gets 429.',
  },
  {
    what: 'opened calls whose messages `rehome ui` keeps',
    constant: ['cli/ui/resources.ts', 'MAX_KEPT_CALLS'],
    beyond: 'The ladder of an earlier one has only what the pods still know.',
  },
  {
    what: 'requests that `rehome ui` works on at a time',
    constant: ['cli/ui/ui-server.ts', 'MAX_OPEN_REQUESTS'],
    beyond: 'The request gets 429.',
  },
] as const;
