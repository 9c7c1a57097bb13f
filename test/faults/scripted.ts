import { expect } from 'vitest';
import { Script } from '../../src/cluster/kimberlite/random/script.ts';
import { healthyPlan } from '../../src/cluster/kimberlite/random/swarm.ts';
import type { ClusterPlan, RunPlan, Trigger } from '../../src/plan/plan.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { faultMoments } from '../../src/scenarios/running/moments.ts';
import { stream } from '../../src/sim/random.ts';
import { MS, SECOND } from '../../src/sim/time.ts';

export const at = (seconds: number): Trigger => ({ kind: 'at', atUs: seconds * SECOND });
export const HEALTHY = healthyPlan({ clientCount: 2, thinkUs: 50 * MS, faultPhaseUs: 8 * SECOND });

/** Runs a healthy cluster under the faults that `write` adds. Without a planted bug no property may fail. */
export async function run(
  write: (script: Script) => unknown,
  cluster: Partial<ClusterPlan> = {},
  rest: Partial<RunPlan> = {},
) {
  const script = new Script(stream(1, 'test'), 3, 0);
  write(script);
  const plan = { ...HEALTHY, cluster: { ...HEALTHY.cluster, ...cluster }, faults: script.faults, ...rest };
  const { result, records } = await runPlan(plan, { recording: true });
  const struck = faultMoments(plan, records).filter(({ phase }) => phase === 'begins');
  if (plan.mutant === null) expect(result.findings).toEqual([]);
  return { ...result, marks: new Map(result.reached), struck };
}
