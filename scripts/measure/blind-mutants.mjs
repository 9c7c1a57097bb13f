// The blind measure of the search: mutates the sources of a protocol mechanically, and lets the default
// campaign hunt a sample of the mutants. Needs Node 26: it runs src/ as it stands, and changes no file there.
//
//   node scripts/measure/blind-mutants.mjs --system raftkv|kimberlite --state FILE [options]
//
//   --state FILE     keeps the results; the same command goes on from it after an interruption, or with more --plans
//   --sample N       the seed that chooses the mutants and the plans (1)
//   --count N        mutants (60)
//   --plans N        plans that a mutant must survive (1000)
//   --pool N         mutants that share a run (4); 1 is exact and slow
//   --without FILE   leaves out the mutants of another state, such as the sample that was tuned on
//   --fresh          leaves out the mutants that the search and the checks were tuned on (blind-mutants/used.txt)
//   --same-as FILE   takes the mutants of another state, to measure them on another checkout
//   --root DIR       the checkout to measure (this one)
//   --shared DIR     samples only mutants that this other checkout has too, so that the two can be compared
//   --strategy NAME  one generator in the place of the default
//   --skip-harmless  spends no more plans on the mutants that blind-mutants/harmless.json lists
//   --only TEXT      only the mutants of the sample whose description has this text; may be repeated
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { FatalRuns } from './blind-mutants/fatal-runs.mjs';
import { campaignOf, Hunt } from './blind-mutants/hunt.mjs';
import { mutationsOf, Switches, withEdits } from './blind-mutants/mutations.mjs';

const FOLDERS = { raftkv: 'raft', kimberlite: 'vsr' };
/** These files hold settings, formats, views for the checkers, and the decisions that the known mutants change. */
const NO_PROTOCOL = /^(config|messages?|observe|ports|rules)\.ts$/;

/** A checkout that fails so often without any mutant cannot be measured. */
const ALARMS_MAX = 50;

function refuse(problem) {
  console.error(`${problem}; the head of scripts/measure/blind-mutants.mjs lists the options`);
  process.exit(64);
}

function readOptions() {
  const text = (byDefault) => ({ type: 'string', ...(byDefault && { default: byDefault }) });
  const numbers = { sample: text('1'), count: text('60'), plans: text('1000'), pool: text('4') };
  const files = {
    state: text(),
    without: text(),
    'same-as': text(),
    root: text(`${import.meta.dirname}/../..`),
    shared: text(),
  };
  const others = {
    system: text(),
    strategy: text('portfolio'),
    only: { type: 'string', multiple: true },
    fresh: { type: 'boolean' },
    'skip-harmless': { type: 'boolean' },
  };
  let values;
  try {
    ({ values } = parseArgs({ options: { ...numbers, ...files, ...others } }));
  } catch (error) {
    refuse(error.message);
  }
  if (!Object.hasOwn(FOLDERS, values.system ?? '')) refuse(`give --system ${Object.keys(FOLDERS).join(' or ')}`);
  if (values.state === undefined) refuse('give --state FILE');
  for (const name of Object.keys(numbers)) {
    if (!/^[1-9]\d{0,5}$/.test(values[name])) refuse(`--${name} ${values[name]} is no number from 1 to 999999`);
    values[name] = Number(values[name]);
  }
  for (const name of ['without', 'same-as', 'root', 'shared']) {
    if (values[name] !== undefined && !existsSync(values[name])) refuse(`--${name} ${values[name]} does not exist`);
  }
  return { ...values, root: realpathSync(values.root) };
}

const options = readOptions();
const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const harmless = readJson(`${import.meta.dirname}/blind-mutants/harmless.json`);
const folderIn = (root) => `${root}/src/cluster/${FOLDERS[options.system]}`;
const filesIn = (root) => readdirSync(folderIn(root)).filter((name) => name.endsWith('.ts') && !NO_PROTOCOL.test(name));
const sourceOf = (root, file) => readFileSync(`${folderIn(root)}/${file}`, 'utf8');
const mutationsIn = (root) => filesIn(root).flatMap((file) => mutationsOf(file, sourceOf(root, file)));

function sampleOf(file) {
  const known = new Map(mutationsIn(options.root).map((each) => [each.id, each]));
  return readJson(file).rows.map(({ id }) => known.get(id) ?? refuse(`${options.root} has no mutation ${id}`));
}

function drawSample() {
  const { root, shared, without, fresh, sample, count } = options;
  const tuned = new Set(
    fresh ? readFileSync(`${import.meta.dirname}/blind-mutants/used.txt`, 'utf8').split(/\s+/) : [],
  );
  const isFresh = (id) => !tuned.has(createHash('sha256').update(id).digest('hex').slice(0, 6));
  const elsewhere = shared === undefined ? null : new Set(mutationsIn(shared).map(({ id }) => id));
  const used = new Set(without === undefined ? [] : readJson(without).rows.map(({ id }) => id));
  const all = mutationsIn(root).filter(({ id }) => !used.has(id) && isFresh(id) && (elsewhere?.has(id) ?? true));
  const lots = all.map((each) => ({ ...each, lot: createHash('sha256').update(`${sample} ${each.id}`).digest('hex') }));
  console.log(`${options.system}: sample ${sample}, ${Math.min(count, all.length)} of ${all.length} mutations`);
  return lots.sort((one, other) => (one.lot < other.lot ? -1 : 1)).slice(0, count);
}

function buildIn(mutants) {
  const { root } = options;
  const sources = new Map();
  for (const file of filesIn(root)) {
    const edits = mutants.flatMap((mutant, n) => (mutant.file === file ? mutant.edits(n) : []));
    sources.set(pathToFileURL(`${folderIn(root)}/${file}`).href, withEdits(file, sourceOf(root, file), edits));
  }
  registerHooks({
    load: (url, context, next) =>
      sources.has(url)
        ? { format: 'module-typescript', source: sources.get(url), shortCircuit: true }
        : next(url, context),
  });
  globalThis.MUTANTS = new Switches(mutants.length);
  return globalThis.MUTANTS;
}

function openState(mutants) {
  const { state: file, system, sample, pool, strategy, root } = options;
  const asked = JSON.stringify({ system, sample, pool, strategy, root, ids: mutants.map(({ id }) => id) });
  const key = createHash('sha256').update(asked).digest('hex');
  const rows = mutants.map(({ id, line }) => ({ id, line, plans: 0, differed: 0, inconclusive: 0, killedBy: '' }));
  const state = existsSync(file) ? readJson(file) : { key, rows, lessons: [], alarms: [], cpuSeconds: 0 };
  if (state.key !== key) refuse(`${file} belongs to other options or other sources: name another --state`);
  return state;
}

async function huntAll(hunt, state) {
  const { rows, lessons, alarms } = state;
  const spentBefore = state.cpuSeconds;
  const isOpen = ({ id, killedBy }) => killedBy === '' && !(options['skip-harmless'] && id in harmless);
  const isOver = () => lessons.length >= options.plans || alarms.length > ALARMS_MAX;
  while (!isOver()) {
    await hunt.next([...rows.keys()].filter((n) => isOpen(rows[n])));
    const { user, system } = process.cpuUsage();
    state.cpuSeconds = spentBefore + Math.round((user + system) / 1e6);
    writeFileSync(`${options.state}.new`, JSON.stringify(state));
    renameSync(`${options.state}.new`, options.state);
  }
}

function report({ rows, alarms, lessons, cpuSeconds }) {
  const classOf = ({ id, killedBy, differed }) => {
    if (killedBy !== '') return 'killed';
    if (id in harmless) return 'equivalent or harmless';
    return differed > 0 ? 'reached but unchecked' : 'never reached';
  };
  for (const name of ['killed', 'reached but unchecked', 'never reached', 'equivalent or harmless']) {
    const those = rows.filter((row) => classOf(row) === name);
    console.log(`\n${name}: ${those.length}`);
    for (const { id, line, plans, differed, killedBy, origin } of those) {
      const how =
        killedBy === '' ? `differed in ${differed} of ${plans} plans` : `plan ${plans} (${origin}): ${killedBy}`;
      console.log(`  ${id}, line ${line}: ${how}${id in harmless ? `. Labelled harmless: ${harmless[id]}` : ''}`);
    }
  }
  for (const { failure, plan } of alarms) console.log(`\nseed ${plan.seed} fails without a mutant: ${failure}`);
  const campaignSeconds = Math.round(lessons.reduce((sum, { cpuUs }) => sum + cpuUs, 0) / 1e6);
  console.log(
    `\n${cpuSeconds} s of CPU, of which the ${lessons.length} plans without a mutant took ${campaignSeconds} s`,
  );
  if (alarms.length > 0) process.exitCode = 1;
}

const fatalRuns = new FatalRuns(`${options.state}.runs`);
fatalRuns.supervise();
const sampled = options['same-as'] === undefined ? drawSample() : sampleOf(options['same-as']);
const mutants = sampled.filter(({ id }) => options.only?.some((text) => id.includes(text)) ?? true);
const switches = buildIn(mutants);
const state = openState(mutants);
const hunt = new Hunt(await campaignOf(options.root, options.system), switches, state, {
  strategy: options.strategy,
  seedFrom: 1 + ((options.sample * 1_000_003) % 2_000_000_000),
  pool: options.pool,
  fatalRuns,
});
await huntAll(hunt, state);
report(state);
