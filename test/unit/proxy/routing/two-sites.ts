const SITE_OF = { a: 'fra', b: 'us-east-1', c: 'par' };

/** The settings that put the pod of `proxyConfig` into the site fra, and its peers into two others. */
export const IN_FRA = {
  roster: {
    members: Object.entries(SITE_OF).map(([pod, site]) => ({ pod, site, mesh: `${pod}.example:7946` })),
  },
};
