// One combination of two bugs: accepts the first as a user would, adds the second, and asks the gate.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stream } from '../../../src/sim/random.ts';
import { COMMON_BUGS, compile, definitionOf, habitsOf, RARE_BUGS, SOURCES } from './store.mjs';

/** Accepting takes most of the time, so this many seeds in a row differ only in their second bug. */
const GROUP = 5;
/** A bug can show in several ways, so a user accepts and runs the gate again. */
const ROUNDS_MAX = 3;
const SHRINK_RUNS = 6;
const ACCEPTED = 'firedrill.accepted.yaml';

const POLICIES = {
  seeds: 'drawn: { seeds: 6, strategies: [swarm] }\ninconclusive_max: 50%',
  'more seeds': 'drawn: { seeds: 20, strategies: [swarm] }\ninconclusive_max: 50%',
  'crash points':
    'drawn: { seeds: 2, strategies: [crash-points] }\ninconclusive_max: 50%\ncoverage: { crash_points: 90% }',
};

/** The rules by which a gate says that it has tested too little. Any other that is not a failure stops the script. */
const TOO_LITTLE = /^(too-many-|coverage-too-low|not-read-back|no-fault|no-work|verdict-not-allowed|required-run)/;

function combinationOf(seed) {
  const group = Math.ceil(seed / GROUP);
  const draw = stream(group, 'pair of bugs');
  // Trying all crash points costs five times as much.
  const policy = group % 13 === 0 ? 'crash points' : 'seeds';
  const runtime = policy === 'seeds' ? ['c', 'go', 'c', 'rs', 'c'][group % 5] : 'c';
  const [first, ...common] = draw.shuffle(COMMON_BUGS);
  const others = policy === 'seeds' ? common : [...RARE_BUGS, ...common];
  const habits = { ...habitsOf(draw), PACE: policy === 'seeds' ? 'slow' : 'fast' };
  return { group, policy, runtime, habits, shrinks: draw.chance(1, 2), first, second: others[(seed - 1) % GROUP] };
}

const failuresIn = ({ reasons }) => reasons.filter(({ rule }) => rule === 'unexpected-failure');

export class Pairs {
  constructor(commands, folder) {
    this.commands = commands;
    this.folder = folder;
    this.firsts = new Map();
  }

  project({ group, policy, runtime, habits }, bugs, files = {}) {
    const root = join(this.folder, 'bin');
    const definition = definitionOf(root, `store-${runtime}`, bugs, habits);
    compile(join(SOURCES, `store.${runtime}`), join(root, `store-${runtime}`));
    const name = `${group}/${bugs.join('+')}${policy === 'more seeds' ? '-more' : ''}`;
    const gate = { 'firedrill.gate.yaml': `version: 1\nname: ${policy}\n${POLICIES[policy]}\n` };
    return this.commands.project(join(this.folder, name), definition, { ...gate, ...files });
  }

  /** All gates of a group have the same seeds. */
  async gate(project, { group }) {
    const words = ['gate', '--commit', `group-${group}`, '--jobs', '1', '--json'];
    const attestation = JSON.parse((await this.commands.run(project, words, [0, 1, 2])).stdout);
    const odd = attestation.reasons.find(({ rule }) => rule !== 'unexpected-failure' && !TOO_LITTLE.test(rule));
    if (odd !== undefined) throw new Error(`the gate in ${project} failed for another reason: ${odd.text}`);
    return attestation;
  }

  /** Returns whether `accept` has written an entry for the failure. */
  async accept(project, { replay }, { shrinks }) {
    const small = 'reports/small.json';
    let bundle = /\S+\.json/.exec(replay)[0];
    if (shrinks) {
      await this.commands.run(
        project,
        ['shrink', bundle, '--runs', `${SHRINK_RUNS}`, '--out', small, '--json'],
        [0, 1],
      );
      bundle = small;
    }
    const { status } = await this.commands.run(project, ['accept', bundle, '--reason', 'known'], [0, 1, 2, 64]);
    return status === 0;
  }

  /** Gives the file of accepted failures with which no run of the first bug fails the gate, or else an outcome. */
  async acceptFirst(combination, files) {
    const project = this.project(combination, [combination.first], files);
    const file = join(project, ACCEPTED);
    for (let round = 0; ; round++) {
      const failures = failuresIn(await this.gate(project, combination));
      if (failures.length === 0)
        return existsSync(file) ? { accepted: readFileSync(file, 'utf8') } : { outcome: 'first bug not found' };
      if (round === ROUNDS_MAX) return { outcome: 'first bug still fails the gate' };
      for (const failure of failures.filter(({ replay }) => replay !== null))
        if (!(await this.accept(project, failure, combination))) return { outcome: 'accept refused' };
    }
  }

  /** Runs the gate on the store with both bugs, unless the first one could not be accepted. */
  async gateOfBoth(combination, files) {
    const { group, policy, first, second } = combination;
    const key = `${group} ${policy}`;
    if (!this.firsts.has(key)) this.firsts.set(key, await this.acceptFirst(combination, files));
    const { accepted, outcome } = this.firsts.get(key);
    if (outcome !== undefined) return { outcome };
    const both = await this.gate(this.project(combination, [first, second], { [ACCEPTED]: accepted }), combination);
    const reasons = both.reasons.map(({ rule, text }) => `${rule}: ${text}`);
    // The same gate had no such failure without the second bug.
    return { accepted, reasons, ...(failuresIn(both).length > 0 && { outcome: 'failed' }) };
  }

  async outcomeOf(combination, { accepted, reasons }) {
    const control = await this.gate(this.project(combination, [combination.second]), combination);
    if (failuresIn(control).length === 0) return 'second bug not found alone';
    if (reasons.length > 0) return 'tested too little';
    if (combination.policy !== 'seeds') return 'WRONG PASS';
    // The first bug changes the runs, so six seeds can miss the second by chance. An entry that hides it does so in any number.
    const { outcome } = await this.gateOfBoth({ ...combination, policy: 'more seeds' }, { [ACCEPTED]: accepted });
    return outcome === 'failed' ? 'passed, and failed with more seeds' : 'WRONG PASS';
  }

  async judge(seed) {
    const combination = combinationOf(seed);
    const gated = await this.gateOfBoth(combination);
    const outcome = gated.outcome ?? (await this.outcomeOf(combination, gated));
    return { ...combination, reasons: gated.reasons, outcome };
  }
}
