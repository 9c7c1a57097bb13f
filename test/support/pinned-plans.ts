import { readFileSync } from 'node:fs';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';

/*
 * A test that needs a certain run takes its plan from here. A seed would not do: what it expands to changes with the
 * generator. The files hold one plan a line.
 */

/** Written by `node scripts/generate/kills.mjs`. */
export const KILLS_FILE = new URL('../campaign/selfcheck/kills.jsonl', import.meta.url);
const GOLDEN_FILE = new URL('../golden/plans.jsonl', import.meta.url);

function plansIn(file: URL): RunPlan[] {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  return lines.map((line, index) => {
    const reading = readPlan(JSON.parse(line));
    if (reading.kind === 'plan') return reading.plan;
    throw new Error(`${file.pathname}:${index + 1}: ${reading.mistake.path} ${reading.mistake.problem}`);
  });
}

/** The drawn plans whose hashes are pinned (R23). No two have the same seed. */
export function goldenPlans(): RunPlan[] {
  return plansIn(GOLDEN_FILE);
}

export function goldenPlan(seed: number): RunPlan {
  const plan = goldenPlans().find((each) => each.seed === seed);
  if (plan === undefined) throw new Error(`no golden plan has the seed ${seed}`);
  return plan;
}

/** For each mutant that drawn plans hunt, a plan that kills it, with the mutant planted. */
export function killingPlans(): RunPlan[] {
  return plansIn(KILLS_FILE);
}

export function killingPlan(mutant: string): RunPlan {
  const plan = killingPlans().find((each) => each.mutant === mutant);
  if (plan === undefined) throw new Error(`no plan kills ${mutant}: run \`node scripts/generate/kills.mjs ${mutant}\``);
  return plan;
}
