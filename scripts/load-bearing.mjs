// Which steps of a procedure carry: for scenarios chosen by lot, takes each step of `resolve` out in turn and runs the safe
// variant without it. A step carries when the run then fails, or proves nothing because what must be reached is not.
//
//   node scripts/load-bearing.mjs [--lot 4] [--count 10] [--seed 1] [--jobs 2] [--json FILE] [scenario ...]
//   node scripts/load-bearing.mjs --titles [scenario ...]
//
// With --titles every scenario runs once, and the steps that its title names (title-steps.txt) do nothing in that run.
// Exits 1 when one passes all the same.
//
// Else it exits 1 when a scenario that does not heal alone has no step that carries. Steps that only look or record do not carry;
// a file may say why (`not_load_bearing`), and the output counts those that say nothing.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

const built = new URL('../dist/', import.meta.url);
const { runPool, workerEntry } = await import(`${built}campaign/pool.js`);
const { knownNames } = await import(`${built}cli/scenarios/known-names.js`);
const { toPlan } = await import(`${built}scenarios/format/expand.js`);
const { SCENARIO_ROOT } = await import(`${built}scenarios/format/files.js`);
const { loadScenarios } = await import(`${built}scenarios/format/load.js`);
const { mix2 } = await import(`${built}sim/mix.js`);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    lot: { type: 'string', default: '4' },
    count: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    titles: { type: 'boolean', default: false },
    json: { type: 'string' },
  },
});

function keyOf(lot, id) {
  return [...id].reduce((key, letter) => mix2(key, 77, letter.codePointAt(0), 0), lot) >>> 0;
}

/** Order of the lot: by a mix of the lot's seed and the id, so that anybody can draw it again, whatever comes in between. */
function drawn(scenarios) {
  const lot = Number(values.lot) | 0;
  const keyed = scenarios.map((scenario) => ({ scenario, key: keyOf(lot, scenario.id) }));
  keyed.sort((one, other) => one.key - other.key);
  return keyed.slice(0, Number(values.count)).map(({ scenario }) => scenario);
}

/** The plan with the title's steps doing nothing. They keep their marks, so that only what they did is missed. */
function withoutTitle(id, plan) {
  const rows = readFileSync(new URL('title-steps.txt', import.meta.url), 'utf8').split('\n');
  const named = rows
    .find((row) => row.startsWith(`${id} `))
    ?.split(' ')
    .slice(1);
  if (named?.[0] === '-') return [];
  if (named?.every((name) => plan.operator.steps.some((step) => step.id === name)) !== true) {
    throw new Error(`scripts/title-steps.txt: write a line with ${id} and the ids of the steps that its title names`);
  }
  const nothing = { script: 'true', expectCode: 0, expectMatch: [], expectNoMatch: [] };
  const steps = plan.operator.steps.map((step) => (named.includes(step.id) ? { ...step, ...nothing } : step));
  return [
    {
      scenario: id,
      step: named.join(', '),
      reason: '',
      healsAlone: '',
      plan: { ...plan, operator: { ...plan.operator, steps } },
    },
  ];
}

const known = loadScenarios(SCENARIO_ROOT, knownNames()).filter(({ variants }) => variants.safe !== undefined);
// Titles and reasons are on record for these alone.
const usual = known.filter(({ system }) => system === 'kimberlite');
const chosen =
  positionals.length > 0 ? known.filter(({ id }) => positionals.includes(id)) : values.titles ? usual : drawn(usual);
const cases = [];
for (const scenario of chosen) {
  const plan = toPlan(scenario, 'safe', Number(values.seed));
  if (values.titles) {
    cases.push(...withoutTitle(scenario.id, plan));
    continue;
  }
  const reasons = new Map(
    (scenario.variants.safe.resolve ?? scenario.resolve).map((step) => [step.id, step.not_load_bearing ?? '']),
  );
  for (const [index, step] of (plan.operator?.steps ?? []).entries()) {
    if (step.phase !== 'resolve') continue;
    const steps = plan.operator.steps.filter((_, at) => at !== index);
    cases.push({
      scenario: scenario.id,
      step: step.id,
      reason: reasons.get(step.id) ?? '',
      healsAlone: scenario.heals_alone ?? '',
      plan: { ...plan, operator: { ...plan.operator, steps } },
    });
  }
}

const runs = await runPool(
  cases.map(({ plan }) => plan),
  {
    jobs: Number(values.jobs),
    worker: workerEntry(),
    watchdogMs: 600_000,
    onRun: ({ result }) => process.stderr.write(`${result.plan.scenario} ${result.verdict}\n`),
  },
);

const rows = cases.map(({ scenario, step, reason, healsAlone }, index) => {
  const { verdict, property, reason: why } = runs[index].result;
  const carries = verdict === 'failed' || (verdict === 'inconclusive' && why === 'vacuous');
  return { scenario, step, carries, verdict, by: property === '' ? why : property, reason, healsAlone };
});
let silent = 0;
let idle = 0;
for (const { id, heals_alone: healsAlone } of chosen) {
  const steps = rows.filter(({ scenario }) => scenario === id);
  const carrying = steps.filter(({ carries }) => carries).length;
  process.stdout.write(`${id}: ${carrying} of ${steps.length} steps carry\n`);
  for (const { step, carries, by, reason } of steps) {
    const said = reason === '' ? 'and the file gives no reason' : reason;
    process.stdout.write(`  ${carries ? 'carries ' : 'does not'}  ${step}: ${carries ? by : said}\n`);
    if (!carries && reason === '' && healsAlone === undefined) silent++;
  }
  if (values.titles) idle += steps.length - carrying;
  else if (healsAlone !== undefined) process.stdout.write(`  heals alone: ${healsAlone}\n`);
  else if (carrying === 0) idle++;
}
if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(rows, null, 2)}\n`);
process.stdout.write(
  `${chosen.length} scenarios${values.titles ? '' : ` of lot ${values.lot}`}, ${rows.length} steps, ${silent} do not carry and say no reason; ${idle} scenarios without a step that carries\n`,
);
process.exitCode = idle > 0 ? 1 : 0;
