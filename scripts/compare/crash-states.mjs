// Compares the states that the simulated disk leaves after a power loss with those of the real ext4 and XFS, on generated
// sequences of file calls. It needs root, a loop device, cc, mkfs.ext4 and mkfs.xfs, but no build. It exits with 1 if
// the simulated disk misses a real state. It also lists the simulated states for which it finds no reason, to be read by a person.
//   node scripts/compare/crash-states.mjs [--first 2001] [--count 300] [--only ext4|xfs] [--record FILE] [--recorded FILE]
// --record writes the real states. --recorded reads them instead, and needs no root.
// --schedules only checks that the schedules of test/programs/kernel/real-crashes/rare-states.ts leave their states for real.
import { spawnSync } from 'node:child_process';
import { appendFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { stream } from '../../src/sim/random.ts';
import { textOf } from '../../test/programs/kernel/real-crashes/calls.ts';
import { Comparison, readRecordings } from '../../test/programs/kernel/real-crashes/compare.ts';
import { FURTHER_CALLS_FROM, generateSequence } from '../../test/programs/kernel/real-crashes/generate.ts';
import { RARE_STATES } from '../../test/programs/kernel/real-crashes/rare-states.ts';
import { Image } from './crash-states/image.mjs';

/** The copies of a sequence in each round. Another round follows as long as a simulated state has no reason. */
const COPIES = [12, 24, 48, 96, 192];
/** Some schedules work only if their calls fall into one tick of the kernel. */
const SCHEDULE_TRIES = 40;
const FILE_SYSTEMS = ['ext4', 'xfs'];

const text = { type: 'string' };
const { values } = parseArgs({
  options: { first: text, count: text, only: text, record: text, recorded: text, schedules: { type: 'boolean' } },
});
const first = Number(values.first ?? FURTHER_CALLS_FROM);
const count = Number(values.count ?? 300);
const fileSystems = FILE_SYSTEMS.filter((name) => name === (values.only ?? name));

/** @type {(problem: string) => never} */
function reject(problem) {
  console.error(`crash-states: ${problem}`);
  process.exit(64);
}

/** Starts the script again in a private mount namespace, so that no other process sees its mounts. */
function ensurePrivateMounts() {
  const namespace = readlinkSync('/proc/self/ns/mnt');
  if ((process.env.FIREDRILL_OUTER_MOUNTS ?? namespace) !== namespace) return;
  if (process.getuid() !== 0) reject('mounting an image needs root. Run it as root, or give --recorded FILE.');
  const env = { ...process.env, FIREDRILL_OUTER_MOUNTS: namespace };
  const words = ['--mount', '--propagation', 'private', ...process.argv];
  process.exit(spawnSync('unshare', words, { env, stdio: 'inherit' }).status ?? 70);
}

/** @type {(image: Image, seed: number) => Comparison} */
function compareWithImage(image, seed) {
  const sequence = generateSequence(seed);
  const draw = stream(seed, 'write-backs');
  const comparison = new Comparison({ fileSystem: image.type, seed, sequence: textOf(sequence), states: [] });
  for (const [round, copies] of COPIES.entries()) {
    comparison.addReal(image.statesOf(sequence, copies, round > 0, draw));
    if (comparison.unexplained.length === 0) break;
  }
  if (values.record !== undefined) appendFileSync(values.record, `${JSON.stringify(comparison.recording)}\n`);
  return comparison;
}

/** @type {(fileSystem: string) => Generator<Comparison>} */
function* comparisonsOf(fileSystem) {
  if (values.recorded === undefined) {
    const image = new Image(fileSystem);
    for (let seed = first; seed < first + count; seed++) yield compareWithImage(image, seed);
    return;
  }
  for (const recording of readRecordings(values.recorded))
    if (recording.fileSystem === fileSystem) yield new Comparison(recording);
}

/** @type {(image: Image) => void} */
function checkSchedules(image) {
  for (const { seed, states, reason } of RARE_STATES.filter((each) => each.fileSystems.includes(image.type))) {
    console.log(`${image.type}, sequence ${seed}: ${reason}`);
    for (const [state, schedule] of Object.entries(states)) {
      if (schedule === null) continue;
      let left;
      for (let tries = 0; tries < SCHEDULE_TRIES && left !== state; tries++)
        left = image.stateWith(generateSequence(seed), schedule);
      console.log(left === state ? `  shown: ${state}` : `  not shown: ${state}. The last run left ${left}`);
      if (left !== state) process.exitCode = 1;
    }
  }
}

if (!Number.isInteger(first) || !Number.isInteger(count) || count < 1)
  reject('--first and --count take whole numbers.');
if (fileSystems.length === 0) reject('--only takes ext4 or xfs.');
if (values.schedules && values.recorded !== undefined) reject('--schedules makes real runs. Leave --recorded out.');
if (values.recorded === undefined) ensurePrivateMounts();
if (values.schedules) {
  for (const fileSystem of fileSystems) checkSchedules(new Image(fileSystem));
  process.exit();
}
if (values.recorded === undefined && values.record !== undefined) writeFileSync(values.record, '');
for (const fileSystem of fileSystems) {
  const sums = { sequences: 0, 'real states': 0, missing: 0, unexplained: 0 };
  for (const { recording, real, missing, unexplained, onlySimulated } of comparisonsOf(fileSystem)) {
    sums.sequences++;
    sums['real states'] += real.size;
    sums.missing += missing.length;
    for (const reason of onlySimulated.values()) sums[reason] = (sums[reason] ?? 0) + 1;
    if (missing.length + unexplained.length === 0) continue;
    if (missing.length > 0) process.exitCode = 1;
    console.log(`${fileSystem}, sequence ${recording.seed}: ${recording.sequence}`);
    for (const state of missing) console.log(`  missing: ${state}`);
    if (unexplained.length > 0) console.log(`  ${unexplained.length} unexplained, such as: ${unexplained[0]}`);
  }
  console.log(fileSystem, sums);
}
