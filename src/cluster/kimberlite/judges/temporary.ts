import type { Property } from '../../../engine/property.ts';
import { settingsOn } from '../commands/cluster-config.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import { type ReplicaView, viewOf } from '../monitoring/replica-view.ts';
import type { SettingName } from '../server/machine.ts';
import type { Simulation } from '../subject/simulation.ts';

type Settings = ReadonlyMap<SettingName, number>;

/** At the end of a scenario each replica goes by the settings that were in force before the incident. */
export function temporaryReverted(simulation: Simulation, fleet: KimberliteFleet): Property {
  const { cluster } = simulation;
  let noted: Settings = new Map();
  return {
    id: 'INV-TEMPORARY-REVERTED',
    onEvent({ kind }) {
      if (kind === 'prepared') noted = newestSettings(fleet);
      if (kind !== 'at-rest') return;
      for (const host of cluster.serverHosts) {
        const limit = viewOf(cluster, host, true).node?.reads.maxPerSecond ?? -1;
        if (limit >= 0) simulation.report(this.id, 'throttle-left', { replica: host, limit });
      }
      for (const view of runningMembers(simulation)) {
        const { values } = settingsOn(fleet, view);
        for (const [setting, before] of noted) {
          const now = values.get(setting) ?? before;
          if (now !== before) simulation.report(this.id, 'setting-left', { replica: view.host, setting, before, now });
        }
      }
    },
  };
}

/** At the end of a scenario the settings of each replica suit the healed network. */
export function configSane(simulation: Simulation, fleet: KimberliteFleet): Property {
  return {
    id: 'INV-CONFIG-SANE',
    onEvent({ kind }) {
      if (kind !== 'at-rest') return;
      for (const view of runningMembers(simulation)) {
        const { problem } = settingsOn(fleet, view);
        if (problem !== '') simulation.report(this.id, 'at-the-end', { replica: view.host, problem });
      }
    },
  };
}

function runningMembers({ cluster, members }: Simulation): ReplicaView[] {
  return members.map((host) => viewOf(cluster, host, true)).filter(({ node }) => node !== null);
}

/** Those of the replica that has applied most. */
function newestSettings(fleet: KimberliteFleet): Settings {
  let newest: ReplicaView | null = null;
  for (const host of fleet.cluster.replicaHosts) {
    const view = viewOf(fleet.cluster, host, true);
    if (view.node !== null && view.commit > (newest?.commit ?? -1)) newest = view;
  }
  return newest === null ? new Map() : settingsOn(fleet, newest).values;
}
