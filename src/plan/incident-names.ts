export const IN_MAINTENANCE = 'crash-in-maintenance';
export const MAJORITY_LOSS = 'majority-loss';

/** The incidents that can be run by name, each with the scenario of the built-in log that rehearses it, if any. */
export const INCIDENTS: ReadonlyMap<string, string | undefined> = new Map([
  ['quorum-loss', 'ts1-cause3-quorum'],
  ['clock-skew', 'scn3-clock'],
  ['torn-writes', 'ts6-cause2-torn-write'],
  ['disk-full', 'ts2-cause2-disk-full'],
  ['leader-loss', 'rec-corruption-leader'],
  ['one-way-partition', 'scn3-persistent'],
  ['slow-disk', 'ts2-cause1-slow-disk'],
  ['lagging-follower', 'scn4-disk-kill-query'],
  [IN_MAINTENANCE, undefined],
  [MAJORITY_LOSS, undefined],
]);

/** The further incidents of a user's log that has an outside host. The built-in log has none. */
export const STORE_INCIDENTS: readonly string[] = ['store-outage', 'unknown-outcomes', 'stale-writer', 'slow-writer'];

/** The scenario that a name stands for. A user's scenario that has the name of an incident keeps that name. */
export function scenarioNamed(name: string, ids: readonly string[]): string {
  return ids.includes(name) ? name : (INCIDENTS.get(name) ?? name);
}
