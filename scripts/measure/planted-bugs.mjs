// Plants five bugs in a copy of examples/go-store, and measures retests and accepted failures on them.
//
//   node scripts/measure/planted-bugs.mjs FOLDER [--only seeds,bundles,edits,fixes,accepted] [--bugs A,B] [--firedrill CLONE] [--round NAME]
//
// FOLDER keeps the result of each step, so a second call goes on where the first has stopped. Another --round takes the
// same bundles, and repeats the steps from `corpus add` on. That compares two builds of firedrill.
// Take a new FOLDER when the example, a bug or an edit has changed.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { BUGS, EDITS } from './planted-bugs/changes.mjs';
import { Project, readJson } from './planted-bugs/project.mjs';

const SEEDS = { shared: ['1..40', '41..80'], unsynced: ['1..10'] };
const SHRINK_RUNS = 16;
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

const bugsOf = (store) => BUGS.filter((bug) => bug.store === store);
const planted = (store) => bugsOf(store).flatMap(({ plant }) => plant);
const shows = ({ symptom }, findings = []) =>
  findings.some(({ site, args }) => symptom.test(`${site} ${args.function}`));

/** The other bugs of its store stay in. */
function fixed(bug) {
  if (bug.fix) return [...planted(bug.store), ...bug.fix];
  return bugsOf(bug.store).flatMap((each) => (each === bug ? [] : each.plant));
}

function runsOf(store) {
  return SEEDS[store].flatMap((seeds) => {
    const command = `run go-store-swarm --seeds ${seeds} --jobs 1 --bundle`;
    return project.step(`seeds-${store}-${seeds}`, planted(store), command).output.runs;
  });
}

/** Shrinks the bundle in `found`, or else that of the bug's first seed. */
function shrink(bug) {
  const given = `found/${bug.name}.json`;
  const found = existsSync(project.path(given))
    ? given
    : runsOf(bug.store).find(({ findings }) => shows(bug, findings))?.bundle;
  if (found === undefined) {
    project.build(planted(bug.store));
    throw new Error(
      `no seed shows ${bug.name}: run explore --all in ${project.folder}, and copy its bundle to ${given}`,
    );
  }
  const command = `shrink ${found} --runs ${SHRINK_RUNS} --for 1h --out bundles/${bug.name}.json`;
  return project.step(`shrink-${bug.name}`, planted(bug.store), command).output;
}

const bundleOf = (bug) => shrink(bug).shrunk.bundle;

/** These entries need no measurement, because their own plans fail. */
function writeCorpus(store) {
  mkdirSync(project.path(store), { recursive: true });
  for (const bug of bugsOf(store)) {
    const { failure, plan } = shrink(bug);
    const { property, site } = failure;
    const entry = { version: 1, expect: 'passes', note: bug.name, property, site, needs: [], plan };
    writeFileSync(project.path(`${store}/${bug.name}.json`), JSON.stringify(entry));
  }
}

const corpusOf = ({ name }) => `corpora/${round}/${name}`;

function add(bug) {
  const command = `corpus add ${bundleOf(bug)} --note ${bug.name} --corpus ${corpusOf(bug)} --jobs 1`;
  return project.step(`${round}-add-${bug.name}`, planted(bug.store), command);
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
    const runs = runsOf(bug.store);
    const failed = runs.filter(({ findings }) => shows(bug, findings)).length;
    const passed = runs.filter(({ verdict }) => verdict === 'passed').length;
    console.log(`  ${failed} of ${runs.length} seeds have it, and ${passed} pass`);
  },

  bundles(bug) {
    console.log(`  ${readJson(project.path(bundleOf(bug))).plan.faults.length} faults are left after shrinking`);
  },

  edits(bug) {
    const { output, seconds } = add(bug);
    console.log(`  corpus add, ${seconds} CPU s: ${output.measured.failed} of ${output.measured.runs} variations fail`);
    for (const [name, edit] of Object.entries(EDITS)) {
      const tested = retest(bug, name, [...planted(bug.store), ...edit]);
      const { answer, text } = tested.retest;
      // If the stored plan no longer fails, its run has changed anyway.
      if (answer === 'fails' && hashOf(tested.bundle) === hashOf(bundleOf(bug)))
        throw new Error(`${name} has not changed the run`);
      const outcome = answer === 'fails' && tested.seconds <= SECONDS_MAX ? 'found' : 'MISSED';
      console.log(`  ${name}, ${tested.seconds} CPU s, ${outcome}: ${text}`);
    }
  },

  fixes(bug) {
    const tested = retest(bug, 'fix', fixed(bug));
    console.log(`  its fix, ${tested.seconds} CPU s, ${tested.retest.answer}: ${tested.retest.text}`);
  },

  /** A gate on each store, with the stored failures of all its bugs. */
  accepted(bug) {
    const file = project.path('firedrill.accepted.yaml');
    const command = `accept ${bundleOf(bug)} --reason ${bug.name}`;
    const { output } = project.step(`${round}-accept-${bug.name}`, planted(bug.store), command);
    rmSync(file, { force: true });
    for (const store of Object.keys(SEEDS)) {
      writeCorpus(store);
      writeFileSync(project.path('policy.yaml'), `version: 1\nname: ${store}\ndrawn: {seeds: 1}\ncorpus: ${store}\n`);
      writeFileSync(file, JSON.stringify({ version: 1, waivers: [output.waiver] }));
      const gate = 'gate --policy policy.yaml --commit planted --jobs 1';
      const { reasons, waived } = project.step(`${round}-gate-${store}-${bug.name}`, planted(store), gate).output;
      rmSync(file);
      for (const { signature } of waived) console.log(`  gate of ${store}, waived: ${signature}`);
      for (const { text } of reasons) console.log(`  gate of ${store}, fails: ${text}`);
    }
  },
};

for (const part of options.only.split(',')) {
  for (const bug of BUGS.filter(({ name }) => options.bugs.split(',').includes(name))) {
    console.log(`${bug.name}:`);
    PARTS[part](bug);
  }
}
