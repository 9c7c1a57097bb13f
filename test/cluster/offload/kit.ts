import { drawPlan } from '../../../src/cluster/offload/random.ts';
import { GUARDS } from '../../../src/cluster/offload/rules.ts';
import type { FaultPlan, RunPlan, Variant } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { loadScenarioFile } from '../../../src/scenarios/format/load.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';
import { knownNames } from '../../../src/scenarios/selection/known-names.ts';
import { HOUR } from '../../../src/sim/time.ts';

export async function run(plan: RunPlan): Promise<RunResult> {
  return (await runPlan(plan, { recording: false })).result;
}

/** The property that failed, or else the verdict. */
export async function outcome(plan: RunPlan): Promise<string> {
  const { property, verdict } = await run(plan);
  return property || verdict;
}

export function rehearsal(id: string, variant: Variant = 'safe'): RunPlan {
  return toPlan(loadScenarioFile(`${SCENARIO_ROOT}offload/${id}.yaml`, knownNames()), variant, 1);
}

/** Strikes in the first job of the second cycle. */
export function fault(kind: string, host: number, mark: string, more: Partial<FaultPlan> = {}): FaultPlan {
  const trigger = { kind: 'on', mark, nth: 3, host: -1, delayUs: 0 } as const;
  return { label: kind, kind, trigger, target: { kind: 'hosts', hosts: [host] }, durationUs: 0, params: {}, ...more };
}

/** The pipeline as it is deployed, or with one correction, under these faults alone. */
export function deployed(faults: readonly FaultPlan[], guard = ''): RunPlan {
  return { ...drawPlan(1, 'literal'), settings: {}, faults, guardsOff: GUARDS.filter((each) => each !== guard) };
}

/** A script on the Docker host of a healthy pipeline as it is deployed: what it prints, and the properties that fail. */
export function shell(script: string, changes: Partial<RunPlan> = {}): { text: string; failed: string[] } {
  const { engine, shells } = visit({ ...healthyPlan('offload', 1), guardsOff: GUARDS, ...changes }, null);
  const prelude = `sql() { docker exec k2-prefect-db psql -U prefect -d prefect -tAc "$1"; }
    warm() { docker exec k2-clickhouse clickhouse-client -q "$1"; }
    spark() { docker exec k2-spark-iceberg "$@"; }
    exec 2>&1`;
  const text = shells.run(`${prelude}\n${script}`, 'k2-host', 3 * HOUR)?.stdout ?? '';
  return { text, failed: [...new Set(engine.findings.map(({ property }) => property))] };
}
