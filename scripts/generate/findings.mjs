// Writes docs/findings/findings.md from the stored controls, and with --drill also docs/findings/drill-findings.md.
//
//   node scripts/generate/findings.mjs
//   node scripts/generate/findings.mjs --drill [--work 1800000] [--system NAME] [--jobs 2] [--store FILE] [--fresh] [scenario ...]
//
// --drill drills every shipped procedure on seed 1. Its budget is --work simulated events for each procedure, where a run
// costs RUN_EVENTS beside its own, so the result does not depend on the speed of the machine. Each drill is appended to the
// store, and an interrupted command goes on where it was. Named scenarios are drilled again. Build first.
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';

const built = new URL('../../dist/', import.meta.url);
const { Pool, workerEntry } = await import(`${built}campaign/pool.js`);
const { ownScenarios } = await import(`${built}scenarios/selection/own-scenarios.js`);
const { storedClasses } = await import(`${built}scenarios/selection/stored-controls.js`);
const { CLASSES } = await import(`${built}plan/classified.js`);
const { classText } = await import(`${built}report/class-words.js`);
const { propertyMeaning } = await import(`${built}report/findings.js`);
const { incidentSteps } = await import(`${built}scenarios/controls/edits.js`);
const { drillProcedure } = await import(`${built}scenarios/drill/drill.js`);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    drill: { type: 'boolean', default: false },
    system: { type: 'string' },
    work: { type: 'string', default: '1800000' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    store: { type: 'string', default: 'reports/drill-findings.jsonl' },
    fresh: { type: 'boolean', default: false },
  },
});

/** Building a system and its shells costs about as much as this many events. */
const RUN_EVENTS = 30_000;

const source = ownScenarios();
const entries = source.list().filter(({ file, variants }) => file === undefined && !variants.includes('swarm'));
const systems = [...new Set(entries.map(({ system }) => system))].sort();
const cell = (text) => String(text).replaceAll('|', '\\|').replaceAll(/\s+/g, ' ');
const line = (cells) => `| ${cells.map(cell).join(' | ')} |`;
const table = (head, rows) => [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
const withSums = (rows) => [
  ...rows,
  ['all', ...rows[0].slice(1).map((_, at) => rows.reduce((sum, row) => sum + row[at + 1], 0))],
];

function procedureRows() {
  return systems.map((system) => {
    const own = entries.filter((entry) => entry.system === system && entry.procedure).map(({ procedure }) => procedure);
    const count = (key, value) => own.filter((each) => each[key] === value).length;
    return [system, own.length, count('follows', 'text'), count('follows', 'correction'), count('repair', 'mend')];
  });
}

function findingsPage() {
  const stored = storedClasses();
  const variants = entries
    .filter(({ literal }) => literal !== undefined)
    .map(({ id, system, literal }) => ({
      id,
      system,
      ...literal,
      found: stored((seed) => source.plan(id, 'literal', seed)),
    }));
  const missing = variants.find(({ found }) => found === undefined);
  if (missing !== undefined)
    throw new Error(`${missing.id} has no stored controls: run scripts/generate/controls.mjs first`);
  variants.sort((one, other) => CLASSES.indexOf(one.found.class) - CLASSES.indexOf(other.found.class));
  const instructionsOf = (system) => [
    ...Map.groupBy(
      variants.filter((each) => each.system === system),
      (each) => each.instruction,
    ).values(),
  ];
  const counts = systems.map((system) => {
    const own = instructionsOf(system);
    return [
      system,
      own.flat().length,
      own.length,
      ...CLASSES.map((name) => own.filter(([worst]) => worst.found.class === name).length),
    ];
  });
  const rowOf = ({ id, instruction, title, found }) => [
    instruction,
    `\`${id}\`: ${title}`,
    found.class,
    classText(found),
  ];
  const sections = systems.map((system) => {
    return `## ${system}\n\n${table(['instruction', 'variant', 'class', 'what the controls showed'], instructionsOf(system).flat().map(rowOf))}`;
  });
  return `# Findings about the shipped runbooks

This page lists the instructions that fail when they are followed as written, on firedrill's models of the four systems.
The models are not the shipped software. [verdicts.md](../guides/verdicts.md) explains the classes, and \`npx firedrill explain ID\`
prints a variant's steps and control runs. \`node scripts/generate/findings.mjs\` writes this page from the stored controls.

Each variant fails under faults that were chosen to show the failure. A row does not say how likely that situation is.
A language model compared each variant with its source text, and assigned its instruction.

An instruction counts once, under the most serious class of its variants:

${table(['system', 'literal variants', 'instructions', ...CLASSES], withSums(counts))}

The procedures that pass:

${table(['system', 'safe variants', "follow the document's text", 'are corrected', 'use mend'], withSums(procedureRows()))}

${sections.join('\n\n')}
`;
}

async function drillAll() {
  if (values.fresh) rmSync(values.store, { force: true });
  mkdirSync(dirname(values.store), { recursive: true });
  const lines = existsSync(values.store) ? readFileSync(values.store, 'utf8').split('\n') : [];
  const known = new Map(
    lines.filter((each) => each.endsWith('}')).map((each) => [JSON.parse(each).scenario, JSON.parse(each)]),
  );
  const wanted = entries.filter(
    ({ id, procedure }) => procedure && incidentSteps(source.plan(id, 'safe', 1)).length > 0,
  );
  const isDue = ({ id, system }) =>
    positionals.length > 0 ? positionals.includes(id) : !known.has(id) && system === (values.system ?? system);
  const jobs = Number(values.jobs);
  const pool = new Pool({ jobs, worker: workerEntry(), watchdogMs: 600_000, onRun: () => {} });
  for (const { id, title } of systems
    .flatMap((system) => wanted.filter((entry) => entry.system === system))
    .filter(isDue)) {
    let work = 0;
    const runPlans = async (plans) => {
      const results = (await pool.run(plans)).map(({ result }) => result);
      work += results.reduce((sum, { events }) => sum + events + RUN_EVENTS, 0);
      return results;
    };
    const limits = { runsMax: Number.POSITIVE_INFINITY, timeUsed: () => work / Number(values.work), batch: jobs };
    const planOf = (seed) => source.plan(id, 'safe', seed);
    const { drill } = await drillProcedure({
      ...limits,
      title,
      seeds: { from: 1, to: 1 },
      planOf,
      runPlans,
      keep: () => null,
    });
    known.set(id, { ...drill, work: Number(values.work) });
    appendFileSync(values.store, `${JSON.stringify(known.get(id))}\n`);
    console.error(
      `${id}: ${drill.runs} runs ${drill.problem}${drill.lost.map((text) => `\n  lost: ${text}`).join('')}`,
    );
  }
  pool.close();
  return wanted.flatMap(({ id }) => known.get(id) ?? []);
}

function dangerSection(system, distinct) {
  const groups = distinct.toSorted(
    ([one, [first]], [other, [second]]) => second.harm - first.harm || (one < other ? -1 : 1),
  );
  const rows = groups.map(([, group]) => {
    const [{ mistake, property, harm, scenario, step, how }] = group;
    const effect = harm
      ? `${property}: ${propertyMeaning(property, system)}`
      : `${property} fails, as without any repair`;
    return [
      mistake,
      effect,
      `\`${scenario}\`, step \`${step}\`${mistake === 'skipped' ? '' : `: \`${how}\``}`,
      group.length,
    ];
  });
  return `## ${system}\n\n${table(['dangerous when', 'effect', 'example', 'steps'], rows)}`;
}

/** Dangers with the same mistake and property are one finding of their system. A failure to recover after a swap is no news. */
function drillPage(drills) {
  const dangers = drills.flatMap(({ system, scenario, steps }) =>
    steps.flatMap(({ id, dangers: own }) => own.map((danger) => ({ system, scenario, step: id, ...danger }))),
  );
  const listed = dangers.filter(({ harm, mistake }) => harm || mistake !== 'reordered');
  const distinct = (system) => [
    ...Map.groupBy(
      listed.filter((each) => each.system === system),
      (each) => `${each.property} ${each.mistake}`,
    ),
  ];
  const sizes = systems.map((system) => {
    const own = drills.filter((drill) => drill.system === system);
    const steps = own.flatMap((drill) => drill.steps);
    const roles = ['necessary', 'protective', 'no effect seen', 'not tried'].map(
      (role) => steps.filter((step) => step.role === role).length,
    );
    const runs = own.reduce((sum, drill) => sum + drill.runs, 0);
    return [
      system,
      own.length,
      own.filter((drill) => drill.isComplete).length,
      runs,
      ...roles,
      distinct(system).length,
    ];
  });
  const lost = drills.flatMap((drill) => drill.lost).length;
  const workOf = (system) => [...new Set(drills.flatMap((drill) => (drill.system === system ? [drill.work] : [])))];
  const budgets = systems.map((system) => `${system} ${workOf(system).join(' or ')}`);
  const sections = systems.map((system) => dangerSection(system, distinct(system)));
  return `# Dangerous mistakes in the shipped procedures

This page lists what one [drill](../guides/drill.md) of every shipped procedure found, on firedrill's models of the four systems.
A row stands for all steps in which the same mistake breaks the same property. \`npx firedrill drill ID --seed 1\` shows the
example with its counterexample. \`node scripts/generate/findings.mjs --drill\` writes this page.

The drill ran on seed 1 only, with a small budget for each procedure (\`--work\`: ${budgets.join('; ')}).
It skips each step first and then tries the other mistakes. Where it was
not complete, a longer drill can find more. The middle columns count steps. Runs in which firedrill itself failed: ${lost}.

${table(['system', 'procedures', 'complete drills', 'runs', 'necessary', 'protective', 'no effect seen', 'not tried', 'distinct dangers'], withSums(sizes))}

${sections.join('\n\n')}
`;
}

writeFileSync('docs/findings/findings.md', findingsPage());
if (values.drill) writeFileSync('docs/findings/drill-findings.md', drillPage(await drillAll()));
