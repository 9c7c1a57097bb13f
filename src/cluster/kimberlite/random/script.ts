import { FaultScript, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import type { Stream } from '../../../sim/random.ts';
import { MS, type Us } from '../../../sim/time.ts';

/** The faults of an ordeal while they are drawn, what they need of the cluster, and the parts that episodes share. */
export class Script extends FaultScript<'operator.isolate'> {
  readonly firstVoters: number;
  /** Voters and standbys after the steps so far, if all of them succeed. */
  voters: number;
  standbys: number;
  /** Blank machines that the steps take. */
  spares = 0;
  upgrades = false;
  /** What episodes need of the load, and how long the last one goes on beyond the usual. */
  stragglers = false;
  bodyBytesMin = 16;
  lingersUs: Us = 0;

  constructor(draw: Stream, voters: number, standbys: number) {
    super(draw);
    this.firstVoters = voters;
    this.voters = voters;
    this.standbys = standbys;
  }

  /** How many voters may be missing. */
  get tolerated(): number {
    return Math.floor((this.voters - 1) / 2);
  }

  /** Places in line of the backups, in any order. */
  backups(): number[] {
    return this.draw.shuffle(Array.from({ length: this.voters - 1 }, (_none, index) => index + 1));
  }

  anybody(): Target {
    return inLine(this.draw.int(0, this.voters - 1));
  }

  /** The process starts anew, and may be greeted by old packets. */
  restart(trigger: Trigger, target: Target): string {
    const { draw } = this;
    const outage = { mode: 'mix', outageUs: draw.int(10, 300) * MS, bootUs: draw.int(20, 100) * MS };
    const label = draw.chance(1, 3)
      ? this.add('host.power-loss', trigger, target, outage)
      : this.add('process.crash', trigger, target, { cause: 'crash' });
    if (draw.chance(1, 2)) this.oldPackets(next('disk-read', label), REACHER);
    return label;
  }

  /** Anything that takes a host out for a moment or a while and leaves its disk alone. */
  blow(trigger: Trigger, target: Target): string {
    const { draw } = this;
    const which = draw.int(1, 7);
    const lastsUs = draw.int(50, 2_000) * MS;
    if (which === 1) return this.add('process.pause', trigger, target, { jump: draw.int(0, 1) }, lastsUs);
    if (which === 2) return this.cut(trigger, target, lastsUs, draw.pick(['both', 'in', 'out']));
    return which === 3 ? this.down(trigger, target) : this.restart(trigger, target);
  }

  /** The process starts anew on a disk that lacks something, as far as the budget allows. */
  damage(trigger: Trigger, target: Target): string {
    const { draw } = this;
    const which = draw.int(1, 4);
    const zone = draw.pick(['journal', 'journal', 'superblock', 'checkpoint']);
    if (which === 1) return this.add('disk.file-lost', trigger, target, { zone });
    const rot = draw.chance(1, 2) ? { slot: 'newest' } : { units: 64 };
    if (which === 2) this.add('disk.lost', trigger, target, {});
    else this.add('disk.bit-rot', trigger, target, { zone: 'journal-prepares', ...rot });
    return this.restart(trigger, target);
  }

  /** A host stays behind the others in its log or its checkpoints. */
  lag(trigger: Trigger, target: Target, durationUs: Us): string {
    const which = this.draw.int(1, 4);
    if (which <= 2) return this.add('disk.full', trigger, target, { greedy: 1 }, durationUs);
    if (which === 3) return this.add('disk.slow', trigger, target, { factorPermille: 20_000 }, durationUs);
    return this.cut(trigger, target, durationUs, 'in');
  }
}
