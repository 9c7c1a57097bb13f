/** The loop of `explore`: the project's corpus first, then seed after seed. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { System } from '../../engine/system.ts';
import { configOf } from '../../engine/systems/defined.ts';
import { ASKED, HELD } from '../../node/kernel/unit.ts';
import type { RunResult } from '../../plan/result.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { explanation } from '../../report/findings.ts';
import type { DefinedSystem } from '../definition.ts';
import { UnsupportedUses } from '../programs/unsupported-uses.ts';
import { type Explored, type ExploreOptions, NothingProved, RunFailure } from '../results.ts';
import { stemSeedOf } from './branches.ts';
import { type Budget, budgetOf, type Variables } from './budget.ts';
import { FAULT_EPISODE } from './episodes.ts';
import { isDebugged } from './evidence.ts';
import { headline, runSeed, systemOf } from './seeds.ts';
import { runOn } from './system.ts';

/** For so long, and while it shrinks, no timer gets a turn: a runner's timeout would take the place of the story. */
const UNBROKEN_MS = 30_000;
const PROGRESS_MS = 10_000;

const pathOf = (place: string | URL): string => (typeof place === 'string' ? place : fileURLToPath(place));

/** `test` is the file that asked. */
export async function exploreSeeds(
  defined: DefinedSystem,
  options: ExploreOptions,
  test?: string,
  variables: Variables = process.env,
): Promise<Explored> {
  const budget = budgetOf(options, variables);
  const isStepped = budget.isReplay && isDebugged();
  if (isStepped) process.stderr.write('firedrill: first comes a run without faults, which also stops at breakpoints\n');
  const system = await systemOf(defined);
  if (isStepped) process.stderr.write(`firedrill: seed ${budget.firstSeed} begins\n`);
  if (isStepped && stemSeedOf(budget.firstSeed) !== undefined)
    process.stderr.write(
      'firedrill: this seed branches from an earlier run, so only the last of three runs is its own\n',
    );
  const config = configOf(defined);
  const { reports = variables['FIREDRILL_REPORTS'] || 'reports', corpus, shrinkRuns = 150 } = options;
  const failure = async (result: RunResult, seed: number, kept?: string): Promise<Error> => {
    // In a debugger, each run of the shrinker would stop at the breakpoints again.
    const [finding] = result.findings;
    if (isStepped) return new RunFailure(`seed ${seed} fails: ${headline(finding!)}`, seed, finding!.site);
    const { againLines } = await import('./again.ts');
    const origin = { config, test, reports: reports && pathOf(reports) };
    return (await import('./failure.ts')).failureOf(system, result, seed, shrinkRuns, (minimal) => [
      ...(kept === undefined && config === undefined
        ? [`To get the whole trace in code: (await replay(system, ${seed})).story`]
        : []),
      ...(kept === undefined ? [] : [`This failure is kept in ${kept}.`]),
      ...new UnsupportedUses().addMarked(result.reached).warning(),
      ...againLines(system, minimal, kept === undefined ? seed : undefined, origin),
    ]);
  };
  for (const path of budget.isReplay ? [] : keptFiles(system, corpus, config)) {
    const result = await runKept(system, path);
    if (result?.verdict === 'failed') throw await failure(result, result.plan.seed, path);
    if (result?.verdict === 'inconclusive')
      process.stderr.write(`firedrill: ${path} proves nothing any more: ${explanation(result)}\n`);
  }
  const tally = new Tally(system.id, budget, options.mustReach ?? []);
  for (let seed = budget.firstSeed; tally.goesOn(); seed++) {
    const { result } = await runSeed(system, seed >>> 0, false);
    if (result.verdict === 'failed') throw await failure(result, seed >>> 0);
    tally.add(result, seed >>> 0);
    if (tally.elapsedMs > UNBROKEN_MS) await setImmediate();
  }
  return tally.end();
}

/** Only files that name this system are read: a folder called corpus may hold anything. */
function keptFiles(system: System, given: ExploreOptions['corpus'], config: string | undefined): string[] {
  if (given === false) return [];
  const usual = ['corpus', ...(config === undefined ? [] : [join(dirname(config), 'corpus')])].find(existsSync);
  const folder = given === undefined ? usual : pathOf(given);
  if (folder === undefined) return [];
  const sign = new RegExp(`"system":\\s*"${system.id}"`);
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.endsWith('.json'))
      .map(({ name }) => join(folder, name))
      .sort()
      .filter((path) => sign.test(readFileSync(path, 'utf8')));
  } catch (error) {
    if (given === undefined) return [];
    throw new UserError(`cannot read the corpus ${folder}: ${systemReason(error)}`, 'name another folder as `corpus`');
  }
}

async function runKept(system: System, path: string): Promise<RunResult | undefined> {
  const { plan, expect } = (await import('../../campaign/corpus.ts')).readEntry(path);
  try {
    return expect === 'passes' ? (await runOn(system, plan, { recording: false })).result : undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`${path}: ${error.problem}`, `${error.remedy}; or remove this file from the corpus`);
  }
}

/** What the runs add up to, and whether there is room for another. */
class Tally {
  private readonly name: string;
  private readonly budget: Budget;
  private readonly sometimes: Map<string, number>;
  private readonly uses = new UnsupportedUses();
  private readonly hash = createHash('sha256');
  private readonly beganMs = performance.now();
  private shownMs = 0;
  private runs = 0;
  private passed = 0;
  private episodes = 0;
  private events = 0;

  constructor(name: string, budget: Budget, mustReach: readonly string[]) {
    this.name = name;
    this.budget = budget;
    this.sometimes = new Map(mustReach.map((each) => [each, 0]));
  }

  get elapsedMs(): number {
    return performance.now() - this.beganMs;
  }

  goesOn(): boolean {
    return this.runs === 0 || (this.runs < this.budget.seeds && this.elapsedMs < this.budget.timeMs);
  }

  add(result: RunResult, seed: number): void {
    this.runs++;
    if (result.verdict === 'passed') this.passed++;
    else if (result.reason !== 'vacuous')
      throw new NothingProved(`seed ${seed} proves nothing: ${explanation(result)}`);
    this.events += result.events;
    this.hash.update(result.traceHash);
    this.uses.addMarked(result.reached);
    for (const [mark, count] of result.reached) {
      if (mark === FAULT_EPISODE) this.episodes += count;
      const name = mark.slice(mark.indexOf(':') + 1);
      if (mark === HELD + name || mark === ASKED + name)
        this.sometimes.set(name, (this.sometimes.get(name) ?? 0) + Number(mark === HELD + name));
    }
    if (this.elapsedMs - this.shownMs >= PROGRESS_MS) this.showProgress();
  }

  end(): Explored {
    const { runs, passed, events, sometimes } = this;
    const missed = [...sometimes].filter(([, count]) => count === 0).map(([name]) => `"${name}"`);
    if (missed.length > 0 && !this.budget.isReplay)
      throw new NothingProved(`none of ${runs} runs reached ${missed.join(', ')}`);
    if (passed === 0)
      throw new NothingProved(
        `no fault took effect in any of ${runs} runs: give the clients more to do, or set durationMs`,
      );
    const hash = this.hash.digest('hex').slice(0, 16);
    for (const line of this.uses.warning()) process.stderr.write(`firedrill: ${this.name}: ${line}\n`);
    return {
      passed,
      vacuous: runs - passed,
      episodes: this.episodes,
      unsupported: this.uses.list,
      caveats: [...this.uses.caveats],
      events,
      sometimes: Object.fromEntries(sometimes),
      hash,
    };
  }

  private showProgress(): void {
    const { seeds, timeMs } = this.budget;
    this.shownMs = this.elapsedMs;
    const of = (limit: number): string => (Number.isFinite(limit) ? ` of ${Math.round(limit)}` : '');
    const time = `${Math.round(this.shownMs / 1_000)}${of(timeMs / 1_000)} s`;
    process.stderr.write(`firedrill: ${this.name}: ${this.runs}${of(seeds)} seeds in ${time}, no failure so far\n`);
  }
}
