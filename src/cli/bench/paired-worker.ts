/** Runs plans for paired.ts. It loads the code of any release of firedrill, and so uses only what all of them have. */

import { pathToFileURL } from 'node:url';
import type * as Config from '../../campaign/config.ts';
import type { System } from '../../engine/system.ts';
import type * as Known from '../../engine/systems/known.ts';
import { withoutSettings } from '../../faults/script.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { BEFORE_REMEDY, isUserError } from '../../plan/user-error.ts';
import type * as Run from '../../scenarios/run.ts';
import { watch } from './watch.ts';

export type Request = { readonly seeds: { readonly from: number; readonly to: number } } | { readonly plan: RunPlan };
export type Reply<Value> =
  { readonly value: Value } | { readonly problem: string; readonly remedy?: string | undefined };

export interface Cost {
  readonly cpuSeconds: number;
  readonly faults: number;
  readonly verdict: string;
}

const [code, extension] = process.argv.slice(2);
const load = <Module>(name: string): Promise<Module> => import(pathToFileURL(`${code}/${name}${extension}`).href);
let prepared: Promise<System> | undefined;

/** Only the project whose seeds are drawn needs its run without faults. */
async function prepare(isRandom: boolean): Promise<System> {
  const { addSystems, findConfig, readConfig } = await load<typeof Config>('campaign/config');
  const [first] = await readConfig(findConfig()!);
  await addSystems([first!], isRandom ? undefined : 'none');
  return (await load<typeof Known>('engine/systems/known')).systemOf(first!.name);
}

async function answer(request: Request): Promise<RunPlan[] | Cost> {
  prepared ??= prepare('seeds' in request);
  const system = await prepared;
  if ('seeds' in request) {
    const { from, to } = request.seeds;
    return Array.from({ length: to - from + 1 }, (_, index) => system.draw(from + index));
  }
  const { runPlan } = await load<typeof Run>('scenarios/run');
  // A release refuses the settings of a later one.
  const known = Object.entries(request.plan.settings ?? {}).filter(([name]) => name in (system.settings ?? {}));
  const time = watch();
  const { result } = await runPlan({ ...request.plan, settings: Object.fromEntries(known) }, { recording: false });
  const faults = withoutSettings(result.plan, result.faultsFired).length;
  return { cpuSeconds: time().cpuSeconds, faults, verdict: result.verdict };
}

function problemOf(error: unknown): Reply<never> {
  if (!isUserError(error)) return { problem: String(error) };
  const [problem = '', remedy = 'give both projects the same hosts and workload'] = error.message.split(BEFORE_REMEDY);
  return { problem, remedy };
}

process.on('disconnect', () => process.exit());
process.on('message', async (request: Request) => {
  process.send!(await answer(request).then((value) => ({ value }), problemOf));
});
