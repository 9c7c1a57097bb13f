import { Budget } from '../../../../src/faults/budget.ts';
import { NEMESIS_CONTROL, Nemesis } from '../../../../src/faults/nemesis.ts';
import type { Verdict } from '../../../../src/faults/strike.ts';
import type { FaultSurface } from '../../../../src/faults/surface.ts';
import type { FaultPlan } from '../../../../src/plan/plan.ts';
import type { World } from '../../../../src/sim/world.ts';
import {
  BUDGET_ADMITS,
  BUDGET_REFUSES,
  FAULTS_END,
  type FaultParts,
  FIRED_MEANS_HIT,
  OUT_OF_MODEL,
  OWN_MARKS,
} from './fault-checks.ts';
import { type Check, type HarnessMutant, plant } from './row.ts';

class RefusesEverything extends Budget {
  override admits(): Verdict {
    return { ok: false, reason: 'planted' };
  }

  override admitsHit(): Verdict {
    return { ok: false, reason: 'planted' };
  }
}

class AdmitsEverything extends Budget {
  override admits(): Verdict {
    return { ok: true };
  }

  override admitsHit(): Verdict {
    return { ok: true };
  }
}

/** A nemesis that looks at the world and the faults behind the back of its base class. */
class KnowingNemesis extends Nemesis {
  protected readonly around: World;
  protected readonly labels: readonly string[];

  constructor(surface: FaultSurface, faults: readonly FaultPlan[], budget: Budget) {
    super(surface, faults, budget);
    this.around = surface.world;
    this.labels = faults.map(({ label }) => label);
  }
}

/** Sets a mark of the protocol whenever a fault strikes. */
class MarksForProcesses extends KnowingNemesis {
  override onControl(a: number, b: number, ref: unknown): void {
    super.onControl(a, b, ref);
    if (a === NEMESIS_CONTROL.strike) this.around.mark('view-change-started', 0);
  }
}

class ArmedIsFired extends KnowingNemesis {
  override onControl(a: number, b: number, ref: unknown): void {
    super.onControl(a, b, ref);
    if (a === NEMESIS_CONTROL.strike) this.onFired(this.labels[b] as string);
  }
}

class DurationsIgnored extends Nemesis {
  override onControl(a: number, b: number, ref: unknown): void {
    if (a !== NEMESIS_CONTROL.end) super.onControl(a, b, ref);
  }
}

class PhaseNeverEnds extends Nemesis {
  override stopAll(): void {}
}

function partsWith(MadeBudget: typeof Budget, MadeNemesis: typeof Nemesis): FaultParts {
  return { budget: (...args) => new MadeBudget(...args), nemesis: (...args) => new MadeNemesis(...args) };
}

function row(id: string, what: string, source: string, check: Check<FaultParts>, planted: FaultParts) {
  return plant({ id, what, source, part: 'harness' }, check, partsWith(Budget, Nemesis), planted);
}

const by = (Planted: typeof Nemesis): FaultParts => partsWith(Budget, Planted);
const refuses = partsWith(RefusesEverything, Nemesis);
const admits = partsWith(AdmitsEverything, Nemesis);

/** Bugs planted in what injects faults and in the budget that allows them. */
export const FAULT_MUTANTS: readonly HarnessMutant[] = [
  row('budget-refuses-everything', 'no fault is ever in budget', 'R27; R1', BUDGET_ADMITS, refuses),
  row('budget-admits-everything', 'every fault is in budget', 'R1; R12', BUDGET_REFUSES, admits),
  row('out-of-model-unnamed', 'a broken assumption is not written down', 'R1', OUT_OF_MODEL, admits),
  row(
    'must-reach-by-injector',
    'what injects faults sets a mark of the protocol',
    'R27; R17',
    OWN_MARKS,
    by(MarksForProcesses),
  ),
  row('armed-is-fired', 'a fault counts as fired when it is armed', 'R17', FIRED_MEANS_HIT, by(ArmedIsFired)),
  row('durations-ignored', 'a fault outlives its duration', 'fault model', FAULTS_END, by(DurationsIgnored)),
  row(
    'fault-phase-endless',
    'faults stay in force after the fault phase',
    'R8: liveness once faults end',
    FAULTS_END,
    by(PhaseNeverEnds),
  ),
];
