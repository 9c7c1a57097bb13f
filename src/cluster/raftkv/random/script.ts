import { FaultScript, following, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import type { Stream } from '../../../sim/random.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { SETTINGS } from '../settings.ts';

export const LEADER: Target = { kind: 'role', role: 'primary', index: 0 };

/** Longer than an election takes, which is up to three timeouts. */
export const AN_ELECTION: Us = 4 * SECOND;
export const TWO_ELECTIONS: Us = 6 * SECOND;

/** The faults of a plan while they are drawn, and what they need of the cluster and its settings. */
export class Script extends FaultScript<`operator.${'transfer-lead' | 'restore-all' | 'switch-vote' | 'wipe'}`> {
  readonly voters: number;
  spares = 0;
  /** Clients mostly write, and give up early, so that a leader which is cut off collects many entries. */
  isHasty = false;
  readonly settings: Partial<typeof SETTINGS> = {};

  constructor(draw: Stream, voters: number) {
    super(draw);
    this.voters = voters;
  }

  /** By number, so that several faults can meet one host. */
  some(count: number): Target {
    const hosts = this.draw.shuffle(Array.from({ length: this.voters }, (_, host) => host));
    return { kind: 'hosts', hosts: hosts.slice(0, count) };
  }

  follower(): Target {
    return inLine(this.draw.int(1, Math.max(1, this.voters - 1)));
  }

  /** Tears mix old and new bytes: files that are appended to cannot survive the loss of a sector's synced part (R3). */
  powerLoss(trigger: Trigger, target: Target): string {
    const outage = { mode: 'mix', outageUs: this.draw.int(10, 300) * MS, bootUs: 50 * MS };
    return this.add('host.power-loss', trigger, target, outage);
  }

  restart(trigger: Trigger, target: Target): string {
    return this.draw.chance(1, 2) ? this.powerLoss(trigger, target) : this.add('process.crash', trigger, target, {});
  }

  /** Anything that takes a host out for a moment or a while. */
  blow(trigger: Trigger, target: Target): string {
    const { draw } = this;
    const which = draw.int(1, 7);
    const lastsUs = draw.int(200 * MS, AN_ELECTION);
    if (which === 1) return this.add('process.pause', trigger, target, { jump: draw.int(0, 1) }, lastsUs);
    if (which <= 3) return this.cut(trigger, target, lastsUs, draw.pick(['both', 'both', 'in', 'out']));
    if (which === 4) return this.down(trigger, target);
    const label = this.restart(trigger, target);
    if (which === 5) this.oldPackets(next('store-opened', label), REACHER);
    return label;
  }

  /** Cuts off whoever reaches a mark, alone or with the cluster split around it, and ends the cut before. */
  cutNext(mark: string, before: string): string {
    const trigger = next(mark, before);
    const label = this.draw.chance(this.voters === 3 ? 0 : 1, 2)
      ? this.split(trigger)
      : this.cut(trigger, REACHER, TWO_ELECTIONS);
    this.end([before], following(label));
    return label;
  }

  /** Into two parts that are as equal as can be. */
  split(trigger: Trigger): string {
    return this.add('net.partition', trigger, this.some(this.voters >> 1), { shape: 'symmetric' }, TWO_ELECTIONS);
  }

  change(trigger: Trigger, target: Target, remove: number, add: number): string {
    this.spares += add;
    return this.add('operator.change-members', trigger, target, { remove, add });
  }
}
