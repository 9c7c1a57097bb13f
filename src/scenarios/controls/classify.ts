/** Gives a failed literal variant its class. Only the results of runs decide it, never a word of the scenario's file. */
import type { Classified, Control, FindingClass } from '../../plan/classified.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { RunPlans } from './edits.ts';
import { Experiment, STEP_PROPERTY, stateOf } from './experiment.ts';

/** Properties that compare what a check or an alert reports with the true state of the system. */
export const READINGS: readonly string[] = ['INV-VERIFY', 'INV-OBS', 'INV-ALERT-FIRES', 'INV-NO-FALSE-ALERT'];

/** An alert that never clears is either right, because the incident goes on, or wrong. One more control tells which. */
const STILL_FIRING = 'INV-ALERT-CLEARS';

/** These say what the operator sees or owes, and nothing about the state of the system. */
const NO_DAMAGE: readonly string[] = [
  ...READINGS,
  STILL_FIRING,
  STEP_PROPERTY,
  'INV-GATES-MET',
  'INV-TEMPORARY-REVERTED',
];

const isClean = (control?: Control): boolean => control?.outcome === 'holds' && control.others.length === 0;
const passes = (control: Control): boolean => control.change === 'without steps' && isClean(control);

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
  // A property often fails in an incident that nobody repairs, too. That must not hide a step which spoils the repair.
  if (steps.length === 0 && !READINGS.includes(property)) {
    const singles = experiment.steps('resolve').map((id) => [id]);
    steps = (await experiment.try('without steps', singles)).filter(passes).flatMap(({ names }) => names);
  }
  const faults = await decisive(experiment, 'without faults', await experiment.additionalFaults());
  const guards = await decisive(experiment, 'with guards', experiment.guards());
  const rules = corrected?.alerts?.mustFire.map(({ id }) => id) ?? [];
  if (property === STILL_FIRING && JSON.stringify(corrected?.alerts ?? plan.alerts) !== JSON.stringify(plan.alerts))
    await experiment.try('with corrected alerts', [rules], corrected);
  // Where the safe variant does without the same guards, the procedure could have avoided the failure.
  if (guards.length > 0 && guards.every((guard) => corrected?.guardsOff.includes(guard)))
    await experiment.try('with corrected steps', [guards], corrected);
  const { controls } = experiment;
  const worse = classOf(property, controls) === 'ineffective' ? await brokenBySteps(experiment) : [];
  return {
    class: classOf(property, controls, worse),
    seed: plan.seed,
    property,
    site,
    state: stateOf(finding),
    at: readFacts(args).step ?? '',
    steps,
    faults,
    guards,
    ...(worse.length > 0 && { worse }),
    controls,
  };
}

/**
 * Steps that do not repair may still make matters worse. Two runs go on past the failure to their end, with and without the
 * steps. Returns the properties that fail only with them.
 */
async function brokenBySteps(experiment: Experiment): Promise<string[]> {
  const steps = experiment.steps();
  if (steps.length === 0) return [];
  const [taken] = await experiment.try('to the end', [steps]);
  const broken = taken!.others.filter((each) => !NO_DAMAGE.includes(each));
  if (broken.length === 0) return [];
  const [idle] = await experiment.try('to the end without steps', [steps]);
  return idle!.outcome === 'unknown' ? [] : broken.filter((each) => !idle!.others.includes(each));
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
export function classOf(property: string, controls: readonly Control[], worse: readonly string[] = []): FindingClass {
  const first = (change: Control['change']) => controls.find((each) => each.change === change);
  const outcome = (change: Control['change']) => first(change)?.outcome;
  const [steps, faults, guards] = [outcome('without steps'), outcome('without faults'), outcome('with guards')];
  if ([steps, faults, guards].includes(undefined) || guards === 'unknown') return 'unclassified';
  if (outcome('with corrected steps') === 'unknown') return 'unclassified';
  if (isClean(first('with guards')) && !isClean(first('with corrected steps'))) return 'product defect';
  if (READINGS.includes(property) || outcome('with corrected alerts') === 'holds') return 'misleading';
  if (steps === 'unknown' || outcome('with corrected alerts') === 'unknown') return 'unclassified';
  if (steps === 'fails' && !controls.some(passes)) return worse.length > 0 ? 'harmful' : 'ineffective';
  if (faults === 'unknown') return 'unclassified';
  return faults === 'holds' ? 'harmful with a second fault' : 'harmful';
}
