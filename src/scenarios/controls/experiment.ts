import { withoutFaultsNamed } from '../../faults/dropping.ts';
import type { Control } from '../../plan/classified.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import {
  durationIn,
  hasBegun,
  idleStep,
  incidentSteps,
  type RunPlans,
  startingAsIn,
  startOf,
  withSteps,
} from './edits.ts';

export const STEP_PROPERTY = 'INV-STEP-AS-EXPECTED';

/** Nothing fails under this id, so a run that ends only at it goes on to its end. */
const NO_PROPERTY = 'none';

/** All of a user's own checks share these properties, and each check's name is the finding's `site`. */
const NAMED_BY_USERS: readonly string[] = ['INV-AT-END', 'INV-ALWAYS'];

/** Equal for two findings that count as the same failure. */
export const checkOf = ({ property, site }: Finding): string =>
  NAMED_BY_USERS.includes(property) ? `${property} ${site}` : property;

/** A profile other than `intended` switches guards off, too. Controls name it like a guard. */
const profileGuard = (profile: string): string => `profile ${profile}`;

export const stateOf = ({ args }: Finding): string => readFacts(args).pending ?? readFacts(args).outage ?? '';

/** The control runs of one failed run. Each changes one thing, and asks whether the same property still fails. */
export class Experiment {
  readonly controls: Control[] = [];
  readonly finding: Finding;
  /** The step that did not end as expected, where that is the failure. No control takes it out. */
  readonly failedStep: string;
  private readonly failed: RunResult;
  private readonly base: RunPlan;
  private readonly run: RunPlans;

  constructor(failed: RunResult, finding: Finding, run: RunPlans) {
    const { property, args } = finding;
    this.failed = failed;
    this.finding = finding;
    this.run = run;
    this.failedStep = property === STEP_PROPERTY ? String(readFacts(args).step) : '';
    const plan = { ...startingAsIn(failed.plan, failed), mustReach: [], endsOnlyAt: property };
    // Another step that goes wrong in a control must not be taken for the same failure.
    const isAside = (id: string): boolean => property === STEP_PROPERTY && id !== this.failedStep;
    this.base = withSteps(plan, (step) => [isAside(step.id) ? { ...step, unchecked: true } : step]);
  }

  /** The steps that the operator had begun when the run failed. */
  steps(phase?: 'diagnose' | 'resolve'): string[] {
    return incidentSteps(this.base)
      .filter((step) => hasBegun(this.failed, step) && step.id !== this.failedStep)
      .filter((step) => phase === undefined || step.phase === phase)
      .map(({ id }) => id);
  }

  /**
   * The faults beyond the incident. The incident consists of the faults without which no alert calls the operator; a short run
   * without each fault finds them. Where no alert calls anybody, or no single fault decides that, it is the first fault.
   */
  async additionalFaults(): Promise<string[]> {
    const { plan, faultsFired } = this.failed;
    const alerts = plan.operator?.onAlerts ?? [];
    const startUs = startOf(this.failed);
    if (faultsFired.length < 2 || alerts.length === 0 || startUs <= 0) return faultsFired.slice(1);
    const untilPaged = { ...this.base, limits: { ...plan.limits, virtualUsMax: startUs } };
    const probes = await this.run(faultsFired.map((label) => withoutFaultsNamed(untilPaged, [label])));
    const additional = faultsFired.filter((_, index) => probes[index]!.alerts.some(({ id }) => alerts.includes(id)));
    return additional.length === faultsFired.length ? faultsFired.slice(1) : additional;
  }

  guards(): string[] {
    const { guardsOff, profile } = this.base;
    return [...guardsOff, ...(profile === 'intended' ? [] : [profileGuard(profile)])];
  }

  /** Runs one control for each list of names. A control that changes nothing is the failed run itself. */
  async try(change: Control['change'], lists: readonly (readonly string[])[], corrected?: RunPlan): Promise<Control[]> {
    const isNew = (names: readonly string[]): boolean => names.length > 0 && this.known(change, names) === undefined;
    const wanted = lists.filter(isNew);
    const results = await this.run(wanted.map((names) => this.planOf(change, names, corrected)));
    this.controls.push(...wanted.map((names, index) => ({ change, names, ...this.outcomeOf(results[index]!) })));
    if (lists.some((names) => names.length === 0))
      this.controls.push({ change, names: [], outcome: 'fails', state: '', others: [] });
    return lists.map((names) => this.known(change, names)!);
  }

  private known(change: Control['change'], names: readonly string[]): Control | undefined {
    return this.controls.find((each) => each.change === change && String(each.names) === String(names));
  }

  private planOf(change: Control['change'], names: readonly string[], corrected?: RunPlan): RunPlan {
    const { base, failed } = this;
    switch (change) {
      case 'without steps':
        // The time of a step still passes, so that only its effect is missing. Steps after the failure cannot have caused it.
        return withSteps(base, (step) => [
          names.includes(step.id) || !hasBegun(failed, step) ? idleStep(step, durationIn(failed, step)) : step,
        ]);
      case 'without faults':
        return withoutFaultsNamed(base, names);
      case 'with guards': {
        const profile = names.includes(profileGuard(base.profile)) ? 'intended' : base.profile;
        return { ...base, profile, guardsOff: base.guardsOff.filter((guard) => !names.includes(guard)) };
      }
      case 'with corrected alerts':
        return { ...base, alerts: corrected?.alerts ?? base.alerts };
      case 'with corrected steps':
        return corrected ?? base;
      case 'to the end':
        return { ...this.planOf('without steps', []), endsOnlyAt: NO_PROPERTY };
      case 'to the end without steps':
        return { ...this.planOf('without steps', names), endsOnlyAt: NO_PROPERTY };
    }
  }

  private outcomeOf({ findings, reason, virtualUs }: RunResult): Pick<Control, 'outcome' | 'state' | 'others'> {
    const { property, atUs } = this.finding;
    const properties = [...new Set(findings.map((each) => each.property))];
    const others = properties.filter((each) => each !== property);
    const same = findings.find((each) => checkOf(each) === checkOf(this.finding));
    if (same !== undefined) return { outcome: 'fails', state: stateOf(same), others };
    const isCutShort = reason === 'crashed' || reason === 'hung' || (reason === 'out-of-budget' && virtualUs <= atUs);
    return { outcome: isCutShort ? 'unknown' : 'holds', state: '', others };
  }
}
