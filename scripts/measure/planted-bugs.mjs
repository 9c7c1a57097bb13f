// Plants five bugs, each in a build of its own of examples/go-store, and measures retests and accepted failures on them.
//
//   node scripts/measure/planted-bugs.mjs FOLDER [--only seeds,bundles,edits,fixes,accepted] [--bugs A,B] [--firedrill CLONE] [--round NAME]
//
// FOLDER keeps the result of each step, so a second call goes on where the first has stopped. Another --round takes the
// same bundles, and repeats the steps from `corpus add` on. That compares two builds of firedrill.
// Take a new FOLDER when the example, a bug or an edit has changed.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { BUGS, EDITS } from './planted-bugs/changes.mjs';
import { Project, readJson } from './planted-bugs/project.mjs';

const SEEDS = { rare: ['1..40', '41..80'], frequent: ['1..10'] };
/** For each bug, the plan of a failure after 16 runs of shrinking. */
const PLANS = resolve(import.meta.dirname, 'planted-bugs/plans.jsonl');
const TRIES_MAX = 200;
const SECONDS_MAX = 120;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: 'seeds,bundles,edits,fixes,accepted' },
    bugs: { type: 'string', default: BUGS.map(({ name }) => name).join() },
    firedrill: { type: 'string', default: resolve(import.meta.dirname, '../..') },
    round: { type: 'string', default: 'first' },
  },
});
if (positionals.length !== 1) throw new Error('name one folder for the project and its results');
const project = new Project(resolve(positionals[0]), resolve(options.firedrill));
const { round } = options;

const shows = (symptom, { findings = [] }) =>
  findings.some(({ site, args }) => symptom?.test(`${site} ${args.function}`));

/** The rare bugs share a build here, which saves three quarters of the runs. A symptom of two bugs counts for both. */
function seedRunsOf({ isFrequent }) {
  const kind = isFrequent ? 'frequent' : 'rare';
  const planted = BUGS.filter((bug) => bug.isFrequent === isFrequent).flatMap(({ plant }) => plant);
  return SEEDS[kind].flatMap((seeds) => {
    const command = `run go-store-swarm --seeds ${seeds} --jobs 1`;
    return project.step(`seeds-${kind}-${seeds}`, planted, command).output.runs;
  });
}

/** With another compiler or folder a plan may be another run. Its faults then get the following seeds until the bug shows. */
function failureOf(bug) {
  const lines = readFileSync(PLANS, 'utf8').trim().split('\n');
  const stored = lines.map((line) => JSON.parse(line)).find((each) => each.bug === bug.name).plan;
  for (let seed = stored.seed; seed < stored.seed + TRIES_MAX; seed++) {
    const plan = { ...stored, seed };
    writeFileSync(project.path('plan.json'), JSON.stringify(plan));
    const command = 'run --plan plan.json --jobs 1 --bundle';
    const [run] = project.step(`plan-${bug.name}-${seed}`, bug.plant, command).output.runs;
    if (shows(bug.symptom, run)) return { ...run, plan };
  }
  throw new Error(`the plan of ${bug.name} does not show it in ${TRIES_MAX} runs: put another one into ${PLANS}`);
}

const bundleOf = (bug) => failureOf(bug).bundle;

/** Its corpus needs no measurement, because the plan itself fails. */
function writePolicy(bug) {
  const { findings, plan } = failureOf(bug);
  const [{ property, site }] = findings;
  const entry = { version: 1, expect: 'passes', note: bug.name, property, site, needs: [], plan };
  mkdirSync(project.path('gated'), { recursive: true });
  writeFileSync(project.path('gated/entry.json'), JSON.stringify(entry));
  writeFileSync(project.path('policy.yaml'), `version: 1\nname: ${bug.name}\ndrawn: {seeds: 1}\ncorpus: gated\n`);
}

const corpusOf = ({ name }) => `corpora/${round}/${name}`;

function add(bug) {
  const command = `corpus add ${bundleOf(bug)} --note ${bug.name} --corpus ${corpusOf(bug)} --jobs 1`;
  return project.step(`${round}-add-${bug.name}`, bug.plant, command);
}

function retest(bug, name, replacements) {
  add(bug);
  const command = `corpus run --corpus ${corpusOf(bug)} --jobs 1`;
  const { output, seconds } = project.step(`${round}-${name}-${bug.name}`, replacements, command);
  return { ...output.entries[0], seconds };
}

const hashOf = (bundle) => readJson(project.path(bundle)).expected.hash;

const PARTS = {
  seeds(bug) {
    const runs = seedRunsOf(bug);
    const failed = runs.filter((run) => shows(bug.symptom, run) || shows(bug.rarerSymptom, run)).length;
    const passed = runs.filter(({ verdict }) => verdict === 'passed').length;
    console.log(`  ${failed} of ${runs.length} seeds have its symptoms, and ${passed} pass`);
  },

  bundles(bug) {
    const { plan, bundle } = failureOf(bug);
    console.log(`  ${plan.faults.length} faults fail with the seed ${plan.seed}: ${bundle}`);
  },

  edits(bug) {
    const { output, seconds } = add(bug);
    console.log(`  corpus add, ${seconds} CPU s: ${output.measured.failed} of ${output.measured.runs} variations fail`);
    for (const [name, edit] of Object.entries(EDITS)) {
      const tested = retest(bug, name, [...bug.plant, ...edit]);
      const { answer, text } = tested.retest;
      // If the stored plan no longer fails, its run has changed anyway.
      if (answer === 'fails' && hashOf(tested.bundle) === hashOf(bundleOf(bug)))
        throw new Error(`${name} has not changed the run`);
      const outcome = answer === 'fails' && tested.seconds <= SECONDS_MAX ? 'found' : 'MISSED';
      console.log(`  ${name}, ${tested.seconds} CPU s, ${outcome}: ${text}`);
    }
  },

  fixes(bug) {
    const tested = retest(bug, 'fix', bug.fix ? [...bug.plant, ...bug.fix] : []);
    console.log(`  its fix, ${tested.seconds} CPU s, ${tested.retest.answer}: ${tested.retest.text}`);
  },

  /** A gate on the build of each bug, with its stored failure. */
  accepted(bug) {
    const file = project.path('firedrill.accepted.yaml');
    const command = `accept ${bundleOf(bug)} --reason ${bug.name}`;
    const { output } = project.step(`${round}-accept-${bug.name}`, bug.plant, command);
    rmSync(file, { force: true });
    for (const gated of BUGS) {
      writePolicy(gated);
      writeFileSync(file, JSON.stringify({ version: 1, waivers: [output.waiver] }));
      const gate = 'gate --policy policy.yaml --commit planted --jobs 1';
      const { reasons, waived } = project.step(`${round}-gate-${gated.name}-${bug.name}`, gated.plant, gate).output;
      rmSync(file);
      for (const { signature } of waived) console.log(`  gate of ${gated.name}, waived: ${signature}`);
      for (const { text } of reasons) console.log(`  gate of ${gated.name}, fails: ${text}`);
    }
  },
};

for (const part of options.only.split(',')) {
  for (const bug of BUGS.filter(({ name }) => options.bugs.split(',').includes(name))) {
    console.log(`${bug.name}:`);
    PARTS[part](bug);
  }
}
