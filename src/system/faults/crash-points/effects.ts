/** What the faults of crash points do to a host. */
import type { Engine } from '../../../engine/engine.ts';
import type { Strike } from '../../../faults/strike.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import type { CallInProgress } from '../../../programs/kernel/call-watcher.ts';
import type { Kernel } from '../../../programs/supervisor/kernel.ts';
import type { ChosenState } from '../../../sim/disk/journal/chosen-state.ts';
import { mixString } from '../../../sim/mix.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { CRASH, DISK_ERROR, DISK_FULL } from '../call-kinds.ts';
import { killInCall } from '../kill-in-call.ts';
import type { Site } from './sites.ts';

/** Time in which nothing runs shows nothing, and a run may have dozens of hits. */
const DOWN_US: Us = 100 * MS;
const FULL_US: Us = 200 * MS;

export interface Hit {
  readonly fault: FaultPlan;
  readonly call: CallInProgress;
  readonly site: Site;
  readonly kernel: Kernel;
  readonly layers: Strike['layers'];
}

const STATES: Readonly<Record<string, ChosenState>> = {
  'all-lost': { kind: 'all-lost' },
  'data-lost': { kind: 'all-lost', keepsBelow: Infinity },
  torn: { kind: 'torn' },
  'start-lost': { kind: 'torn', lacks: 'start' },
  'middle-lost': { kind: 'torn', lacks: 'middle' },
  'end-lost': { kind: 'torn', lacks: 'end' },
};

function stateOf({ state = 'random', change = 1 }: FaultPlan['params']): ChosenState | undefined {
  return state === 'one-lost' ? { kind: state, nth: Number(change) } : STATES[state];
}

export class Effects {
  private readonly engine: Engine;
  private readonly fullUs: Us;
  private readonly repairs = new Set<() => void>();

  constructor(engine: Engine, faultUsMax: Us) {
    this.engine = engine;
    this.fullUs = Math.min(FULL_US, faultUsMax);
  }

  apply(hit: Hit): void {
    if (hit.fault.kind === DISK_FULL) this.fill(hit);
    else if (hit.fault.kind === DISK_ERROR) this.fail(hit);
    else this.kill(hit);
  }

  /** Ends what is left of full disks and errors. */
  end(): void {
    for (const repair of this.repairs) repair();
    this.repairs.clear();
  }

  private kill({ fault, call, site, kernel }: Hit): void {
    const { kind, label, params } = fault;
    const { when = 'before' } = params;
    if (when === 'between-pages') call.writeSomePages(mixString(this.engine.plan.seed, label));
    const moment = when === 'before' || when === 'after' ? when : 'in the middle of';
    kernel.machine.traceLine(kernel.units[0]!.image.name, `is lost ${moment} the ${site.words}`, {
      type: 'killed-in-call',
    });
    killInCall(this.engine, kernel, kind === CRASH ? undefined : label, { downUs: DOWN_US, state: stateOf(params) });
  }

  private fail({ fault: { label }, call, kernel }: Hit): void {
    const { faults } = kernel.machine.disk;
    if (call.name === 'fsync') faults.failNextFsync(label, call.path, 'ext4');
    else faults.failNext('write', label, call.path);
    this.repairs.add(() => faults.disarm(label));
  }

  private fill({ fault: { label }, kernel, layers }: Hit): void {
    const { disk, id } = kernel.machine;
    disk.setFull(label, layers.push('full', id, label, 100));
    const repair = (): void => {
      if (!this.repairs.delete(repair)) return;
      const percent = layers.remove('full', id, label, 0);
      if (percent > 0) disk.setFull(label, percent);
      else disk.setFill(0);
    };
    this.repairs.add(repair);
    this.engine.appoint(this.engine.world.nowUs + this.fullUs, repair);
  }
}
