// One combination of two bugs: accepts the first as a user would, adds the second, and asks gate, fuzz and explore.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stream } from '../../../src/sim/random.ts';
import { COMMON_BUGS, compile, definitionOf, habitsOf, RARE_BUGS, SOURCES } from './store.mjs';
import { VERDICTS } from './verdicts.mjs';

/** Accepting takes most of the time, so this many seeds in a row differ only in their second bug. */
const GROUP = 5;
/** A bug can show in several ways, so a user accepts and runs the gate again. */
const ROUNDS_MAX = 3;
const SHRINK_RUNS = 6;
const SINGLE_SEEDS = 40;
const ACCEPTED = 'firedrill.accepted.yaml';

const POLICIES = {
  seeds: 'random: { seeds: 6, strategies: [swarm] }\ninconclusive_max: 50%',
  'more seeds': 'random: { seeds: 20, strategies: [swarm] }\ninconclusive_max: 50%',
  'crash points':
    'random: { seeds: 2, strategies: [crash-points] }\ninconclusive_max: 50%\ncoverage: { crash_points: 90% }',
};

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

export class Pairs {
  constructor(commands, folder) {
    this.commands = commands;
    this.folder = folder;
    this.firsts = new Map();
  }

  project({ group, policy, runtime, habits, command }, bugs, files = {}) {
    const root = join(this.folder, 'bin');
    const definition = definitionOf(root, `store-${runtime}`, bugs, habits);
    compile(join(SOURCES, `store.${runtime}`), join(root, `store-${runtime}`));
    const name = `${group}/${command}/${bugs.join('+')}${policy === 'more seeds' ? '-more' : ''}`;
    const gate = { 'firedrill.gate.yaml': `version: 1\nname: ${policy}\n${POLICIES[policy]}\n` };
    return this.commands.project(join(this.folder, name), definition, { ...gate, ...files });
  }

  async ask(project, combination) {
    const { line, read } = VERDICTS[combination.command];
    const words = [...line(combination).split(' '), '--jobs', '1', '--json'];
    return read(JSON.parse((await this.commands.run(project, words, [0, 1, 2])).stdout));
  }

  /** Returns whether `accept` has written an entry for the failure. */
  async accept(project, found, { shrinks }) {
    const small = 'reports/small.json';
    let bundle = found;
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

  /** Gives the file of accepted failures with which no run of the first bug fails the command, or else an outcome. */
  async acceptFirst(combination, files) {
    const project = this.project(combination, [combination.first], files);
    const file = join(project, ACCEPTED);
    for (let round = 0; ; round++) {
      const { bundles } = await this.ask(project, combination);
      if (bundles.length === 0)
        return existsSync(file) ? { accepted: readFileSync(file, 'utf8') } : { outcome: 'first bug not found' };
      if (round === ROUNDS_MAX) return { outcome: 'first bug still fails' };
      for (const bundle of bundles.filter(Boolean))
        if (!(await this.accept(project, bundle, combination))) return { outcome: 'accept refused' };
    }
  }

  /** Runs the command on the store with both bugs, unless the first one could not be accepted. */
  async askAboutBoth(combination, earlier) {
    const { group, policy, command, first, second } = combination;
    const key = `${group} ${policy} ${command}`;
    if (!this.firsts.has(key))
      this.firsts.set(key, await this.acceptFirst(combination, earlier && { [ACCEPTED]: earlier }));
    const { accepted, outcome } = this.firsts.get(key);
    if (outcome !== undefined) return { outcome };
    const { bundles, reasons } = await this.ask(
      this.project(combination, [first, second], { [ACCEPTED]: accepted }),
      combination,
    );
    // The same command had no such failure without the second bug.
    return { accepted, reasons, ...(bundles.length > 0 && { outcome: 'failed' }) };
  }

  async outcomeOf(combination, { accepted, reasons }) {
    const control = await this.ask(this.project(combination, [combination.second]), combination);
    if (control.bundles.length === 0) return 'second bug not found alone';
    if (reasons.length > 0) return 'tested too little';
    if (combination.command === 'gate' && combination.policy !== 'seeds') return 'WRONG PASS';
    // The first bug changes the runs, so a few seeds can miss the second by chance. An entry that hides it does so in any number.
    const longer = { ...combination, policy: 'more seeds' };
    const { outcome } = await this.askAboutBoth(longer, accepted);
    if (outcome === undefined) return 'WRONG PASS';
    const isShown = outcome === 'failed' || (await this.addsFailure(longer, accepted));
    return isShown ? 'passed, and failed with more seeds' : 'WRONG PASS';
  }

  /** If the first bug cannot be accepted in all runs, the second must show as a failure that the first alone does not have. */
  async addsFailure(combination, accepted) {
    const { first, second } = combination;
    const listed = (bugs) =>
      this.ask(this.project(combination, bugs, { [ACCEPTED]: accepted }), { ...combination, listsAll: true });
    const alone = await listed([first]);
    const both = await listed([first, second]);
    if (both.signatures.some((signature) => !alone.signatures.includes(signature))) return true;
    return combination.command === 'explore' && this.failsCleanSeed(combination, accepted);
  }

  /** Two bugs can have one signature. The second must then fail a seed in which the first alone has no failure, not even an accepted one. */
  async failsCleanSeed(combination, accepted) {
    const { first, second } = combination;
    const alone = this.project(combination, [first]);
    const both = this.project(combination, [first, second], { [ACCEPTED]: accepted });
    for (let nthSeed = 1; nthSeed <= SINGLE_SEEDS; nthSeed++) {
      const single = { ...combination, nthSeed };
      const isClean = (await this.ask(alone, single)).reasons.length === 0;
      if (isClean && (await this.ask(both, single)).bundles.length > 0) return true;
    }
    return false;
  }

  /** Each command begins with the entries that the one before it needed. */
  async judge(seed) {
    const row = { ...combinationOf(seed), reasons: {}, outcomes: {} };
    let accepted;
    for (const command of Object.keys(VERDICTS)) {
      const combination = { ...combinationOf(seed), command };
      const asked = await this.askAboutBoth(combination, accepted);
      accepted = asked.accepted ?? accepted;
      row.reasons[command] = asked.reasons;
      row.outcomes[command] = asked.outcome ?? (await this.outcomeOf(combination, asked));
    }
    return row;
  }
}
