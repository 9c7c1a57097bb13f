/** Gives a failed literal variant its class. Only the results of runs decide it, never a word of the scenario's file. */
import type { Classified, Control, FindingClass } from '../../plan/classified.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { RunPlans } from './edits.ts';
import { Experiment, stateOf } from './experiment.ts';

/** Properties that compare what a check or an alert reports with the true state of the system. */
export const READINGS: readonly string[] = ['INV-VERIFY', 'INV-OBS', 'INV-ALERT-FIRES', 'INV-NO-FALSE-ALERT'];

/** An alert that never clears is either right, because the incident goes on, or wrong. One more control tells which. */
const STILL_FIRING = 'INV-ALERT-CLEARS';

const passes = ({ change, outcome, others }: Control): boolean =>
  change === 'without steps' && outcome === 'holds' && others.length === 0;

/** Runs the controls of a run that failed as declared. `corrected` is the plan of the safe variant, if there is one. */
export async function classify(failed: RunResult, run: RunPlans, corrected?: RunPlan): Promise<Classified> {
  const { plan, findings } = failed;
  const finding = findings.find(({ property }) => property === plan.expectedFailure?.property) ?? findings[0];
  if (finding === undefined) throw new Error(`${plan.scenario} did not fail, so there is nothing to classify`);
  const { property, site, args } = finding;
  const experiment = new Experiment(failed, finding, run);
  let steps = await decisive(experiment, 'without steps', experiment.steps(), [
    experiment.steps('resolve'),
    experiment.steps('diagnose'),
  ]);
  // A user's check often fails in an incident that nobody repairs, too. That must not hide a step which spoils the repair.
  if (steps.length === 0 && plan.cluster.operated) {
    const singles = experiment.steps('resolve').map((id) => [id]);
    steps = (await experiment.try('without steps', singles)).filter(passes).flatMap(({ names }) => names);
  }
  const faults = await decisive(experiment, 'without faults', await experiment.additionalFaults());
  const guards = await decisive(experiment, 'with guards', experiment.guards());
  const rules = corrected?.alerts?.mustFire.map(({ id }) => id) ?? [];
  if (property === STILL_FIRING && JSON.stringify(corrected?.alerts ?? plan.alerts) !== JSON.stringify(plan.alerts))
    await experiment.try('with corrected alerts', [rules], corrected);
  const { controls } = experiment;
  return {
    class: classOf(property, controls),
    seed: plan.seed,
    property,
    site,
    state: stateOf(finding),
    at: String(args['step'] ?? ''),
    steps,
    faults,
    guards,
    controls,
  };
}

/**
 * Changes all names at once. If the property then holds, changes them one by one, a group at a time, and returns those
 * that alone make it hold. Where no single one does, it takes them all.
 */
async function decisive(
  experiment: Experiment,
  change: Control['change'],
  all: readonly string[],
  groups: readonly (readonly string[])[] = [all],
): Promise<readonly string[]> {
  const [whole] = await experiment.try(change, [all]);
  if (whole?.outcome !== 'holds') return [];
  for (const group of groups) {
    const singles = await experiment.try(
      change,
      group.map((name) => [name]),
    );
    const found = singles.filter(({ outcome }) => outcome === 'holds').flatMap(({ names }) => names);
    if (found.length > 0) return found;
  }
  return all;
}

/** The class that these controls show. The first control of each kind changed everything of that kind at once. */
export function classOf(property: string, controls: readonly Control[]): FindingClass {
  const outcome = (change: Control['change']) => controls.find((each) => each.change === change)?.outcome;
  const [steps, faults, guards] = [outcome('without steps'), outcome('without faults'), outcome('with guards')];
  if ([steps, faults, guards].includes(undefined) || guards === 'unknown') return 'unclassified';
  if (guards === 'holds') return 'product defect';
  if (READINGS.includes(property) || outcome('with corrected alerts') === 'holds') return 'misleading';
  if (steps === 'unknown' || outcome('with corrected alerts') === 'unknown') return 'unclassified';
  if (steps === 'fails' && !controls.some(passes)) return 'ineffective';
  if (faults === 'unknown') return 'unclassified';
  return faults === 'holds' ? 'harmful with a second fault' : 'harmful';
}
