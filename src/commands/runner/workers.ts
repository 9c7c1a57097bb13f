import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import type { CampaignEngine, RangeSource } from '../../campaign/workers/engine.ts';
import { type Expand, LocalEngine } from '../../campaign/workers/engine-local.ts';
import { plansOf } from '../../campaign/workers/expand.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { TextOutput } from '../../report/text-output.ts';
import type { Engine } from './engine.ts';

/** The workers behind this Redis, or else those of this machine. The queue's libraries are loaded only when needed. */
export async function startWorkers(
  redis: string | null,
  jobs: number | null,
  engine: Engine,
  out: TextOutput,
): Promise<CampaignEngine> {
  const expand = await expander(engine);
  if (redis === null)
    return new LocalEngine({
      jobs: jobs ?? defaultJobs(),
      worker: engine.worker,
      watchdogMs: engine.watchdogMs,
      expand,
    });
  const { bullmqEngine } = await import('../../campaign/workers/bullmq/engine-bullmq.ts');
  const report = (text: string): void => out.stderr(`${text}\n`);
  return bullmqEngine({ redis, version: engine.versions.firedrill, report, expand });
}

/** Scenario files were read and checked once, by the command's own source of scenarios. */
async function expander(engine: Engine): Promise<Expand> {
  const source = await engine.source();
  return async (range: RangeSource, count: number) => {
    if (range.kind === 'plans' || range.variant === 'swarm') return plansOf(range, count);
    const variant = range.variant as RunPlan['variant'];
    return Array.from({ length: count }, (_, i) => source.plan(range.scenario, variant, range.seedFrom + i));
  };
}
