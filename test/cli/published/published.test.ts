/**
 * A node prints its settings, names files after them, answers with them and crashes with them. Every command then runs as
 * CI runs it, and neither its output nor any file that it writes may have a part of them. FIREDRILL_PLANTING chooses other
 * random values.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-table.ts';
import { REPORT_FORMATS } from '../../../src/cli/report/row.ts';
import { needs } from '../../programs/linux/kit.ts';
import { needsNamespaces } from '../../replicated/confirm/kit.ts';
import { sweep } from '../../support/sweep.ts';
import { type Project, plantedBy, projectWith, TOLD } from './planted.ts';
import { searchFor, textsOfFile, textsOfOutput } from './search.ts';

const MAIN = join(import.meta.dirname, '../../../dist/cli/main.js');
const PLANTED = plantedBy(Number(process.env['FIREDRILL_PLANTING'] ?? 1));
const search = searchFor(PLANTED);

/** A command line. `codes` show that it has done its work, and `isLocal` runs it outside CI, where only its files count. */
type Line = readonly [words: string, how?: { readonly codes?: readonly number[]; readonly isLocal?: true }];

const INTERRUPTED = 130;
const FAILS = { codes: [1] };
const REFUSES = { codes: [64] };
/** It leaves the bundle, the pack and the database that the other lines read. */
const FUZZ: Line = ['fuzz --seeds 1 --jobs 1 --keep night', FAILS];
const CONFIRM: Line = [
  'confirm BUNDLE --runs 1 --controls 1 --jobs 1 --disk model --out reports/repeat',
  { ...FAILS, isLocal: true },
];

/** The lines of a group depend on each other. CI gives each group to one of the failures, and a whole sweep to all. */
const GROUPS: readonly (readonly Line[])[] = [
  [
    ['replay BUNDLE --strace --rerun', FAILS],
    ['replay BUNDLE --logs', FAILS],
    ['debug BUNDLE --node n1 --port 0', { codes: [INTERRUPTED] }],
  ],
  [
    ['corpus add BUNDLE --note known --runs 2 --jobs 1', { isLocal: true }],
    ['corpus run --screens --jobs 1 --junit reports/corpus.xml', FAILS],
    ['accept BUNDLE --reason known --force', { isLocal: true }],
    ['lint BUNDLE firedrill.accepted.yaml'],
  ],
  [
    ['gate --jobs 1', FAILS],
    ['gate --verify reports/gate/attestation.json', FAILS],
    ['shrink BUNDLE --runs 2 --save-scenario reports/small.yaml'],
  ],
  [
    ['replay BUNDLE --raw --json --history reports/history.json', FAILS],
    ['check-history reports/history.json'],
    ['explore --seeds 1 --jobs 1 --shrink-for 1s --json', FAILS],
    ['why BUNDLE --runs 2'],
  ],
  [
    ['gate --jobs 1 --shard 1/1', FAILS],
    ['gate --merge reports/gate --json', FAILS],
    ['accept BUNDLE --reason known --force'],
  ],
  [
    ['fuzz --seeds 1 --jobs 1 --shard 1/1 --reports reports/shard --json', { isLocal: true, ...FAILS }],
    ['fuzz --merge reports/shard --reports reports/merged', FAILS],
    ['report reports/campaigns.db --format json --no-config'],
  ],
  // A gate writes the first three formats too.
  REPORT_FORMATS.slice(sweep(3, 0)).map((format): Line => [`report BUNDLE --format ${format}`]),
  [
    ['boot'],
    ['run look.yaml --seed 1 --jobs 1 --verbose --html reports/run.html', FAILS],
    ['run look.yaml --seed 1 --jobs 1 --json', FAILS],
    // The bundle has no scripts, so this shows that a run finds them in the project.
    ['replay SCENARIO-BUNDLE', FAILS],
    ...sweep<Line[]>(
      [],
      [
        ['shrink SCENARIO-BUNDLE --runs 1 --save-scenario reports/small-look.yaml'],
        ['corpus add SCENARIO-BUNDLE --note known --runs 1 --jobs 1', { isLocal: true }],
        ['corpus run --jobs 1', FAILS],
        ['fuzz --scenario look.yaml --seeds 1 --jobs 1 --reports reports/look', FAILS],
      ],
    ),
    ['drill look.yaml --runs 1 --jobs 1'],
  ],
  [
    ['shell --command journalctl'],
    ['runbook runbook.md --json'],
    ['explain look.yaml'],
    ['list --json'],
    ['reference metrics'],
  ],
  [
    // It runs both commits, and then finds that the first has the failure too.
    ['bisect BUNDLE --good HEAD~1 --runs 1', REFUSES],
    ['bench --against . --seeds 1'],
    ['init --yes --ci github'],
  ],
  // There is no terminal, no request to record and no queue, and only models have mutants.
  [['tui BUNDLE', REFUSES], ['record --yes -- true'], ['worker', REFUSES], ['mutants --system set', REFUSES]],
];

const asJson = ([words, { codes, isLocal } = {}]: Line): Line => [
  words.replace(/( --json)?( -- .*)?$/, ' --json$2'),
  // Some options exclude --json.
  { codes: [0, 1, 2, 64, ...(codes ?? [])], ...(isLocal && { isLocal }) },
];

const FAILURES = [
  { runtime: 'linux', fails: 'crash' },
  { runtime: 'node', fails: 'crash' },
  { runtime: 'linux', fails: 'stall' },
  { runtime: 'node', fails: 'answer' },
  ...sweep(
    [],
    [
      { runtime: 'linux', fails: 'answer' },
      { runtime: 'node', fails: 'stall' },
    ],
  ),
];

/** Runs the commands of one project, and searches what each has printed and written. */
class Job {
  private readonly project: Project;
  private readonly env: NodeJS.ProcessEnv;
  /** What the latest command has printed. */
  output = '';
  private readonly searched = new Map<string, number>();

  constructor({ fails, runtime }: (typeof FAILURES)[number], more = '') {
    this.project = projectWith(PLANTED, more);
    const own = { FIREDRILL_PUBLISH_TEXT: '', FIREDRILL_REPORTS: 'reports' };
    this.env = { ...process.env, ...own, RUNTIME: runtime, FAILS: fails, GREETING: PLANTED.outer };
  }

  /** Returns the planted values in each output and file. */
  async leaksOf([words, { codes = [0, 1, 2], isLocal = false } = {}]: Line): Promise<Record<string, string[]>> {
    const { cwd } = this.project;
    const bundleOf = (name: string): string => globSync(`reports/runs/${name}-1-????????.json`, { cwd })[0] ?? '';
    const filled = words
      .replace('SCENARIO-BUNDLE', bundleOf('look-safe'))
      .replace('BUNDLE', bundleOf('set-swarm-swarm'));
    const args = [MAIN, ...filled.split(' ')];
    const child = spawn(process.execPath, args, {
      cwd,
      env: { ...this.env, CI: `${!isLocal}` },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes) => {
        output += bytes;
        if (words.startsWith('debug') && `${bytes}`.includes('127.0.0.1')) child.kill('SIGINT');
      });
    const code = (await once(child, 'close'))[0] ?? (child.killed && INTERRUPTED);
    this.output = output;
    expect.soft(codes, `${words}\n${output}`).toContain(code);
    const found = this.newFiles().map((name) => [name, search([name, ...textsOfFile(join(cwd, name))])] as const);
    const all = [...found, ...(isLocal ? [] : [['output', search(textsOfOutput(output))] as const])];
    return Object.fromEntries(all.filter(([, leaks]) => leaks.length > 0));
  }

  async check(lines: readonly Line[]): Promise<void> {
    for (const line of lines) expect.soft(await this.leaksOf(line), line[0]).toEqual({});
    // The next lines need a failure that is new.
    for (const name of ['firedrill.accepted.yaml', 'corpus'])
      rmSync(join(this.project.cwd, name), { recursive: true, force: true });
  }

  private newFiles(): string[] {
    const { cwd, inputs } = this.project;
    const below = (top: string): string[] =>
      statSync(top).isFile()
        ? [top]
        : readdirSync(top).flatMap((name) => (['.git', 'node_modules'].includes(name) ? [] : below(join(top, name))));
    const names = below(cwd).map((path) => relative(cwd, path));
    return names.filter((name) => {
      const [before, now] = [this.searched.get(name), statSync(join(cwd, name)).mtimeMs];
      this.searched.set(name, now);
      return before !== now && !inputs.includes(name);
    });
  }
}

it('every command of the CLI has a line', () => {
  const names = [FUZZ, CONFIRM, ...GROUPS.flat()].map(([words]) => words.split(' ')[0]);
  expect(new Set(names)).toEqual(new Set(COMMANDS.map(({ name }) => name)));
});

describe('published output', { timeout: 1_800_000 }, () => {
  needs('git');

  it.for(FAILURES)('has no setting of a $runtime program that ends in a $fails', async (failure) => {
    const job = new Job(failure);
    await job.check([FUZZ]);
    if (failure === FAILURES[0]) {
      // The bundle from CI has no text, so the user's own machine must get it from the run.
      await job.check([['replay BUNDLE', { isLocal: true, ...FAILS }]]);
      expect(job.output).not.toContain('[withheld');
    }
    const groups = GROUPS.filter((_, at) => sweep(FAILURES[at % FAILURES.length] === failure, true));
    for (const group of groups) await job.check(group);
    if (sweep(false, failure === FAILURES[0]))
      for (const group of [[FUZZ], ...groups]) await job.check(group.map(asJson));
  });

  describe('of real runs', () => {
    needsNamespaces();

    it.for(FAILURES.slice(0, sweep(1, FAILURES.length)))('has none after a $fails of a $runtime program', (failure) =>
      new Job(failure).check([FUZZ, CONFIRM, ['confirm BUNDLE --runs 1 --controls 1 --jobs 1 --disk model --json']]),
    );
  });

  it.for(FAILURES.slice(0, sweep(1, 2)))(
    'has those of a $runtime program if the config publishes text',
    async (failure) => {
      const leaks = await new Job(failure, 'publishText: true').leaksOf(FUZZ);
      const kinds = ['output', '.json', '.db'];
      expect(kinds.filter((kind) => Object.keys(leaks).some((name) => name.endsWith(kind)))).toEqual(kinds);
      const forms = TOLD.flatMap((place) =>
        ['plain', 'hex', 'base64', 'bytes', 'piece'].map((form) => `${place} (${form})`),
      );
      expect(Object.values(leaks).flat()).toEqual(expect.arrayContaining(forms));
    },
  );
});
