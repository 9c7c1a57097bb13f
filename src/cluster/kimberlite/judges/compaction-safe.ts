import type { Property } from '../../../engine/property.ts';
import type { FleetEvent } from '../fleet/events.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import type { Simulation } from '../subject/simulation.ts';

/**
 * INV-COMPACTION-SAFE, where log segments move to an archive: none leaves a replica's disk before an object with it lies in
 * the bucket. Judged by ground truth whenever one is removed. For the scenarios that name it.
 */
export function compactionSafe(simulation: Simulation, fleet: KimberliteFleet): Property<FleetEvent> {
  const removed = new Map<number, number>();
  return {
    id: 'INV-COMPACTION-SAFE',
    onEvent(event) {
      if (event.kind !== 'archived') return;
      const { host, bytes } = event;
      const removedBytes = (removed.get(host) ?? 0) + bytes;
      removed.set(host, removedBytes);
      let archivedBytes = 0;
      for (const object of fleet.archived) {
        if (object.name.startsWith(`replica-${host}/`)) archivedBytes += object.sizeBytes;
      }
      if (removedBytes <= archivedBytes) return;
      simulation.report(this.id, 'removed-before-archived', { host, removedBytes, archivedBytes });
    },
  };
}
