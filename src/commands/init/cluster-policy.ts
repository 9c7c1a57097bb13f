/** The policy that `init` writes for a project whose config has a workload or runs Linux programs. */

import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { STORE_INCIDENTS } from '../../plan/incident-names.ts';
import { projectScenarioIds } from '../../scenarios/selection/shelf.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { POLICY } from '../../system/project/names.ts';
import { example } from './ci-files.ts';
import type { FirstRun } from './first-run.ts';

const MAIN_INCIDENTS = ['quorum-loss', 'clock-skew', 'torn-writes', 'disk-full'];
const LAST_RELEASE = 'last';

const scenariosText = (names: readonly string[]): string => `scenarios:
  names: [${names.join(', ')}]
  seeds: 5
`;

function upgradeText(releases: readonly string[]): string {
  const from = releases.length === 0 || releases.includes(LAST_RELEASE) ? LAST_RELEASE : JSON.stringify(releases[0]);
  const line = `upgrade: {from: ${from}, rollback: true}\n`;
  if (releases.length > 0) return `# This rolls the candidate out over your last release, and back.\n${line}`;
  return `# With the last release under operations.releases, this rolls the candidate out and back:\n# ${line}`;
}

const demandsText = (
  canaries: readonly string[],
): string => `# The gate must find these bugs, which firedrill plants in your programs, and read the data back from each member.
# If your store promises no durability, add "durability: none".
canaries: {built_in: [${canaries.join(', ')}]}
read_back: {members: all, except: [leader-only, learner, passive, damaged, damaged-quorum, maybe-removed, maybe-added, no-data]}
`;

/** Locks and the user's own clients have no data that firedrill could read back. Without any client, the gate should fail. */
export function policyOf({ workload, clients, journeys, outside }: SystemDefinition, run: FirstRun): string {
  const { unfit = [], system, otherReleases = [] } = run;
  const hasOwnClients = journeys !== undefined || Object.keys(clients ?? {}).length > 0;
  const owesData = workload === undefined ? !hasOwnClients : kindOf(workload).hasData;
  // Nodes that keep no copies for each other have no quorum to lose, and their own syncs protect no acknowledged write.
  const isOnStore = outside !== undefined && unfit.includes('lagging-follower');
  const names = [...MAIN_INCIDENTS, ...(outside ? STORE_INCIDENTS : [])].filter(
    (name) => !unfit.includes(name) && !(isOnStore && name === 'quorum-loss'),
  );
  const canaries = isOnStore || unfit.includes('torn-writes') ? ['old-disks'] : ['no-sync', 'old-disks'];
  const all = new Set([...names, ...(system === undefined ? [] : projectScenarioIds(system))]);
  const scenarios = workload ? scenariosText([...all]) + upgradeText(otherReleases) : '';
  return example(POLICY) + scenarios + (owesData ? demandsText(canaries) : '');
}
