// Runs the controls of the shipped literal variants, and keeps their classes and standings in scenarios/<system>/controls.json.
//
//   node scripts/generate/controls.mjs [--jobs 2] [scenario ...]           runs those that are missing or whose scenario has changed
//   node scripts/generate/controls.mjs --fresh [--jobs 2] [scenario ...]   runs them all again, for example after a change of a model
//   node scripts/generate/controls.mjs --check [--jobs 2] [scenario ...]   runs them all, writes nothing, and exits 1 at a difference
//
// The file is written after each scenario, so an interrupted run goes on where it was. Build first.
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

const built = new URL('../../dist/', import.meta.url);
const { Pool, workerEntry } = await import(`${built}campaign/workers/pool.js`);
const { ownScenarios } = await import(`${built}scenarios/selection/own-scenarios.js`);
const { controlsPath, digestOf, groundsDigest, readControls, storedClasses } = await import(
  `${built}scenarios/selection/stored-controls.js`
);
const { failsAsDeclared } = await import(`${built}plan/expected.js`);
const { classText } = await import(`${built}report/class-words.js`);
const { classify } = await import(`${built}scenarios/controls/classify.js`);
const { judge } = await import(`${built}scenarios/controls/standing.js`);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    jobs: { type: 'string', default: String(availableParallelism()) },
    fresh: { type: 'boolean', default: false },
    check: { type: 'boolean', default: false },
  },
});

const source = ownScenarios();
const entries = source.list().filter(({ variants, file }) => variants.includes('literal') && file === undefined);
const stored = storedClasses();
const pool = new Pool({ jobs: Number(values.jobs), worker: workerEntry(), watchdogMs: 600_000, onRun: () => {} });
const runPlans = async (plans) => (await pool.run(plans)).map(({ result }) => result);

/** What must not change unnoticed. Which other properties fail in a control moves with the model, and decides no class. */
const essence = (found) =>
  JSON.stringify([found?.standing, found?.class, found?.property, found?.steps, found?.faults, found?.guards]);

/** One line for each scenario keeps the differences of a commit readable. Scenarios that are gone are dropped. */
function write(system, changes) {
  const all = { ...readControls(system), ...changes };
  const rows = entries.filter((entry) => entry.system === system && all[entry.id] !== undefined);
  const lines = rows.map(({ id }) => `${JSON.stringify(id)}: ${JSON.stringify(all[id])}`);
  writeFileSync(controlsPath(system), `{\n${lines.join(',\n')}\n}\n`);
}

let [ran, wrong] = [0, 0];
for (const { id, system, variants, literal } of entries.filter(
  ({ id }) => positionals.length === 0 || positionals.includes(id),
)) {
  const planOf = (seed) => source.plan(id, 'literal', seed);
  const known = stored(planOf, literal.grounds);
  const isKept = known !== undefined && !values.fresh && !values.check;
  if (isKept && known.standing !== undefined) continue;
  const { seeds, pinned } = planOf(1).expectedFailure;
  const plan = planOf(seeds === 'some' ? pinned : 1);
  const [result] = await runPlans([plan]);
  const safe = variants.includes('safe') ? source.plan(id, 'safe', plan.seed) : undefined;
  let found;
  if (failsAsDeclared(result)) found = isKept ? known : await classify(result, runPlans, safe);
  const judged = found && judge(literal.grounds, result, found);
  const words = found
    ? [`${judged.standing}, ${found.class}.`, classText(found), ...judged.reasons].join(' ')
    : 'it does not fail as expected';
  const isWrong =
    found === undefined ||
    found.class === 'unclassified' ||
    (values.check && essence({ ...found, ...judged }) !== essence(known));
  ran++;
  if (isWrong) wrong++;
  if (isWrong || !values.check) console.log(`${id}: ${words}${isWrong ? ` Stored: ${essence(known)}` : ''}`);
  if (isWrong || values.check) continue;
  write(system, {
    [id]: { digest: digestOf(plan), ...found, judged: { digest: groundsDigest(literal.grounds), ...judged } },
  });
}
pool.close();
if (!values.check) for (const system of new Set(entries.map((entry) => entry.system))) write(system, {});
console.log(
  `The controls of ${ran} literal variants ran; ${wrong} have no class, or another class or standing than is stored.`,
);
if (wrong > 0 && values.check)
  console.log('If a new class is right, store it: node scripts/generate/controls.mjs --fresh ID');
process.exitCode = wrong > 0 ? 1 : 0;
