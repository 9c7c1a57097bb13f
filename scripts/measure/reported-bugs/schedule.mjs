// Runs the schedules of one release for reported-bugs.mjs, each until a seed shows its bug.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { built } from './built.mjs';
import { factsOf, matches } from './causes.mjs';
import { SYSTEMS } from './systems.mjs';
import { BUGS } from './table.mjs';

const { runSystem } = await built('engine/run');
const { register } = await built('engine/systems/known');
const { runToEnd } = await built('engine/systems/run-to-end');
const { systemOf } = await built('commands/explore/seeds');
const { toPlan } = await built('scenarios/format/expand');
const { loadScenarioFile } = await built('scenarios/format/load');
const { runScenario } = await built('scenarios/running/scenario-run');
const { knownNames } = await built('scenarios/selection/known-names');

const SEEDS = 5;

const task = JSON.parse(process.argv[2]);
const system = await systemOf(await SYSTEMS[task.system](task.release, task.folder));
register(system);

async function runSchedule(file, seed) {
  const plan = toPlan(loadScenarioFile(file, knownNames()), 'safe', seed);
  const { outcome, subject } = await runToEnd(system, { recording: false }, (options, onBuilt) =>
    runSystem(system, plan, options, (engine) => {
      onBuilt?.(engine);
      return runScenario(engine, null);
    }),
  );
  return { result: outcome.result, subject };
}

/** A release with the bug must show it in some seed, and one with the fix must pass them all. */
async function endsAsExpected(bug) {
  const file = join(import.meta.dirname, 'schedules', `${bug.report.toLowerCase().replace('#', '-')}.yaml`);
  if (!existsSync(file)) {
    console.log(`  ${bug.report}: not run, because it has no schedule`);
    return false;
  }
  let allPass = true;
  for (let seed = task.firstSeed; seed < task.firstSeed + Number(task.seeds ?? SEEDS); seed++) {
    const run = await runSchedule(file, seed);
    const { verdict, reason } = run.result;
    const facts = factsOf(run);
    const isShown = verdict === 'failed' && matches(bug, facts);
    console.log(`  ${bug.report}, seed ${seed}: ${isShown ? 'shown by' : verdict} ${facts.failure || reason}`);
    if (isShown) return !task.fixed;
    allPass &&= verdict === 'passed';
  }
  return task.fixed && allPass;
}

for (const bug of BUGS.filter(({ report }) => task.reports.includes(report))) {
  if (!(await endsAsExpected(bug))) process.exitCode = 1;
}
process.exit();
