// Checks the explanations of the benchmark's failures: is all that a headline blames needed, and do the steps begin before
// the first symptom?
//
//   node scripts/measure/regressions.mjs --incidents "" --plans FOLDER
//   node scripts/measure/causes.mjs FOLDER/*.json [--store raft|vsr] [--texts FOLDER]
//
// The name of each plan begins with its bug. --texts keeps the explanations. It exits with 1 if any check fails.
// The blame is read from the headline's words and the symptom from the trace, so that neither is taken on trust.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { cpuSeconds } from './cpu-seconds.mjs';
import { openStore } from './regression-stores.mjs';
import { built } from './reported-bugs/built.mjs';

const { register } = await built('engine/systems/known');
const { systemOf } = await built('commands/explore/seeds');
const { defineSystem } = await built('library/node');
const { explainChecked } = await built('commands/investigate/causes/checks');
const { explanationLines } = await built('report/explanation');
const { runPlan } = await built('scenarios/run');

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { store: { type: 'string', default: 'raft' }, texts: { type: 'string' } },
});
const { harms, definitionOf } = await openStore(values.store);
const bugs = [...harms.keys()];

async function use(bug, more) {
  const system = await systemOf(defineSystem({ ...definitionOf({ bug }), ...more }));
  register(system);
  return system;
}

/** The first fatal line that is no disk error, the wrong answer, or the time from which a node stays behind. */
function symptomUs(records, { site, args, atUs }) {
  const fatal = records.find(({ text }) => /prints FATAL(?!.*(No space|Input\/output))/.test(text));
  const answers = records.flatMap(({ event, a }) => (event?.type === 'operation' && a === 0 ? event.returnUs : []));
  const states = records.filter(({ event, host }) => event?.type === 'state' && `n${host + 1}` === args.on);
  // A node that restarts may report a number again that it had long ago.
  const changed = states.findLastIndex(({ event }) => event.commit !== states.at(-1).event.commit);
  const last = site === 'nodes converge' ? states[changed + 1] : undefined;
  // In an idle cluster no node advances, so one lags only once another has passed it.
  const passed = last && records.find(({ event }) => event?.type === 'state' && event.commit > last.event.commit);
  const stall = passed?.atUs > last?.atUs ? passed : last;
  return Math.min(fatal?.atUs ?? atUs, stall?.atUs ?? atUs, answers.length > 0 ? Math.max(...answers) : atUs);
}

/** For each thing that the headline blames, the plan without it. The time of a loss holds only in the run that is `shown`. */
function controlsOf({ headline, tested }, plan, shown) {
  const blame = /After (.*)/.exec(headline)?.[1] ?? '';
  const kinds = blame.match(/\w+\.[\w-]+(?= fault)/g) ?? [];
  if (blame.includes('a burst')) kinds.push('load.burst');
  if (blame.includes('an idle')) kinds.push('load.idle');
  const controls = kinds.flatMap((kind) => {
    const named = plan.faults.filter((fault) => fault.kind === kind && tested.needed.includes(fault.label));
    if (named.length === 0) throw new Error(`no run has tested the ${kind} in: ${headline}`);
    return named.map((fault) => [kind, { ...plan, faults: plan.faults.filter((each) => each !== fault) }]);
  });
  for (const file of blame.match(/data\/[\w.]*\w/g) ?? []) {
    const spared = { spares: file.replace(/\d+/, '*'), sparesFromUs: tested.loss?.fromUs ?? 0 };
    controls.push([file, { ...shown, settings: { ...shown.settings, ...spared } }]);
  }
  if (blame.includes('a split read')) controls.push(['a split read', { ...plan, rarities: false }]);
  return controls;
}

async function check(bug, file) {
  const system = await use(bug);
  const recorded = await runPlan(JSON.parse(readFileSync(file, 'utf8')), { recording: true });
  const explanation = await explainChecked(system, recorded, runPlan);
  if (explanation === null) return { blamed: [], problems: ['the plan does not fail'] };
  if (values.texts) writeFileSync(join(values.texts, `${bug}.txt`), `${explanationLines(explanation).join('\n')}\n`);
  const { headline, steps, tested, brief } = explanation;
  const [finding] = recorded.result.findings;
  const fails = async (plan) =>
    (await runPlan(plan, { recording: false })).result.findings.some(({ site }) => site === finding.site);
  const problems = [];
  const firstUs = symptomUs(recorded.records, finding);
  if (brief === undefined) problems.push('it has no short form');
  for (const each of [steps, brief?.steps ?? steps]) {
    const firstFault = each.find(({ kind }) => kind === 'fault') ?? each[0];
    if (firstFault.atUs > firstUs) problems.push(`the steps or their faults begin after the symptom at ${firstUs} µs`);
  }
  const plan = { ...recorded.result.plan, faults: tested.faults };
  const controls = controlsOf(explanation, plan, recorded.result.plan);
  // The restart at the end of a run could stand in for a crash that is left out, so it comes only if the failed run had it.
  if (!recorded.records.some(({ event }) => event?.type === 'last-restart')) await use(bug, { finalRestart: false });
  if (controls.length > 0 && !(await fails(plan)))
    problems.push('it does not fail without the faults that are called needless');
  for (const [what, control] of controls) if (await fails(control)) problems.push(`it also fails without ${what}`);
  const blamed = controls.map(([what]) => what);
  if (headline.includes('at the end of the run')) {
    blamed.push('the last restart');
    await use(bug, { finalRestart: false });
    if (await fails(plan)) problems.push('it also fails without the last restart');
  }
  return { blamed, problems };
}

if (values.texts) mkdirSync(values.texts, { recursive: true });
let right = 0;
for (const file of positionals) {
  const bug = bugs.find((name) => basename(file).startsWith(name));
  if (bug === undefined) throw new Error(`the name of ${file} does not begin with a bug of BUGS.md`);
  const { blamed, problems } = await check(bug, file);
  if (problems.length === 0) right++;
  console.log(`${bug}: ${problems.join('; ') || 'right'}. The headline blames ${blamed.join(', ') || 'nothing'}.`);
}
console.log(
  `${right} of ${positionals.length} explanations are right. This took ${Math.round(cpuSeconds())} CPU seconds.`,
);
process.exit(right > 0 && right === positionals.length ? 0 : 1);
