/** The command line checks these names before it loads any system, so they have a file of their own. */

export const OF_CLUSTERS = [
  'maintenance',
  'activities',
  'walk',
  'takeover',
  'rounds',
  'copies',
  'lost-disks',
  'members',
  'timeouts',
  'sleep',
  'messages',
  'excess',
  'requests',
  'rare-steps',
  'replacement',
  'crash-points',
] as const;

export const STRATEGIES = [
  'uniform',
  'swarm',
  'storm',
  'ordeal',
  'siege',
  'disaster',
  'pct',
  'mix',
  ...OF_CLUSTERS,
  'portfolio',
] as const;
