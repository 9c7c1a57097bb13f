/** Counts what scenario runs have shown: procedures by kind, and instructions by class. */
import {
  CLASSES,
  type FindingClass,
  type LiteralFinding,
  type Procedure,
  STANDINGS,
  type Standing,
} from '../plan/classified.ts';
import type { JudgedRun } from './run-report.ts';

/** One row of the summary of `firedrill run`. */
export interface SystemSums {
  readonly system: string;
  /** Safe variants that ran, and how many of them passed on every seed. */
  readonly procedures: number;
  readonly passed: number;
  /** Of those that passed. */
  readonly followText: number;
  readonly corrected: number;
  readonly useMend: number;
  /** Literal variants that failed as expected and have a class. */
  readonly variants: number;
  /** How many of them have each standing. */
  readonly standings: Readonly<Record<Standing, number>>;
  /** The distinct instructions of the findings. Each counts once, under the most serious class of its variants. */
  readonly instructions: Readonly<Record<FindingClass, number>>;
}

export const ALL_CLASSES: readonly FindingClass[] = [...CLASSES, 'unclassified'];

export type FoundRun = JudgedRun & { readonly finding: LiteralFinding };

/** The first run of each classified variant, the most serious first: by standing, class and severity of the incident. */
export function foundRuns(runs: readonly JudgedRun[]): FoundRun[] {
  const found = runs.filter((run): run is FoundRun => run.finding !== undefined);
  const firsts = [...Map.groupBy(found, ({ result }) => result.plan.scenario).values()].map(([first]) => first!);
  const rank = ({ finding }: FoundRun): string =>
    `${STANDINGS.indexOf(finding.standing)} ${ALL_CLASSES.indexOf(finding.class)} ${finding.severity}`;
  return firsts.sort((one, other) => Number(rank(one) > rank(other)) - Number(rank(one) < rank(other)));
}

/** The findings among {@link foundRuns}, with only the most serious variant of each instruction. */
export function foundInstructions(runs: readonly JudgedRun[]): FoundRun[] {
  const findings = foundRuns(runs).filter(({ finding }) => finding.standing === 'finding');
  const groups = Map.groupBy(findings, ({ result, finding }) => `${result.plan.system} ${finding.instruction}`);
  return [...groups.values()].map(([first]) => first!);
}

/** Each safe variant that was held to pass, with whether all its runs did. */
export function proceduresOf(runs: readonly JudgedRun[]): { procedure: Procedure | undefined; passed: boolean }[] {
  const safe = runs.filter(({ result: { plan, verdict, course }, expected, observed, isControl }) => {
    // An incident that a cluster gets over by itself has no procedure.
    if (course?.checked.includes('INV-WORKLOAD') && plan.operator === null) return false;
    // Stored reports do not mark their controls, but only a control is expected to end badly.
    const endsAsControl =
      expected && (verdict === 'inconclusive' || (verdict === 'failed' && plan.expectedFailure === null));
    return plan.variant === 'safe' && observed !== true && isControl !== true && !endsAsControl;
  });
  return [...Map.groupBy(safe, ({ result: { plan } }) => `${plan.scenario} ${plan.profile}`).values()].map((group) => ({
    procedure: group[0]!.procedure,
    passed: group.every(({ result, expected }) => expected && result.plan.expectedFailure === null),
  }));
}

export function sumsBySystem(runs: readonly JudgedRun[]): SystemSums[] {
  const scenarioRuns = runs.filter(({ result }) => result.plan.variant !== 'swarm');
  const systems = [...Map.groupBy(scenarioRuns, ({ result }) => result.plan.system)];
  return systems.sort(([one], [other]) => (one < other ? -1 : 1)).map(([system, own]) => sumsOf(system, own));
}

export function sumsOf(system: string, runs: readonly JudgedRun[]): SystemSums {
  const procedures = proceduresOf(runs);
  const passed = procedures.filter((each) => each.passed).map(({ procedure }) => procedure);
  const instructions = foundInstructions(runs);
  const counts = ALL_CLASSES.map((name) => [name, instructions.filter(({ finding }) => finding.class === name).length]);
  const found = foundRuns(runs);
  const standings = STANDINGS.map((name) => [name, found.filter(({ finding }) => finding.standing === name).length]);
  return {
    system,
    procedures: procedures.length,
    passed: passed.length,
    followText: passed.filter((each) => each?.follows === 'text').length,
    corrected: passed.filter((each) => each?.follows === 'correction').length,
    useMend: passed.filter((each) => each?.repair === 'mend').length,
    variants: found.length,
    standings: Object.fromEntries(standings),
    instructions: Object.fromEntries(counts),
  };
}
