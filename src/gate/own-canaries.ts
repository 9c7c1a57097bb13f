/** A user's canaries: releases of their system that the gate's own plans must fail. */

import { bundleOf, bundlePath, writeBundle } from '../campaign/bundles/bundle.ts';
import type { Canary } from '../campaign/gate/evidence.ts';
import { onRelease } from '../campaign/gate/upgrade-plans.ts';
import type { Pool } from '../campaign/pool.ts';
import { firedrill } from '../campaign/project.ts';
import { targetWords } from '../campaign/target-words.ts';
import { failuresOf, type Waiver, waives } from '../campaign/waivers.ts';
import type { System } from '../engine/system.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { RunResult } from '../plan/result.ts';
import { isUserError } from '../plan/user-error.ts';
import { withoutFaults } from '../plan/without.ts';
import type { MutantFate } from '../report/mutant-table.ts';
import type { ReportContext } from '../results/context.ts';

export type CanaryRow = MutantFate & Canary & { readonly killingSeed: number };

export interface Hunt {
  readonly pool: Pool;
  readonly jobs: number;
  /** Plans that the candidate has passed, so that a failure of one is due to the canary. */
  readonly passed: readonly RunPlan[];
  readonly waivers: readonly Waiver[];
  readonly context: ReportContext;
}

function replayOf(result: RunResult, { reports, engine }: ReportContext): Pick<Canary, 'replay'> {
  const bundle = bundlePath(`${reports}/canaries`, result);
  try {
    writeBundle(bundle, bundleOf(result, engine.versions));
    return { replay: `${firedrill()} replay ${targetWords(bundle)}` };
  } catch (error) {
    // A bundle that cannot be written must not cost the verdict.
    if (isUserError(error)) return {};
    throw error;
  }
}

function rowOf(system: System, id: string, runs: number, status: string, failed?: RunResult): CanaryRow {
  const [seeds, spentUs] = failed === undefined ? [-1, -1] : [runs, failed.virtualUs];
  return {
    id,
    system: system.id,
    part: 'release',
    property: failed?.property ?? '',
    killed: failed !== undefined,
    killingSeed: failed?.plan.seed ?? -1,
    status,
    runs,
    fired: runs,
    medianSeeds: seeds,
    p95Seeds: seeds,
    maxSeeds: seeds,
    medianVirtualUs: spentUs,
    p95VirtualUs: spentUs,
    maxVirtualUs: spentUs,
  };
}

/** A release that cannot even start fails every test, and so says nothing about these tests. */
function hasWorked({ firstRun }: System, { acknowledged }: RunResult): boolean {
  return acknowledged > 0 || firstRun?.acknowledged === 0;
}

/** Where no operations are recorded, only a run without faults can show whether the release works at all. */
async function isBroken({ acknowledged, plan }: RunResult, pool: Pool): Promise<boolean> {
  if (acknowledged > 0) return false;
  const [calm] = await pool.run([withoutFaults(plan)]);
  return calm!.result.property === 'INV-RECOVERS' || calm!.result.property === 'INV-NO-EXCEPTION';
}

export async function huntRelease(system: System, release: string, runsMax: number, hunt: Hunt): Promise<CanaryRow> {
  const { pool, jobs, waivers, context } = hunt;
  // The scenarios take turns, because often only one of them can show the bug.
  const plans = hunt.passed
    .filter((plan) => plan.system === system.id)
    .sort((one, other) => one.seed - other.seed)
    .slice(0, runsMax);
  let [runs, idle, inconclusive] = [0, 0, 0];
  while (runs < plans.length) {
    for (const { result } of await pool.run(plans.slice(runs, runs + jobs).map((plan) => onRelease(plan, release)))) {
      runs++;
      const failure = failuresOf(system, result).find((each) => !waivers.some((waiver) => waives(waiver, each)));
      if (!hasWorked(system, result)) idle++;
      else if (result.verdict === 'inconclusive') inconclusive++;
      else if (result.verdict === 'failed' && failure !== undefined) {
        if (await isBroken(result, pool))
          return rowOf(
            system,
            release,
            runs,
            'it crashes or stays down even without faults, so it says nothing about the tests',
          );
        const status = `${system.id} failed ${result.plan.scenario} in run ${runs}: ${failure.exact}`;
        return { ...rowOf(system, release, runs, status, result), ...replayOf(result, context) };
      }
    }
  }
  const why = idle === 0 ? '' : `, and in ${idle} of them it completed no operation`;
  const open = inconclusive === 0 ? '' : `; ${inconclusive} of its runs proved nothing`;
  return rowOf(
    system,
    release,
    runs,
    `it ran ${runs} plans that the candidate of ${system.id} has passed${why}${open}`,
  );
}
