// Parts of a valid spec, from which the accepted and the refused changes are made.

export const ROUTE = { from: 'public', to: 'media', via: 'internal' };
export const MEDIA = { name: 'media', addresses: ['10.0.3.10'] };
export const PUBLIC = { name: 'public', port: 5060 };
export const INTERNAL = { name: 'internal', port: 5071 };

/** Both listeners, without routes between them; the second one has these fields. */
export const internal = (fields: object): Record<string, unknown> => ({
  listeners: [PUBLIC, { ...INTERNAL, ...fields }],
  routes: [],
});
export const toleration = (fields: object): Record<string, unknown> => ({
  podTemplate: { tolerations: [fields] },
});
