import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { Classified } from '../../plan/classified.ts';
import { failsAsDeclared } from '../../plan/expected.ts';
import type { RunResult } from '../../plan/result.ts';
import type { JudgedRun } from '../../report/run-report.ts';
import { classify } from '../../scenarios/controls/classify.ts';
import type { RunPlans } from '../../scenarios/controls/edits.ts';
import { judge } from '../../scenarios/controls/standing.ts';
import type { ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { storedClasses } from '../../scenarios/selection/stored-controls.ts';

export type Described = Pick<JudgedRun, 'finding' | 'procedure'>;

/**
 * For each run: what kind of procedure it followed, or the class and standing of its failure. A class comes from the stored
 * controls where they fit the scenario, unless `anew`. Otherwise the controls run now, once for each scenario, on its first
 * failing seed. The standing is always computed from the run at hand.
 */
export async function describeRuns(
  runs: readonly PoolRun[],
  source: ScenarioSource,
  runPlans: RunPlans,
  anew: boolean,
): Promise<Described[]> {
  const entries = new Map(source.list().map((entry) => [entry.id, entry]));
  const stored = storedClasses();
  const classes = new Map<string, Classified>();
  const classOf = async (result: RunResult, isShipped: boolean, hasSafe: boolean): Promise<Classified> => {
    const { scenario, seed } = result.plan;
    const known = isShipped && !anew ? stored((each) => source.plan(scenario, 'literal', each)) : undefined;
    return known ?? classify(result, runPlans, hasSafe ? source.plan(scenario, 'safe', seed) : undefined);
  };
  const described: Described[] = [];
  for (const { result } of runs) {
    const { scenario, variant, profile, seed } = result.plan;
    const { procedure, literal, file, severity = '', variants = [] } = entries.get(scenario) ?? {};
    if (variant === 'safe' && procedure !== undefined) described.push({ procedure });
    else if (literal === undefined || variant !== 'literal' || !failsAsDeclared(result)) described.push({});
    // In another profile a variant often fails for a reason of that profile, and not for the one that it is about.
    else if (profile !== source.plan(scenario, variant, seed).profile) described.push({});
    else {
      const found = classes.get(scenario) ?? (await classOf(result, file === undefined, variants.includes('safe')));
      classes.set(scenario, found);
      const { grounds = {}, ...about } = literal;
      const { happens, correction, cites } = grounds;
      const judged = judge(grounds, result, found);
      described.push({ finding: { ...found, ...about, severity, ...judged, happens, correction, cites } });
    }
  }
  return described;
}
