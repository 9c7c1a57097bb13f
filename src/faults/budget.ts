import type { BudgetMode, FaultPlan } from '../plan/plan.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import { Atlas, type OpenDamage } from './atlas.ts';
import type { FaultKind } from './kind.ts';
import { choiceParam, faultKind, numberParam } from './kinds.ts';
import type { Hit, Verdict } from './strike.ts';
import { type FaultSurface, votersOf, type Zone } from './surface.ts';

const OK: Verdict = { ok: true };

function chargeOf(fault: FaultPlan | null): FaultKind['charged'] {
  return fault === null ? undefined : faultKind(fault.kind)?.charged;
}

/** An older copy of a whole data directory: every witness of what came since is gone at once. */
function forgets(fault: FaultPlan): boolean {
  return chargeOf(fault) === 'roll-back' && choiceParam(fault, 'zone') === 'any';
}

/**
 * The fault budget (R1, R12), asked when a fault is about to hit, on ground truth. Class A always passes. Class B passes
 * while an intact copy of every slot remains on some replica: damage to a slot on fewer than n - Qr other replicas, at
 * most f lost disks or files, at most one superblock copy of a replica. Class C passes while at most n - Qr replicas
 * hold class C damage that is not repaired and no other witness of the same fact is damaged on that replica, so that a
 * damaged slot shows as faulty and never denies. In `unrestricted` mode everything passes and what would have been
 * refused is kept in {@link outOfModel}; in `declared-loss` mode every disk may be lost.
 */
export class Budget {
  readonly mode: BudgetMode;
  /** Assumptions that an unrestricted run has broken, in order. */
  readonly outOfModel: { readonly label: string; readonly reason: string }[];
  readonly atlas: Atlas;
  private readonly surface: FaultSurface;
  private readonly faults: Map<string, FaultPlan>;
  /** Hosts whose memory a fault corrupted, with the incarnation that it hit. */
  private readonly corrupted: Map<number, number>;

  constructor(mode: BudgetMode, surface: FaultSurface) {
    this.mode = mode;
    this.outOfModel = [];
    this.atlas = new Atlas(surface);
    this.surface = surface;
    this.faults = new Map();
    this.corrupted = new Map();
  }

  /** n - Qr: replicas whose copy may be missing; while the voters change, of the fewest (R16). */
  private get spare(): number {
    const { maintenance, replicaHosts, quorum } = this.surface;
    return maintenance === undefined
      ? replicaHosts.length - quorum
      : Math.min(...maintenance.electorates().map(spareOf));
  }

  /** Whether the damage that is open stays in budget when these become the voters. */
  admitsVoters(fault: FaultPlan, voters: readonly number[]): Verdict {
    const damaged = voters.filter((host) => this.atlas.isLost(host) || this.atlas.damageOf(host).length > 0).length;
    if (damaged <= spareOf(voters)) return OK;
    return this.judged(fault.label, refuse(`${damaged} of ${voters.length} new voters are damaged (R16)`));
  }

  /** Tells the budget the faults of the plan: hits name them by label only. */
  enlist(faults: readonly FaultPlan[]): void {
    for (const fault of faults) this.faults.set(fault.label, fault);
  }

  /** Whether a fault may strike these hosts now, as far as the fault as a whole decides that. */
  admits(fault: FaultPlan, targets: readonly number[], _nowUs: Us): Verdict {
    // What the table does not know is a system's own kind.
    if ((faultKind(fault.kind)?.faultClass ?? 'A') === 'A') return OK;
    if (chargeOf(fault) === 'loss') return this.judged(fault.label, this.loss(targets));
    if (chargeOf(fault) === 'memory') return this.judged(fault.label, this.memory(targets));
    if (forgets(fault) && this.mode !== 'declared-loss') {
      return this.judged(fault.label, refuse('an older data directory leaves no witness of what it lacks (R1 iii)'));
    }
    return OK;
  }

  /** Notes that an admitted loss or corruption has happened. */
  happened(fault: FaultPlan, host: number): void {
    if (chargeOf(fault) === 'loss') this.atlas.lose(host, fault.label);
    if (chargeOf(fault) === 'memory') this.corrupted.set(host, this.machine(host).incarnation);
  }

  /** Whether a class B or C hit is in budget now. */
  admitsHit(hit: Hit): Verdict {
    if (hit.faultClass === 'A') return OK;
    return this.judged(hit.label, this.judge(hit));
  }

  private judged(label: string, verdict: Verdict): Verdict {
    if (verdict.ok || this.mode !== 'unrestricted') return verdict;
    this.outOfModel.push({ label, reason: verdict.reason });
    return OK;
  }

  private judge(hit: Hit): Verdict {
    const refusal = this.surface.refusesDamage?.(hit.host, hit.file, hit.sector);
    if (refusal !== undefined) return refusal === '' ? OK : refuse(refusal);
    const fault = this.faults.get(hit.label) ?? null;
    // Admitted as a whole before the disk was told.
    if (fault !== null && (chargeOf(fault) === 'loss' || forgets(fault))) return OK;
    const zone = this.atlas.zoneOf(hit.file);
    if (zone === null) return OK;
    if (hit.faultClass === 'C') return this.hitC(hit, zone, fault);
    // A sector torn by power loss held an un-synced write: no acknowledged copy is lost, but a witness may be.
    const tear = fault === null || chargeOf(fault) === 'tear';
    return this.hitB(hit, zone, tear);
  }

  private loss(targets: readonly number[]): Verdict {
    if (this.mode === 'declared-loss') return OK;
    let damaged = 0;
    for (const host of votersOf(this.surface)) {
      if (targets.includes(host)) continue;
      const journal = (damage: OpenDamage): boolean => damage.zone.holds !== 'copies';
      if (this.atlas.isLost(host) || this.atlas.damageOf(host).some(journal)) damaged++;
    }
    if (damaged + targets.length <= this.spare) return OK;
    return refuse(`${targets.length} lost on top of ${damaged} damaged replicas exceeds f = ${this.spare} (R1 B)`);
  }

  private memory(targets: readonly number[]): Verdict {
    let open = targets.length;
    for (const [host, incarnation] of this.corrupted) {
      if (targets.includes(host)) continue;
      if (this.machine(host).incarnation === incarnation || !this.surface.isHealthy(host)) open++;
    }
    return open <= this.spare ? OK : refuse(`corrupt memory on ${open} replicas exceeds n - Qr = ${this.spare} (R1 C)`);
  }

  private hitB(hit: Hit, zone: Zone, tear: boolean): Verdict {
    const { host } = hit;
    const own = this.atlas.damageOf(host);
    const unit = hit.sector < 0 ? -1 : this.atlas.unitOf(zone, host, hit.sector);
    if (zone.holds === 'copies') return this.superblock(own, unit, tear ? 1 : 0);
    if (zone.holds === 'files') {
      if (tear) return OK;
      return this.copies(host, (damage) => damage.zone === zone, 'a checkpoint');
    }
    if (own.some((damage) => damage.faultClass === 'C' && sameSlot(damage, unit))) {
      return refuse(`slot ${unit} of replica ${host} holds class C damage in a witness (R1 iii)`);
    }
    if (tear) return OK;
    return this.copies(host, (damage) => sameSlot(damage, unit), `slot ${unit}`);
  }

  private hitC(hit: Hit, zone: Zone, fault: FaultPlan | null): Verdict {
    const { host } = hit;
    const isC = (damage: OpenDamage): boolean => damage.faultClass === 'C';
    const others = this.atlas.othersDamaged(host, isC);
    if (others >= this.spare) return refuse(`class C damage on ${others + 1} replicas exceeds n - Qr (R1 i)`);
    // What a lie about a file that is being created would lose has no sector, hence no entry in the ledger.
    if (chargeOf(fault) === 'lie' && this.atlas.isLost(host)) {
      return refuse(`replica ${host} creates its files anew: what a lying fsync would lose cannot be named (R11)`);
    }
    const own = this.atlas.damageOf(host);
    const unit = hit.sector < 0 ? -1 : this.atlas.unitOf(zone, host, hit.sector);
    if (zone.holds === 'copies') return this.superblock(own, unit, 0);
    if (zone.holds === 'files') return refuse('class C damage to a checkpoint would roll a replica back (R1 ii)');
    const witness = this.witness(own, hit, zone, unit);
    if (!witness.ok) return witness;
    if (fault !== null && chargeOf(fault) === 'misdirection') {
      const landed = this.landing(hit, zone, fault);
      const lands = this.hitB({ ...hit, sector: landed }, zone, false);
      if (!lands.ok) return lands;
    }
    return this.copies(host, (damage) => sameSlot(damage, unit), unit < 0 ? 'the journal' : `slot ${unit}`);
  }

  /** Of header and record of one slot at most one may be damaged (R1 iii); the same write may damage several sectors. */
  private witness(own: readonly OpenDamage[], hit: Hit, zone: Zone, unit: number): Verdict {
    const other = own.find(
      (damage) => sameSlot(damage, unit) && (damage.zone !== zone || (unit >= 0 && damage.label !== hit.label)),
    );
    return other === undefined
      ? OK
      : refuse(`slot ${other.unit} of replica ${hit.host} is damaged already by ${other.label} (R1 iii)`);
  }

  /** At most `others` other copies of the superblock may be damaged (R5). */
  private superblock(own: readonly OpenDamage[], unit: number, others: number): Verdict {
    const copies = new Set<number>();
    for (const damage of own) if (damage.zone.holds === 'copies' && damage.unit !== unit) copies.add(damage.unit);
    return copies.size <= others ? OK : refuse(`${copies.size} other superblock copies are damaged already (R5)`);
  }

  private copies(host: number, matches: (damage: OpenDamage) => boolean, what: string): Verdict {
    const others = this.atlas.othersDamaged(host, matches);
    return others < this.spare
      ? OK
      : refuse(`${what} is damaged on ${others} other replicas: no intact copy might remain (R12)`);
  }

  private landing(hit: Hit, zone: Zone, fault: FaultPlan): number {
    const { disk } = this.machine(hit.host);
    const sectors = Math.ceil(disk.fileSizeBytes(zone.file) / disk.options.sectorBytes);
    return sectors === 0 ? 0 : (hit.sector + numberParam(fault, 'offsetSectors')) % sectors;
  }

  private machine(host: number): Machine {
    return this.surface.world.machines[host] as Machine;
  }
}

function spareOf(voters: readonly number[]): number {
  return Math.max(0, Math.floor((voters.length - 1) / 2));
}

function sameSlot(damage: OpenDamage, unit: number): boolean {
  return damage.zone.holds === 'slots' && (unit < 0 || damage.unit === unit);
}

function refuse(reason: string): Verdict {
  return { ok: false, reason };
}
