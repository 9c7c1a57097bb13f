import { chainStep } from '../../../engine/histories/models/append-log.ts';
import { slowestOf } from '../../../plan/hardware.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { DOMAIN, mix2 } from '../../../sim/mix.ts';
import { replyDigest } from '../../vsr/commit.ts';
import { alwaysOn, type Checks } from '../../vsr/properties/always-on.ts';
import { VersionGate } from '../../vsr/properties/membership/version-gate.ts';
import type { GroundTruth, Report } from '../../vsr/properties/property.ts';
import { Fenced } from '../../vsr/properties/views/fenced.ts';
import { EvidenceFirst } from '../judges/evidence-first.ts';
import { KIMBERLITE_OPERATION, releaseOfOperation } from '../server/machine.ts';
import { superblockOn } from './disk-state.ts';
import type { Simulation } from './simulation.ts';
import { clocksOf, healthOf, lossyLinksOf, silenceUsOf, timingOf } from './surroundings.ts';

/** Steps of the linearizability search at the end of a run; beyond them the answer is `unknown` (R21). */
const SEARCH_STEPS_MAX = 2_000_000;

/** The properties that judge a run of Kimberlite, told what they need to know of it. */
export function checksOf(truth: GroundTruth, report: Report, simulation: Simulation): Checks {
  const { plan } = simulation;
  const { cluster } = plan;
  const { network, disk } = slowestOf(plan);
  const roundTripUs = 2 * (network.latencyUsMin + 8 * network.latencyUsMean);
  const diskUs = 8 * (disk.fsyncLatencyUsMean + disk.writeLatencyUsMean) * 2;
  const pendingUsMax = 4 * (roundTripUs + diskUs) + 2 * cluster.prepareRetryUs + 200_000;
  const checks = alwaysOn(truth, report, {
    sessionsMax: cluster.sessionsMax,
    sectorBytes: disk.sectorBytes,
    streams: {
      operationAppend: KIMBERLITE_OPERATION.append,
      operationAppend2: KIMBERLITE_OPERATION.append2,
      operationRead: KIMBERLITE_OPERATION.read,
      chainStep,
    },
    // One run in 50 is searched without the witness, as R14 asks.
    search: {
      stepsMax: SEARCH_STEPS_MAX,
      always: mix2(plan.seed | 0, DOMAIN.may, 14, 50) % 50 === 0 || plan.mutant !== null,
    },
    assertionDue: (replica) => simulation.assertionsDue.has(replica),
    isUnfit: (replica) => isUnfit(simulation, replica),
    knowsDisks: plan.operator === null,
    isIntended: plan.mutant === null && plan.guardsOff.length === 0 && plan.profile === 'intended',
    isStable: () => isStable(simulation),
    pendingUsMax,
    silenceUs: (replica) => silenceUsOf(simulation.cluster, replica),
    links: lossyLinksOf(simulation.cluster),
    clocks: clocksOf(simulation.cluster),
    service: { health: healthOf(simulation), timing: () => timingOf(simulation.cluster, pendingUsMax) },
    replyDigestOf: replyDigest,
    claimed: (replica, file, offsetBytes, lengthBytes) => claimed(simulation, replica, file, offsetBytes, lengthBytes),
  });
  if (plan.operator === null) return checks;
  return {
    ...checks,
    properties: [
      ...checks.properties,
      new EvidenceFirst(report, plan.properties.includes('INV-EVIDENCE-FIRST')),
      ...(plan.properties.includes('INV-FENCED') ? [new Fenced(report)] : []),
      ...versionGate(report, simulation),
    ],
  };
}

/** INV-VERSION-GATE, where the plan has releases. */
function versionGate(report: Report, simulation: Simulation): readonly VersionGate[] {
  if (simulation.plan.deployment === undefined) return [];
  const facts = {
    replicaCount: simulation.plan.cluster.replicaCount,
    releaseOf: (replica: number) => simulation.cluster.releases.of(replica),
    neededBy: releaseOfOperation,
  };
  return [new VersionGate(facts, report)];
}

/** A release with a defect at its start, one older than what the cluster has come to write, or another cluster's data. */
function isUnfit({ cluster: { nodes, releases }, truth, stoppedRelease }: Simulation, replica: number): boolean {
  const node = nodes[replica] ?? null;
  if (node === null) return false;
  if (node.defects.some(({ kind }) => kind === 'crash-on-start')) return true;
  const own = releases.of(replica);
  if (own > 0 && (stoppedRelease > own || nodes.some((each) => (each?.machine.activeRelease ?? 0) > own))) return true;
  const superblock = superblockOn(truth, replica);
  return superblock !== null && superblock.cluster !== node.vsr.replica.config.cluster;
}

/** No fault, start or stop for ten election timeouts. */
function isStable(simulation: Simulation): boolean {
  const { plan } = simulation;
  const world = simulation.cluster.world;
  if (simulation.engine.frozen || simulation.nemesis.activeCount > 0) return false;
  return world.nowUs - simulation.engine.disturbedUs > 10 * plan.cluster.electionTimeoutUs;
}

/** The bytes at a place that an fsync claimed to have made durable although it did not; null where none lied (R11). */
function claimed(
  simulation: Simulation,
  replica: number,
  file: string,
  offsetBytes: number,
  lengthBytes: number,
): Uint8Array | null {
  const disk = (simulation.cluster.world.machines[replica] as Machine).disk;
  const sectorBytes = simulation.plan.disk.sectorBytes;
  const first = Math.floor(offsetBytes / sectorBytes);
  const last = Math.floor((offsetBytes + lengthBytes - 1) / sectorBytes);
  const lied = disk.faults
    .atRiskSectors()
    .some((entry) => entry.file === file && entry.sector >= first && entry.sector <= last);
  return lied ? disk.peekCached(file, offsetBytes, lengthBytes) : null;
}
