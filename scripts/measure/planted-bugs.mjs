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
/** A corpus entry for each bug, with a plan that failed on a similar build and got 16 runs of shrinking. */
const ENTRIES = resolve(import.meta.dirname, 'planted-bugs/entries.jsonl');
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

const shows = ({ symptom }, { findings = [] }) =>
  findings.some(({ site, args }) => symptom.test(`${site} ${args.function}`));

/** The rare bugs share a build here, which saves three quarters of the runs. A symptom of two bugs counts for both. */
function seedRunsOf({ isFrequent }) {
  const kind = isFrequent ? 'frequent' : 'rare';
  const planted = BUGS.filter((bug) => bug.isFrequent === isFrequent).flatMap(({ plant }) => plant);
  return SEEDS[kind].flatMap((seeds) => {
    const command = `run go-store-swarm --seeds ${seeds} --jobs 1`;
    return project.step(`seeds-${kind}-${seeds}`, planted, command).output.runs;
  });
}

function entryOf({ name }) {
  const lines = readFileSync(ENTRIES, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line)).find(({ note }) => note === name);
}

function writeUnmeasured(entry) {
  mkdirSync(project.path('unmeasured'), { recursive: true });
  writeFileSync(project.path('unmeasured/entry.json'), JSON.stringify(entry));
}

/** On this build the entry's plan may be another run, so a retest finds the failure again. */
function failureOf(bug) {
  writeUnmeasured(entryOf(bug));
  const command = 'corpus run --corpus unmeasured --runs 100 --for 1h --jobs 1';
  const [found] = project.step(`find-${bug.name}`, bug.plant, command).output.entries;
  if (found.retest.answer !== 'fails') throw new Error(`${bug.name} needs another plan: ${found.retest.text}`);
  return found;
}

const bundleOf = (bug) => failureOf(bug).bundle;

/** Its corpus needs no measurement, because the plan itself fails. */
function writePolicy(bug) {
  const { plan } = readJson(project.path(bundleOf(bug)));
  writeUnmeasured({ ...entryOf(bug), plan });
  writeFileSync(project.path('policy.yaml'), `version: 1\nname: ${bug.name}\nrandom: {seeds: 1}\ncorpus: unmeasured\n`);
}

const corpusOf = ({ name }) => `corpora/${round}/${name}`;

function add(bug) {
  const command = `corpus add ${bundleOf(bug)} --note ${bug.name} --corpus ${corpusOf(bug)} --for 1h --jobs 1`;
  return project.step(`${round}-add-${bug.name}`, bug.plant, command);
}

function retest(bug, name, replacements) {
  add(bug);
  const command = `corpus run --corpus ${corpusOf(bug)} --for 1h --jobs 1`;
  const { output, seconds } = project.step(`${round}-${name}-${bug.name}`, replacements, command);
  return { ...output.entries[0], seconds };
}

const hashOf = (bundle) => readJson(project.path(bundle)).expected.hash;

const PARTS = {
  seeds(bug) {
    const runs = seedRunsOf(bug);
    const failed = runs.filter((run) => shows(bug, run)).length;
    const passed = runs.filter(({ verdict }) => verdict === 'passed').length;
    console.log(`  ${failed} of ${runs.length} seeds have its symptoms, and ${passed} pass`);
  },

  bundles(bug) {
    console.log(`  its entry: ${failureOf(bug).retest.text}`);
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
    const command = `accept ${bundleOf(bug)} --reason ${bug.name} --force`;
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
