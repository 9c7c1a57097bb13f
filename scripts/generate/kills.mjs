// Keeps test/campaign/selfcheck/kills.jsonl true: a plan that still kills its mutant stays, the others are replaced.
//
//   node scripts/generate/kills.mjs [--seeds 2000] [id ..]
//
// A change of the protocol mostly moves timings only, so the old plan is tried with other seeds before new ones are
// drawn. Exits 1 when a mutant is left without a plan that kills it.

import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { DEFAULT_STRATEGY, strategyOf } from '../../src/campaign/strategy.ts';
import { MUTANTS } from '../../src/cluster/kimberlite/mutants/table.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import { failsAsNamed } from '../../src/commands/selfcheck/hunt.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { KILLS_FILE, killingPlans } from '../../test/support/pinned-plans.ts';

const RESEEDS = 30;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '2000' } },
});
const drawn = MUTANTS.filter(({ scenario }) => scenario === undefined);
const unknown = positionals.find((id) => !drawn.some((mutant) => mutant.id === id));
if (unknown !== undefined) {
  console.error(`${unknown} is no mutant that drawn plans hunt; use some of ${drawn.map(({ id }) => id).join(', ')}`);
  process.exit(64);
}

function* candidates(pinned) {
  if (pinned !== undefined) {
    yield pinned;
    for (let step = 1; step <= RESEEDS; step++) yield { ...pinned, seed: pinned.seed + step };
  }
  const strategy = strategyOf(DEFAULT_STRATEGY, { system: systemOf('kimberlite') });
  for (let seed = 1; seed <= Number(values.seeds); seed++) yield strategy(seed);
}

async function firstKill(mutant, pinned) {
  const options = { recording: false, stopAt: { property: mutant.property } };
  const run = async (plan, id) => (await runPlan({ ...plan, mutant: id }, options)).result;
  for (const plan of candidates(pinned)) {
    if (failsAsNamed(await run(plan, mutant.id), mutant) && (await run(plan, null)).verdict === 'passed') return plan;
  }
  return null;
}

const plans = new Map(killingPlans().map((plan) => [plan.mutant, plan]));
for (const mutant of drawn.filter(({ id }) => positionals.length === 0 || positionals.includes(id))) {
  const pinned = plans.get(mutant.id);
  const plan = await firstKill(mutant, pinned);
  if (plan === null) {
    console.log(`${mutant.id}: survived ${values.seeds} seeds`);
    process.exitCode = 1;
  } else if (plan !== pinned) {
    console.log(`${mutant.id}: pinned anew, seed ${plan.seed}`);
    plans.set(mutant.id, { ...plan, mutant: mutant.id });
  }
  // After each, so that an interrupted hunt keeps what it has found.
  const lines = drawn.filter(({ id }) => plans.has(id)).map(({ id }) => `${JSON.stringify(plans.get(id))}\n`);
  writeFileSync(KILLS_FILE, lines.join(''));
}
