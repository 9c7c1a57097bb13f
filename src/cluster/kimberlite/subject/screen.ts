import type { Engine } from '../../../engine/engine.ts';
import type { Look, Screen } from '../../../engine/look.ts';
import { sumText } from '../../storage/prepare.ts';
import type { ReplicaObservation } from '../../vsr/observe.ts';
import type { Property } from '../../vsr/properties/property.ts';
import type { KimberliteCluster } from '../cluster.ts';

/** Client numbers of the protocol are life * 1024 + host. */
const CLIENT_HOSTS = 1_024;

/** The replicas' table in the terminal view: a column is an entry here. */
export function screenOf(cluster: KimberliteCluster): Screen {
  const ofReplica = (read: (seen: ReplicaObservation) => number) => (server: number) => {
    const seen = cluster.observation(server);
    return seen === null ? null : read(seen);
  };
  const { journalSlots } = cluster.plan.cluster;
  return {
    heads: { term: 'view', opNumber: 'op', commitNumber: 'commit' },
    columns: [
      {
        head: 'jrnl',
        width: 6,
        unit: 'per-mille',
        warnAbove: 900,
        read: ofReplica(({ op, checkpointOp }) => Math.floor(((op - checkpointOp) * 1_000) / journalSlots)),
      },
    ],
  };
}

export function lookOf(cluster: KimberliteCluster, server: number): Look | null {
  const seen = cluster.observation(server);
  if (seen === null) return null;
  const { status: phase, isPrimary, view, op, commit } = seen;
  const status = cluster.nodes[server]?.status ?? phase;
  const look = { phase, status, leads: isPrimary, term: view, opNumber: op, commitNumber: commit };
  return status === 'standby' || status === 'removed' ? { ...look, role: status } : look;
}

/** Tells a recording what no look shows: what replicas apply, and which requests clients give up. */
export function narrator(engine: Engine): Property {
  const unknown = (client: number): void => engine.tell({ kind: 'outcome-unknown', host: client % CLIENT_HOSTS });
  return {
    id: 'narrator',
    onUnknown: unknown,
    onEvicted: unknown,
    onApply(host, _incarnation, { op, view, client, request, sum }, hash0, hash1) {
      const entry = { op, term: view, client, request, sum: sumText(sum), hash: hex(hash0) + hex(hash1) };
      engine.tell({ kind: 'applied', host, entry });
    },
  };
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
