import { OPERATION, type Prepare, ZERO_SUM } from '../../../../src/cluster/storage/prepare.ts';
import { makePrepare } from '../../../../src/cluster/storage/record.ts';
import { draft, seal } from '../../../../src/cluster/vsr/message.ts';
import type { ReplicaObservation } from '../../../../src/cluster/vsr/observe.ts';
import { PREPARES_FILE } from '../../../../src/cluster/vsr/properties/durability/disk-image.ts';
import { DurableAck } from '../../../../src/cluster/vsr/properties/durability/durable-ack.ts';
import { DurableCopies } from '../../../../src/cluster/vsr/properties/durability/durable-copies.ts';
import { Agreement } from '../../../../src/cluster/vsr/properties/log/agreement.ts';
import { CommitLeOp } from '../../../../src/cluster/vsr/properties/log/commit-le-op.ts';
import { CommittedOps } from '../../../../src/cluster/vsr/properties/log/committed-ops.ts';
import { VoterTable } from '../../../../src/cluster/vsr/properties/membership/voters.ts';
import type { GroundTruth, Property, Report } from '../../../../src/cluster/vsr/properties/property.ts';
import type { PropertySet } from '../../../../src/cluster/vsr/properties/set.ts';
import type { Sizes } from '../../../../src/cluster/vsr/properties/world-truth.ts';
import { PERFECT_CLOCK } from '../../../../src/sim/clock.ts';
import { DISK_DEFAULT } from '../../../../src/sim/disk/options.ts';
import type { Machine } from '../../../../src/sim/host/machine.ts';
import type { WorldParts } from '../../../../src/sim/parts.ts';
import type { Stream } from '../../../../src/sim/random.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { World } from '../../../../src/sim/world.ts';
import { REPLICAS, SLOT_BYTES, SLOTS } from './fault-checks.ts';
import { QUIET } from './network-checks.ts';
import type { Check } from './row.ts';

export type SetMaker = (properties: readonly Property[]) => PropertySet;

function observation(replica: number, commit: number, op: number): ReplicaObservation {
  return {
    replica,
    incarnation: 1,
    status: 'normal',
    epoch: 0,
    view: 0,
    logView: 0,
    op,
    commitMax: commit,
    commit,
    checkpointOp: 0,
    stateHash0: 0,
    stateHash1: 0,
    isPrimary: replica === 0,
    isolated: false,
    mustRecover: false,
    settled: true,
  };
}

/** A state that is wrong for one event is reported, although all is well at the end (R10, R24). */
export const TRANSIENT: Check<SetMaker> = {
  name: 'transient-violation',
  judge(make, draw) {
    const sites: string[] = [];
    const report: Report = (property, site) => sites.push(`${property} ${site}`);
    const set = make([{ id: 'INV-FIRST' }, new CommitLeOp(report)]);
    const wrongAt = draw.int(2, 18);
    for (let op = 1; op <= 20; op++) {
      for (let replica = 0; replica < 3; replica++) {
        const wrong = op === wrongAt && replica === 1;
        set.onState(observation(replica, op, wrong ? op - 1 : op));
        if (wrong) set.onState(observation(replica, op, op));
      }
    }
    set.onEnd();
    const seen = sites.filter((site) => site === 'INV-COMMIT-LE-OP commit-above-op').length;
    return seen === 1 ? null : `${seen} of 1 transient violation reported`;
  },
};

/** What the durability of an acknowledgement is judged by. */
export interface DurableParts {
  readonly world: WorldParts;
  truth(world: World, sizes: Sizes): GroundTruth;
}

const CLIENT = 1_033;

/** Three hosts with nothing but disks under INV-DURABLE-ACK, and one op that a client is told of. */
class AckBench {
  private readonly world: World;
  private readonly sites: string[] = [];
  private readonly agreement: Agreement;
  private readonly durable: DurableAck;
  private readonly entry: Prepare;

  constructor(parts: DurableParts, draw: Stream) {
    const spec = { disk: DISK_DEFAULT, clock: PERFECT_CLOCK, factory: null };
    this.world = new World({
      seed: draw.int(1, 1_000_000),
      ...QUIET,
      parts: parts.world,
      machines: REPLICAS.map((id) => ({ ...spec, name: `r${id}` })),
    });
    for (const { disk } of this.world.machines) {
      disk.createFile(PREPARES_FILE, SLOTS * SLOT_BYTES);
      disk.syncAll();
    }
    const cluster = { replicaCount: REPLICAS.length, journalSlots: SLOTS, slotBytes: SLOT_BYTES };
    const truth = parts.truth(this.world, { ...cluster, sectorBytes: DISK_DEFAULT.sectorBytes });
    const report: Report = (property, site) => this.sites.push(`${property} ${site}`);
    const committed = new CommittedOps(SLOTS, 4);
    this.agreement = new Agreement(committed, report);
    const copies = new DurableCopies(truth, committed, DISK_DEFAULT.sectorBytes, () => null);
    this.durable = new DurableAck(truth, committed, copies, new VoterTable(REPLICAS.length), report);
    this.entry = entryOf(1, draw.int(1, 1_000_000));
  }

  /** The op's record goes into the page cache of a host, and with `synced` onto its device. */
  write(host: number, synced: boolean, entry: Prepare = this.entry): void {
    const { disk } = this.world.machines[host] as Machine;
    disk.write(1, PREPARES_FILE, (entry.op % SLOTS) * SLOT_BYTES, entry.record, 1, 0);
    if (synced) disk.fsync(1, PREPARES_FILE, 2, 0);
    this.world.runUntil(this.world.nowUs + SECOND);
    if (entry === this.entry) this.speak(host);
  }

  /** A host says that it holds the op. */
  speak(host: number): void {
    const message = draft('prepareOk', 0, 0);
    Object.assign(message, { op: this.entry.op, incarnation: 1 });
    this.durable.onSend(host, 0, seal(message, 0, 0));
  }

  /** The process of a host ends and starts again; the disk stays as it is. */
  restart(host: number): void {
    this.world.runUntil(this.world.nowUs + SECOND);
    this.durable.onStart(host);
  }

  rot(host: number, label: string): void {
    (this.world.machines[host] as Machine).disk.faults.rot(label, PREPARES_FILE, this.entry.op % SLOTS, 12);
  }

  /** Replica 0 tells the client; what was found by then. */
  acknowledge(): string[] {
    this.agreement.onApply(0, 1, this.entry, 1, 2, 3);
    const message = draft('reply', 0, 0);
    Object.assign(message, { op: 1, client: CLIENT, request: 1, incarnation: 1, body: Uint8Array.of(1) });
    this.durable.onSend(0, 9, seal(message, 0, 0));
    return this.sites;
  }
}

function entryOf(op: number, timestampUs: number): Prepare {
  return makePrepare({
    cluster: 1,
    epoch: 0,
    view: 0,
    op,
    parent: ZERO_SUM,
    operation: OPERATION.noop,
    client: CLIENT,
    request: 1,
    timestampUs,
    body: new Uint8Array(64),
  });
}

const TOO_FEW = 'INV-DURABLE-ACK ack-without-quorum';

/** An acknowledged op needs a quorum of synced copies: the page cache is none (R10). */
export const SYNCED_COPIES: Check<DurableParts> = {
  name: 'synced-copies',
  judge(parts, draw) {
    const synced = draw.int(0, 3);
    const bench = new AckBench(parts, draw);
    for (const [index, host] of draw.shuffle(REPLICAS).entries()) bench.write(host, index < synced);
    const found = bench.acknowledge();
    const expected = synced >= 2 ? '' : TOO_FEW;
    return found.join() === expected ? null : `with ${synced} of 3 copies synced: ${found.join() || 'nothing found'}`;
  },
};

/** A missing copy is excused by damage that is open now, and by nothing else (R11). */
export const CERTIFICATES: Check<DurableParts> = {
  name: 'excuse-certificates',
  judge(parts, draw) {
    const [first, second] = draw.shuffle(REPLICAS) as [number, number];
    const damaged = new AckBench(parts, draw);
    for (const host of [first, second]) damaged.write(host, true);
    damaged.rot(second, 'rot');
    if (damaged.acknowledge().length > 0) return 'a copy that injected damage took away is not excused';
    const missing = new AckBench(parts, draw);
    missing.write(first, true);
    if (missing.acknowledge().join() !== TOO_FEW) return 'a copy that nobody damaged is excused';
    const overwritten = new AckBench(parts, draw);
    for (const host of [first, second]) overwritten.write(host, true);
    overwritten.rot(second, 'rot');
    overwritten.write(second, true, entryOf(1 + SLOTS, 5));
    return overwritten.acknowledge().join() === TOO_FEW ? null : 'damage that was overwritten excuses a missing copy';
  },
};

/** Damage excuses whoever could not know of it: a life that began after it has read the disk (R11). */
export const LATER_LIFE: Check<DurableParts> = {
  name: 'excuse-of-a-life',
  judge(parts, draw) {
    const [first, second] = draw.shuffle(REPLICAS) as [number, number];
    const bench = new AckBench(parts, draw);
    for (const host of [first, second]) bench.write(host, true);
    bench.rot(second, 'rot');
    bench.restart(second);
    bench.speak(second);
    return bench.acknowledge().includes(TOO_FEW) ? null : 'a life that found the damage is excused by it';
  },
};
