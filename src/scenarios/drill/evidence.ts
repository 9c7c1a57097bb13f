/** Reads the runs of a drill: what each says about its step, and which further run is needed to be sure. */

import { withoutFaultsNamed } from '../../faults/dropping.ts';
import type { DrilledStep, Mistake } from '../../plan/drilled.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import { READINGS } from '../controls/classify.ts';
import { durationIn, idleStep, startingAsIn, withSteps } from '../controls/edits.ts';
import { checkOf, STEP_PROPERTY } from '../controls/experiment.ts';
import { type DrillBudget, failsBy, holdsIn } from './budget.ts';
import type { Failure } from './reduce.ts';
import { ADDED_FAULT, type Variation } from './variations.ts';

/** Failures that say that the incident goes on. */
const UNRESOLVED: readonly string[] = ['INV-RECOVERS', 'INV-ALERT-CLEARS'];
/** Failures of the procedure's own checks, alerts and deadlines. They show no damage to the system. */
const FORMAL: readonly string[] = [STEP_PROPERTY, 'INV-GATES-MET', ...READINGS];
/** These mistakes still carry out every step whole, so the system ought to recover. After the others it cannot be expected to. */
const COMPLETE: readonly Mistake[] = ['repeated', 'late', 'reordered', 'interrupted'];

export interface FoundDanger extends Failure {
  readonly harm: boolean;
  readonly noticedBy: string;
}

type Tally = { -readonly [Key in 'role' | 'property' | 'against' | 'runs' | 'runsWithout']: DrilledStep[Key] };

type Unchecked = (result: RunResult, variation: Variation) => void;

export class Evidence {
  readonly dangers: FoundDanger[] = [];
  readonly lost: string[] = [];
  isCutOff = false;
  private readonly unchecked: Unchecked | undefined;
  private readonly tallies = new Map<string, Tally>();
  private readonly budget: DrillBudget;
  /** The checks that fail when the operator does nothing; measured when first needed. */
  private failingAnyway: readonly string[] | undefined;

  constructor(budget: DrillBudget, unchecked?: Unchecked) {
    this.unchecked = unchecked;
    this.budget = budget;
  }

  tally(step: string): Tally {
    const tally = this.tallies.get(step) ?? { role: 'not tried', property: '', against: [], runs: 0, runsWithout: 0 };
    this.tallies.set(step, tally);
    return tally;
  }

  /** One example of harm for each step and mistake is enough. The time goes to the others. */
  isSettled({ step, mistake }: Variation): boolean {
    return this.dangers.some(
      ({ variation, harm }) => harm && variation.step.id === step.id && variation.mistake === mistake,
    );
  }

  /** `passed` is the run of the unchanged procedure on this seed, and `result` the run with the variation. */
  async weigh(variation: Variation, passed: RunResult, result: RunResult): Promise<void> {
    const before = { ...this.tally(variation.step.id) };
    try {
      await this.weighWithControls(variation, passed, result);
    } catch (error) {
      ignoreOutOfTime(error);
      // Without its control runs, a variation says nothing about its step.
      this.tallies.set(variation.step.id, before);
      this.isCutOff = true;
      if (result.verdict === 'failed') this.unchecked?.(result, variation);
    }
  }

  private async weighWithControls(variation: Variation, passed: RunResult, result: RunResult): Promise<void> {
    const { step, mistake, how } = variation;
    if (isLost(result)) {
      this.lost.push(`step ${step.id}, ${mistake} (${how}), seed ${result.plan.seed}: ${result.pending}`);
      return;
    }
    // A variation whose fault did not come has not been tried.
    const isTried = mistake !== 'a fault comes first' || result.faultsFired.includes(ADDED_FAULT);
    if (result.verdict === 'inconclusive' || !isTried) return;
    this.tally(step.id).runs++;
    const procedure = { ...passed.plan, mustReach: [] };
    const failure = { variation, property: result.property, procedure, result };
    if (mistake === 'skipped') await this.weighSkip(failure, passed);
    else if (result.verdict === 'failed') await this.weighFailure(failure, passed);
    if (mistake === 'a fault comes first') await this.weighProtection(failure, passed);
  }

  private async weighSkip(failure: Failure, passed: RunResult): Promise<void> {
    const { variation, property, result } = failure;
    const tally = this.tally(variation.step.id);
    tally.runsWithout++;
    if (tally.role === 'not tried') tally.role = 'no effect seen';
    if (result.verdict === 'passed' || tally.role === 'necessary') return;
    const harm = await this.isHarm(result, passed);
    if (harm) this.add({ ...failure, harm, noticedBy: '' });
    const against = harm ? await this.faultsBehind(result, property) : [];
    Object.assign(tally, { role: against.length > 0 ? 'protective' : 'necessary', property, against });
  }

  /** The additional faults of the scenario without which the step can be skipped, and the system still recovers. */
  private async faultsBehind(result: RunResult, property: string): Promise<string[]> {
    const plan = { ...startingAsIn(result.plan, result), endsOnlyAt: property };
    const labels = result.faultsFired.slice(1);
    const controls = await this.budget.all(labels.map((label) => withoutFaultsNamed(plan, [label])));
    const endsWell = (control: RunResult): boolean =>
      holdsIn(control, property) && control.findings.every((finding) => FORMAL.includes(finding.property));
    return labels.filter((_, index) => endsWell(controls[index]!));
  }

  private async weighFailure(failure: Failure, passed: RunResult): Promise<void> {
    const { variation, property, procedure, result } = failure;
    const isComplete = COMPLETE.includes(variation.mistake);
    if (property === STEP_PROPERTY && isComplete && variation.mistake !== 'reordered') {
      // A check has noticed something. It may only have met other words than it expects, so the operator now goes on.
      const heedless = heedlessly(procedure);
      const onward = { ...variation, apply: (plan: RunPlan) => heedlessly(variation.apply(plan)) };
      const after = await this.budget.one(onward.apply(procedure));
      if (after.verdict !== 'failed') return;
      const noticedBy = result.commands.findLast(({ asExpected }) => !asExpected)?.step ?? '';
      return this.confirm(
        { variation: onward, property: after.property, procedure: heedless, result: after },
        passed,
        noticedBy,
      );
    }
    return this.confirm(failure, passed, '');
  }

  private async confirm(failure: Failure, passed: RunResult, noticedBy: string): Promise<void> {
    const { variation, property, procedure } = failure;
    if (FORMAL.includes(property)) return;
    const harm = await this.isHarm(failure.result, passed);
    if (!harm && !COMPLETE.includes(variation.mistake)) return;
    const alone = variation.alone?.(procedure);
    if (alone !== undefined && !failsBy(await this.budget.one({ ...alone, endsOnlyAt: property }), property)) return;
    const control = variation.control?.(procedure);
    if (control !== undefined && !holdsIn(await this.budget.one({ ...control, endsOnlyAt: property }), property))
      return;
    this.add({ ...failure, harm, noticedBy });
  }

  /** A step without a visible effect may be there for a bad day: with the added fault, does leaving it out make things worse? */
  private async weighProtection({ variation, procedure, result }: Failure, passed: RunResult): Promise<void> {
    const tally = this.tally(variation.step.id);
    const isStoppedByCheck = result.property === STEP_PROPERTY;
    if (tally.role !== 'no effect seen' || variation.control === undefined) return;
    if (result.verdict !== 'passed' && !isStoppedByCheck) return;
    const without = await this.budget.one(variation.control(procedure));
    if (without.verdict === 'inconclusive') return;
    tally.runs++;
    tally.runsWithout++;
    const { property } = without;
    if (without.verdict === 'passed' || FORMAL.includes(property) || failsBy(result, property)) return;
    // An operator whom a check has stopped has not recovered either, so only damage counts against going on.
    if (isStoppedByCheck && !(await this.isHarm(without, passed))) return;
    Object.assign(tally, { role: 'protective', property, against: [variation.how] });
  }

  /** Harm is the failure of a property that holds even if the operator only watches. */
  private async isHarm({ property, findings: found }: RunResult, passed: RunResult): Promise<boolean> {
    if (FORMAL.includes(property) || UNRESOLVED.includes(property)) return false;
    if (this.failingAnyway === undefined) {
      const idle = withSteps(passed.plan, (step) => [idleStep(step, durationIn(passed, step))]);
      const { findings } = await this.budget.one({ ...idle, mustReach: [], endsOnlyAt: STEP_PROPERTY });
      this.failingAnyway = findings.map(checkOf);
    }
    const { failingAnyway } = this;
    return found.some((finding) => finding.property === property && !failingAnyway.includes(checkOf(finding)));
  }

  /** Keeps one danger for each step and mistake. Harm takes the place of a mere failure to recover. */
  private add(danger: FoundDanger): void {
    const { step, mistake } = danger.variation;
    const place = this.dangers.findIndex(
      ({ variation }) => variation.step.id === step.id && variation.mistake === mistake,
    );
    if (place < 0) this.dangers.push(danger);
    else if (danger.harm && !this.dangers[place]!.harm) this.dangers[place] = danger;
  }
}

function heedlessly(plan: RunPlan): RunPlan {
  return withSteps(plan, (step) => [{ ...step, unchecked: true }]);
}
