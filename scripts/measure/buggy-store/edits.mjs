// One edit of the store: stores a failure as a user would, changes the source, and asks `corpus run`.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stream } from '../../../src/sim/random.ts';
import { edited, fixed } from './source-edits.mjs';
import { COMMON_BUGS, compile, definitionOf, habitsOf, RARE_BUGS, SOURCES } from './store.mjs';

/** This many seeds in a row share a stored failure. Every sixth seed is a fix, so 120 seeds give 100 edits and 20 fixes. */
const GROUP = 12;
const FIX_EVERY = 6;
const SHRINK_RUNS = 25;
const BUGS = [...COMMON_BUGS, ...RARE_BUGS];
const SOURCE = readFileSync(join(SOURCES, 'store.c'), 'utf8');

export class Edits {
  constructor(commands, folder) {
    this.commands = commands;
    this.folder = folder;
    this.corpora = new Map();
  }

  project(name, source, { bug, habits }) {
    const root = join(this.folder, 'builds', name);
    rmSync(root, { recursive: true, force: true });
    mkdirSync(root, { recursive: true });
    writeFileSync(join(root, 'store.c'), source);
    compile(join(root, 'store.c'), join(root, 'store'));
    return this.commands.project(join(this.folder, name), definitionOf(root, 'store', [bug], habits));
  }

  /** The bundle of the first failure, if the search finds one. */
  async search(project) {
    const words = ['explore', '--seeds', '1..30', '--shrink-for', '0s', '--jobs', '1', '--json'];
    const { stdout } = await this.commands.run(project, words, [0, 1]);
    return JSON.parse(stdout).systems[0].failures?.[0].bundle;
  }

  async corpusOf(stored) {
    const project = this.project(`stored-${stored.group}`, SOURCE, stored);
    const bundle = await this.search(project);
    if (bundle === undefined) return undefined;
    const small = 'reports/small.json';
    await this.commands.run(project, ['shrink', bundle, '--runs', `${SHRINK_RUNS}`, '--out', small, '--json'], [0, 1]);
    await this.commands.run(project, ['corpus', 'add', small, '--note', stored.bug, '--jobs', '1']);
    return join(project, 'corpus');
  }

  async judge(seed) {
    const group = Math.ceil(seed / GROUP);
    const habits = { ...habitsOf(stream(group, 'habits')), PACE: 'fast' };
    const stored = { group, bug: BUGS[group % BUGS.length], habits };
    if (!this.corpora.has(group)) this.corpora.set(group, await this.corpusOf(stored));
    const corpus = this.corpora.get(group);
    if (corpus === undefined) return { ...stored, outcome: 'bug not found' };
    const isFix = seed % FIX_EVERY === 0;
    const draw = stream(seed, 'edits');
    const count = isFix ? draw.int(0, 2) : draw.int(1, 3);
    const { source, edits } = edited(isFix ? fixed(SOURCE, stored.bug) : SOURCE, stored.bug, count, draw);
    const project = this.project(`edit-${seed}`, source, stored);
    cpSync(corpus, join(project, 'corpus'), { recursive: true });
    const { status, stdout } = await this.commands.run(project, ['corpus', 'run', '--jobs', '1', '--json'], [0, 1, 2]);
    const shown = { ...stored, edits, text: JSON.parse(stdout).entries[0].retest.text };
    if (isFix) return { ...shown, outcome: ['fix passes', 'WRONG: fix fails', 'fix is inconclusive'][status] };
    if (status !== 0) return { ...shown, outcome: status === 1 ? 'still fails' : 'inconclusive' };
    const isConfirmed = (await this.search(project)) !== undefined;
    return { ...shown, outcome: `WRONG: called fixed${isConfirmed ? '' : ', and a search passes too'}` };
  }
}
