// One search of reported-bugs.mjs, in a process of its own. Its times include the start and the run without faults.
import { mkdirSync, writeFileSync } from 'node:fs';
import { cpuSeconds } from '../cpu-seconds.mjs';
import { built } from './built.mjs';
import { factsOf, matches } from './causes.mjs';
import { SYSTEMS } from './systems.mjs';
import { BUGS, MINUTES } from './table.mjs';

const { strategyOf } = await built('campaign/strategy');
const { runHere, systemOf } = await built('commands/explore/seeds');
const { CampaignOrder } = await built('campaign/order');
const { deriversOf } = await built('campaign/search/derivers');
const { sourcesOf } = await built('campaign/search/lanes');
const { Search } = await built('campaign/search/search');
const { narrowSignatureOf } = await built('campaign/known-failures/failure-key');
const { strategyOfSeed } = await built('engine/systems/generators');
const { triedText } = await built('report/crash-points');
const { ExerciseSum } = await built('report/exercised');

const task = JSON.parse(process.argv[2]);
const bugs = BUGS.filter(({ report }) => task.reports.includes(report));
const known = BUGS.filter((bug) => bugs.includes(bug) || (bug.set === 'tuned' && bug.release === task.release));
const system = await systemOf(await SYSTEMS[task.system](task.release, task.folder));
const order = new CampaignOrder([{}], task.firstSeed, Infinity);
const sources = sourcesOf(system, task.strategy === undefined ? deriversOf : () => []);
const search = new Search(order, strategyOf(task.strategy ?? 'portfolio', { system }), sources);

async function nextRun() {
  await search.prepare(1);
  const slot = search.next();
  const run = await runHere(system, search.planOf(slot), false);
  search.report(slot, { ...run.result, signature: narrowSignatureOf(run.result) });
  return { ...run, origin: slot.derived?.kind ?? strategyOfSeed(system, task.strategy ?? 'portfolio', slot.seed) };
}

function keep(plan, { logs }, name) {
  const path = `${task.plans}/${name.replace(/\W+/g, '-')}`;
  mkdirSync(task.plans, { recursive: true });
  writeFileSync(`${path}.json`, JSON.stringify(plan));
  writeFileSync(`${path}.log`, logs.join('\n\nThe next node:\n'));
}

function shareText({ crashPoints }) {
  if (crashPoints === undefined) return 'no crash points';
  return `${triedText(crashPoints)}, ${crashPoints.pairs.tried} of ${crashPoints.pairs.reached} pairs`;
}

const runs = [];
const exercised = new ExerciseSum();
const limitOf = ({ set, minutes }) => 60 * Number(task.minutes ?? minutes ?? MINUTES[set]);
const firstWith = ({ report }) => runs.find(({ reports }) => reports.includes(report));
const isFound = (bug) => firstWith(bug)?.at <= limitOf(bug);
const isSought = (bug) => cpuSeconds() < limitOf(bug) && (task.whole || !isFound(bug));
for (let before = cpuSeconds(); bugs.some(isSought); before = runs.at(-1).at) {
  const run = await nextRun();
  const { verdict, reason, findings, plan } = run.result;
  const facts = factsOf(run);
  const other = findings[0]?.site ?? (reason || verdict);
  // The causes of the release's other bugs are known too, so that only unexplained failures go by their symptom.
  const reports = known.flatMap((bug) => (verdict === 'failed' && matches(bug, facts) ? bug.report : []));
  const outcome = reports.join(' or ') || other;
  const at = cpuSeconds();
  runs.push({ origin: run.origin, seed: plan.seed, reports, outcome, at, cost: at - before });
  if (task.plans !== undefined && (verdict === 'failed' || task.verbose))
    keep(plan, facts, `${task.system} ${task.release ?? ''} ${outcome} ${plan.seed} run ${runs.length}`);
  exercised.add(run.result);
  const progress = `${Math.round(at)} CPU s, ${shareText(exercised.result())}`;
  if (task.verbose) console.log(`    ${progress}; seed ${plan.seed}, ${run.origin}: ${outcome} ${facts.failure}`);
}

for (const bug of bugs) {
  const first = firstWith(bug);
  const when = first && `after ${Math.round(first.at)} CPU s (seed ${first.seed}, ${first.origin})`;
  const missed = `not found in ${limitOf(bug)} CPU s and ${runs.filter(({ at }) => at <= limitOf(bug)).length} runs`;
  console.log(`  ${bug.report}: ${isFound(bug) ? `found ${when}` : missed + (first ? `, but ${when}` : '')}`);
}
for (const [origin, own] of Map.groupBy(runs, (run) => run.origin)) {
  const outcomes = [...Map.groupBy(own, (run) => run.outcome)].map(([name, { length }]) => `${length} ${name}`);
  console.log(
    `    ${origin}, ${Math.round(own.reduce((sum, { cost }) => sum + cost, 0))} CPU s: ${outcomes.join(', ')}`,
  );
}
for (const line of exercised.result().lines) if (/^(Overlaps|Files|Pairs):/.test(line)) console.log(`  ${line}`);
process.exit((task.fixed ? bugs.some(firstWith) : !bugs.every(isFound)) ? 1 : 0);
