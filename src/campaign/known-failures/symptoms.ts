/** Several bugs can share a signature. Reports list them apart by the keys that also tell accepted failures apart. */
import { findSystem, isBuiltIn } from '../../engine/systems/known.ts';
import { areOneStep, type StepName, stepNameOf } from '../../plan/acts.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunResult } from '../../plan/result.ts';
import type { RunRow } from '../storage/database/rows.ts';
import { failuresOf, narrowSignatureOf } from './failure-key.ts';

/** Messages with random words would otherwise give a failure for every run. The limit holds for each stack. */
const SYMPTOMS_MAX = 5;

const DISK_ERROR_MARK = /^fault:disk\.(.*error|short-write)/;
/** JSON has no line break, so this sets the step of a broken rule off from the rest of a symptom. */
const STEP = '\n\n';
const NO_PLACE = JSON.stringify([undefined, undefined]);

type Failed = Pick<RunResult, 'plan' | 'property' | 'findings'>;

/** Of the finding that names a run. It leaves out the faults and the lines around a message, which vary for one bug. */
export function bareSymptomOf({ plan, property, findings }: Failed): string {
  const finding = findings.find((each) => each.property === property);
  // The site of a failed step is only its phase, which all scenarios share.
  if (finding?.property === 'INV-STEP-AS-EXPECTED')
    return JSON.stringify([plan.scenario, readFacts(finding.args).step]);
  if (finding === undefined || isBuiltIn(plan.system)) return '';
  const system = findSystem(plan) ?? { id: plan.system, hosts: () => [] };
  const { key } = failuresOf(system, { plan, property, findings: [finding] })[0]!;
  const [place, rest] = [
    [key.function, key.stack],
    // One handler may raise the same error for many causes.
    [
      key.circumstance,
      key.exit,
      key.message,
      key.detail,
      ...(readFacts(finding.args).causedBy ? [key.lines?.[0]] : []),
    ],
  ];
  return `${JSON.stringify(place)}\n${JSON.stringify(rest)}`;
}

export function stepOf({ property, findings }: Pick<Failed, 'property' | 'findings'>): StepName {
  return stepNameOf(findings.find((each) => each.property === property)?.args ?? {});
}

const placeOf = (symptom: string): string => symptom.split('\n', 1)[0]!;

function partsOf(symptom: string): { bare: string; step: StepName | undefined } {
  const [bare = '', step] = symptom.split(STEP);
  return { bare, step: step === undefined ? undefined : JSON.parse(step) };
}

/**
 * A stall or a wrong answer names no code, so a mishandled disk error and a bug of the protocol can look alike. A run
 * with disk errors and one without are therefore both explained. Their causes decide whether they are one entry.
 */
export function symptomOf(run: Failed & Partial<Pick<RunResult, 'reached'>>): string {
  const step = stepOf(run);
  const symptom = bareSymptomOf(run) + (step.entered.length > 0 ? STEP + JSON.stringify(step) : '');
  const mayBeOfDisk =
    step.entered.length === 0 && placeOf(symptom) === NO_PLACE && findSystem(run.plan)?.hasWorkload === true;
  return mayBeOfDisk && run.reached?.some(([mark]) => DISK_ERROR_MARK.test(mark)) ? `${symptom} disk` : symptom;
}

export function symptomOfRow({ verdict, planJson, property, detail, reached }: RunRow): string {
  if (verdict !== 'failed' || planJson === '') return '';
  return symptomOf({ plan: JSON.parse(planJson), property, findings: JSON.parse(detail).findings ?? [], reached });
}

/** Numbers the symptoms of each signature in the order in which they come. Those beyond the limit count as the first with their stack. */
export class Symptoms {
  private readonly seen = new Map<string, string[]>();

  numberOf(signature: string, symptom: string): number {
    const known = this.seen.get(signature) ?? [];
    this.seen.set(signature, known);
    const { bare, step } = partsOf(symptom);
    const alike = known.filter((each) => placeOf(each) === placeOf(symptom) && areOneStep(partsOf(each).step, step));
    const same = alike.find((each) => partsOf(each).bare === bare);
    if (same !== undefined) return known.indexOf(same);
    return alike.length < SYMPTOMS_MAX ? known.push(symptom) - 1 : known.indexOf(alike[0]!);
  }
}

/** Groups failed runs into the entries that a campaign would list for them. */
export function groupedByFailure<Run extends { readonly result: RunResult }>(runs: readonly Run[]): Run[][] {
  const symptoms = new Symptoms();
  const groups = Map.groupBy(runs, ({ result }) => {
    const signature = narrowSignatureOf(result);
    return `${symptoms.numberOf(signature, symptomOf(result))} ${signature}`;
  });
  return [...groups.values()];
}
