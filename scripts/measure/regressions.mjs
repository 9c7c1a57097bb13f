// The benchmark of the search: how many regressions of a small store do the four incidents and a short search stop?
//
//   node scripts/measure/regressions.mjs [BUG...] [--store raft|vsr] [--seed 1] [--runs 40] [--incidents LIST] [--without SOURCES]
//                                        [--workload log|key-value] [--voters 3] [--strategy NAME] [--plans FOLDER] [--verbose]
//                                        [--state adapter|memory|hook] [--reach]
//
// BUGS.md in the store's folder lists the bugs. The default is all of them, and `none` is the correct store.
// It prints the run of the first failure for each, and exits with 1 if the correct store fails.
// --without leaves out sources of derived runs, and --plans keeps the plans of failed runs. It needs cc and a build.
// With --reach, the search on the Raft store goes on after a failure, and counts the runs that fail, and those in which each faulty line has mattered.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cpuSeconds } from './cpu-seconds.mjs';
import { openStore } from './regression-stores.mjs';
import { built } from './reported-bugs/built.mjs';

const { CampaignOrder } = await built('campaign/order');
const { deriversOf } = await built('campaign/search/derivers');
const { Search } = await built('campaign/search/search');
const { strategyOf } = await built('campaign/strategy');
const { strategyOfSeed } = await built('engine/systems/generators');
const { register } = await built('engine/systems/known');
const { systemOf } = await built('commands/explore/seeds');
const { defineSystem } = await built('library/node');
const { runPlan } = await built('scenarios/run');
const { ownScenarios } = await built('scenarios/selection/own-scenarios');
const { readShelf } = await built('scenarios/selection/shelf');

const CORRECT = 'none';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    store: { type: 'string', default: 'raft' },
    seed: { type: 'string', default: '1' },
    runs: { type: 'string', default: '40' },
    incidents: { type: 'string', default: 'quorum-loss,clock-skew,torn-writes,disk-full' },
    without: { type: 'string', default: '' },
    strategy: { type: 'string', default: 'portfolio' },
    workload: { type: 'string' },
    voters: { type: 'string', default: '3' },
    state: { type: 'string' },
    plans: { type: 'string' },
    reach: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});
const [firstSeed, runsMax, voters] = ['seed', 'runs', 'voters'].map((name) => {
  if (!/^\d+$/.test(options[name])) throw new Error(`--${name} must be a whole number`);
  return Number(options[name]);
});
const { harms, definitionOf } = await openStore(options.store);
const bugs = positionals.length > 0 ? positionals : [...harms.keys()];
for (const bug of bugs) if (bug !== CORRECT && !harms.has(bug)) throw new Error(`BUGS.md does not list ${bug}`);

async function resultOf(plan, bug, name) {
  const before = cpuSeconds();
  const { result } = await runPlan(plan, { recording: false });
  const ending = `${result.verdict} ${result.findings[0]?.site ?? result.reason}`;
  if (options.verbose) console.log(`  ${name}, ${(cpuSeconds() - before).toFixed(1)} CPU s: ${ending}`);
  if (options.plans !== undefined && result.verdict !== 'passed') {
    mkdirSync(options.plans, { recursive: true });
    const file = `${bug} ${firstSeed} ${name}`.match(/\w+/g).join('-');
    writeFileSync(join(options.plans, `${file}.json`), JSON.stringify(result.plan));
  }
  return result;
}

async function failedIncidents(bug) {
  const failed = [];
  for (const name of options.incidents.split(',').filter(Boolean)) {
    const scenarios = ownScenarios(readShelf({ named: [name], only: true }, console.error));
    const { verdict } = await resultOf(scenarios.plan(name, 'safe', firstSeed), bug, name);
    if (verdict === 'failed') failed.push(name);
  }
  return failed;
}

/** The search has no last seed, like one with a limit of time. */
async function firstFailure(system, bug) {
  const { strategy } = options;
  const sources = strategy === 'portfolio' ? deriversOf(system) : [];
  const derivers = sources.filter(({ kind }) => !options.without.split(',').includes(kind));
  const search = new Search(new CampaignOrder([{}], firstSeed, Infinity), strategyOf(strategy, { system }), derivers);
  const probes = [];
  let failure;
  let failures = 0;
  for (let run = 1; run <= runsMax && (options.reach || failure === undefined); run++) {
    const slot = search.next();
    const name = `run ${run} (${slot.derived?.kind ?? `seed, ${strategyOfSeed(system, strategy, slot.seed)}`})`;
    const result = await resultOf(search.planOf(slot), bug, name);
    if (result.verdict === 'failed') failure ??= `${name}: ${result.findings[0].site}`;
    if (result.verdict === 'failed') failures++;
    probes.push(...new Set(result.facts?.logged?.flatMap(({ line }) => /probe (\S+)/.exec(line)?.[1] ?? [])));
    search.report(slot, result);
  }
  for (const [probe, { length }] of Map.groupBy(probes.sort(), (each) => each))
    console.log(`  ${probe} mattered in ${length} of ${runsMax} runs`);
  if (options.reach) console.log(`  ${failures} of ${runsMax} runs failed`);
  return failure;
}

const measured = [];
for (const bug of bugs) {
  const choices = { bug: bug === CORRECT ? '' : bug, workload: options.workload, state: options.state, voters };
  const definition = definitionOf(choices);
  if (options.reach) for (const { env } of Object.values(definition.services)) env.PROBES = '1';
  const system = await systemOf(defineSystem(definition));
  register(system);
  const incidents = await failedIncidents(bug);
  const failure = await firstFailure(system, bug);
  const searched =
    failure === undefined
      ? `finds nothing in ${runsMax} run${Number(runsMax) === 1 ? '' : 's'}`
      : `fails in ${failure}`;
  console.log(`${bug}: ${incidents.join(', ') || 'no incident'} failed, and the search ${searched}`);
  measured.push({ bug, byIncident: incidents.length > 0, isStopped: incidents.length > 0 || failure !== undefined });
}
for (const [harm, all] of Map.groupBy(measured, ({ bug }) => harms.get(bug))) {
  if (harm === undefined) continue;
  const [stopped, early] = ['isStopped', 'byIncident'].map((key) => all.filter((row) => row[key]).length);
  console.log(`Of ${all.length} whose harm is ${harm}, ${stopped} were stopped, and ${early} by the incidents alone.`);
}
console.log(`This took ${Math.round(cpuSeconds())} CPU seconds.`);
process.exit(measured.some(({ bug, isStopped }) => bug === CORRECT && isStopped) ? 1 : 0);
