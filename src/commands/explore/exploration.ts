/** The steps of `explore`: the project's corpus, the search for races, and then the search of `fuzz`, without its database. */

import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { NOT_ACCEPTED } from '../../campaign/known-failures/acceptance.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { keyText } from '../../campaign/known-failures/failure-key.ts';
import { CampaignOrder, type Slot } from '../../campaign/order.ts';
import { type CampaignEnd, Coordinator } from '../../campaign/search/coordinator.ts';
import { deriversOf } from '../../campaign/search/derivers.ts';
import { sourcesOf } from '../../campaign/search/lanes.ts';
import { Search } from '../../campaign/search/search.ts';
import { repeatedFirstRun } from '../../campaign/settle/first-run.ts';
import { type Settled, settle } from '../../campaign/settle/settle.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import { DEFAULT_STRATEGY } from '../../campaign/strategy.ts';
import { GRACE_MS } from '../../campaign/time-limit.ts';
import type { System } from '../../engine/system.ts';
import { configOf } from '../../engine/systems/defined.ts';
import { planOfSeed } from '../../engine/systems/generators.ts';
import { prepareSeeds } from '../../engine/systems/of-plan.ts';
import { isDebugged } from '../../plan/debugged.ts';
import { ignoreOutOfTime, OutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { terminalText } from '../../plan/publishing/text.ts';
import type { RunResult } from '../../plan/result.ts';
import { slowdown } from '../../plan/slowdown.ts';
import { UserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import { explanation } from '../../report/findings.ts';
import { errorLines, noWorkText } from '../../report/first-run.ts';
import { plainText } from '../../report/plain-text.ts';
import type { DefinedSystem } from '../../system/definition/definition.ts';
import { hasJourneys } from '../../system/definition/journeys.ts';
import { hasSearched, RACES_SHARE, summaryLines } from '../../system/explain/race-summary.ts';
import {
  type Explored,
  type ExploreOptions,
  type FoundFailure,
  NothingProved,
  type RaceSearch,
  RunFailure,
} from '../../system/results.ts';
import { gapsOfEnd } from '../verdict/tested.ts';
import { type Budget, budgetOf, type Variables } from './budget.ts';
import { type Corpus, corpusOf, type Kept, keptResult } from './corpus.ts';
import { ExploringEngine, jobsThatPay } from './engine.ts';
import type { Watcher } from './failure.ts';
import { failureList } from './failure-list.ts';
import { Findings } from './findings.ts';
import { runHere, systemOf } from './seeds.ts';
import { Tally } from './tally.ts';

/** For so long, and while it shrinks, no timer gets a turn: a runner's timeout would take the place of the story. */
const UNBROKEN_MS = 30_000;
const PROGRESS_MS = 10_000;
/** The first seeds are slow, because V8 has compiled little yet. */
const PACE_SEEDS = 4;

const pathOf = (place: string | URL): string => (typeof place === 'string' ? place : fileURLToPath(place));

/** Who asks for an exploration. */
export interface Caller {
  /** The test file that asked. */
  readonly test?: string | undefined;
  readonly variables?: Variables;
  /** By default everything goes to stderr. */
  readonly watcher?: Watcher;
  /** Without the option `jobs`, as many cores are used as pay. Otherwise there is one job. */
  readonly usesAllCores?: boolean;
  /** The end of `--for`, by `performance.now()`. Soon after it, all runs are cut off, also those that shrink a failure. */
  readonly endsMs?: number;
  /** Makes the runs of the search and of the corpus. Tests hand it in. */
  readonly run?: (plan: RunPlan) => Promise<RunResult>;
}

export async function exploreSeeds(defined: DefinedSystem, options: ExploreOptions, caller: Caller): Promise<Explored> {
  const budget = budgetOf(options, caller.variables ?? process.env);
  const isStepped = budget.isReplay && isDebugged();
  if (isStepped) process.stderr.write('firedrill: first comes a run without faults, which also stops at breakpoints\n');
  const config = configOf(defined);
  if ((options.jobs ?? 1) > 1 && config === undefined)
    throw new UserError(
      'explore: with `jobs`, further processes must load the system, and it does not come from a config',
      'export it from a firedrill.config.js and import it from there, or leave `jobs` out',
    );
  const beganMs = performance.now();
  const system = await systemOf(defined);
  const prepareMs = performance.now() - beganMs;
  if (isStepped) process.stderr.write(`firedrill: seed ${budget.firstSeed} begins\n`);
  const accepted = await Accepted.read(config);
  const exploration = new Exploration(system, options, { ...caller, config, budget, isStepped, accepted });
  exploration.begin();
  const { corpus } = options;
  if (!budget.isReplay && corpus !== false)
    await exploration.runCorpus(await corpusOf(system, corpus && pathOf(corpus), config));
  if (options.only === 'races' || (options.only === undefined && !budget.isReplay)) await exploration.runRaces();
  if (options.only !== 'races')
    await exploration.runSeeds(
      config,
      options.jobs ?? (caller.usesAllCores && !system.needsOneProcess?.() ? { prepareMs } : 1),
    );
  if (!isStepped) await exploration.runWithoutFaults();
  return exploration.end();
}

interface Setting extends Caller {
  readonly config: string | undefined;
  readonly budget: Budget;
  readonly isStepped: boolean;
  readonly accepted: Accepted;
}

/** One search of one system. Each of its parts gives all its runs to `tally`, and the failed ones to `findings`. */
class Exploration {
  private readonly tally: Tally;
  private readonly findings: Findings;
  private readonly watcher: Watcher;
  private readonly system: System;
  private readonly budget: Budget;
  private readonly accepted: Accepted;
  private readonly all: boolean;
  private readonly beganMs = performance.now();
  private readonly only: ExploreOptions['only'];
  private readonly isTest: boolean;
  private readonly endsMs: number;
  private readonly lastMs: number;
  private readonly givenRun: Caller['run'];
  private longestRunMs = 0;
  private searched: Partial<CampaignEnd> = {};
  private isOwnOrder = false;
  private shownMs = 0;
  private races: RaceSearch | undefined;

  constructor(system: System, options: ExploreOptions, setting: Setting) {
    const { config, test, isStepped, variables = process.env } = setting;
    const { reports = variables['FIREDRILL_REPORTS'] || 'reports', shrinkRuns = 150 } = options;
    const { shrinkMs = 60_000 * slowdown() } = options;
    const say = (text: string): void =>
      void process.stderr.write(`firedrill: ${system.id}: ${plainText(terminalText(text))}\n`);
    const origin = { config, test, reports: reports && pathOf(reports) };
    const watcher = setting.watcher ?? { tell: say, progress: say };
    this.system = system;
    this.budget = setting.budget;
    this.accepted = setting.accepted;
    this.all = options.all ?? false;
    this.only = options.only;
    this.givenRun = setting.run;
    this.isTest = setting.watcher === undefined;
    this.watcher = watcher;
    this.tally = new Tally(options.mustReach ?? []);
    this.endsMs = setting.endsMs ?? Infinity;
    this.lastMs = this.endsMs + GRACE_MS;
    const limit = { lastMs: this.lastMs, runMs: () => this.longestRunMs };
    this.findings = new Findings(system, this.accepted, { origin, watcher, shrinkRuns, shrinkMs, isStepped, ...limit });
  }

  /** The time of the search itself. Shrinking comes on top, except under `--for`. */
  private get elapsedMs(): number {
    return performance.now() - this.beganMs - this.findings.spentMs;
  }

  private get isLate(): boolean {
    return performance.now() >= this.lastMs;
  }

  private get isInterrupted(): boolean {
    return this.watcher.signal?.aborted === true;
  }

  /** Whether a result has ended the search, whatever is left of its budget. */
  private get hasResult(): boolean {
    return !this.all && (this.findings.list.length > 0 || this.tally.isHopeless);
  }

  private get mustStop(): boolean {
    return this.isInterrupted || this.hasResult;
  }

  /** Says what the run without faults has shown. Throws if that leaves nothing to search for. */
  begin(): void {
    const { firstRun } = this.system;
    const lines = errorLines(firstRun?.errors);
    if (lines.length > 0) this.watcher.progress(lines.join('\n'));
    if (firstRun?.isFutile && !this.budget.isReplay) throw new NothingProved(noWorkText(firstRun));
  }

  async runCorpus({ entries, omissions }: Corpus): Promise<void> {
    for (const line of omissions) this.watcher.progress(line);
    for (const entry of entries) await this.runKept(entry);
  }

  private async runKept(kept: Kept): Promise<void> {
    const { path } = kept;
    if (this.mustStop) return;
    const settled = await settle(kept.plan, {
      acceptedFailures: this.accepted.inForce,
      sparedName: SPARED,
      run: async (plan, isOwed) => ({
        result: await (isOwed || this.givenRun
          ? this.runHere(plan, isOwed)
          : keptResult(this.system, kept, this.lastMs)),
        wallMs: 0,
      }),
      // A new failure is shrunk and recorded next, and those runs confirm it.
      confirm: async () => null,
    }).catch(ignoreOutOfTime);
    for (const { run, result, ...acceptance } of settled ?? []) {
      if (run.result.verdict === 'failed') await this.findings.add(run.result, { kept: path }, this.all);
      if (this.tally.addBeside(result, acceptance, path) === 'vacuous')
        this.watcher.progress(`${path} proves nothing any more: ${explanation(result)}`);
    }
    await this.hearSignals();
  }

  /** This comes last, because a seed that has the same failure is easier to run again. */
  async runWithoutFaults(): Promise<void> {
    const { system } = this;
    for (const plan of this.mustStop ? [] : (system.firstRun?.failedPlans ?? [])) {
      const result = await repeatedFirstRun(system, this.lastMs, (lastMs) => runHere(system, plan, false, lastMs));
      if (result.verdict === 'failed') await this.findings.add(result, { isFirstRun: true }, this.all);
      else this.tally.addBeside(result, NOT_ACCEPTED, 'the run without faults');
    }
  }

  /** It lists all its distinct findings, each as soon as a fresh run has confirmed it. */
  async runRaces(): Promise<void> {
    const { system, only } = this;
    if (!hasJourneys(system) && only === 'races')
      throw new UserError(
        `the search for races needs a journey, and ${system.id} has none`,
        'list an .http file under `journeys`, as docs/reference/journeys.md shows',
      );
    if (!hasJourneys(system) || this.mustStop) return;
    const wholeMs = Math.min(this.budget.timeMs, this.endsMs - this.beganMs);
    const timeMs = wholeMs * (only === 'races' ? 1 : RACES_SHARE);
    this.races = await (await import('../../web/races/search.ts')).searchRaces(system, {
      isOver: () => this.isInterrupted || this.elapsedMs >= timeMs || performance.now() >= this.endsMs,
      leftMs: () => timeMs - this.elapsedMs,
      onFinding: (recorded) => this.findings.add(recorded.result, { shrink: false, recorded }, true),
      pause: (done) => this.pause(done),
    });
    this.watcher.tell(summaryLines(this.races).join('\n  '));
  }

  /** Without a number of jobs, the pace of the first seeds and the time that preparing took decide it. */
  async runSeeds(config: string | undefined, count: number | { readonly prepareMs: number }): Promise<void> {
    const { system, tally } = this;
    const { firstSeed, seeds, timeMs, isReplay } = this.budget;
    const cases = [{ scenario: `${system.id}-swarm`, variant: 'swarm' } as const];
    const planOf = (seed: number): RunPlan => planOfSeed(system, seed);
    const order = new CampaignOrder(cases, firstSeed, firstSeed + seeds - 1);
    const engine = new ExploringEngine({ planOf, run: (plan, isOwed) => this.runHere(plan, isOwed) });
    const fromMs = this.elapsedMs;
    const stop = new AbortController();
    const takeOver = async (slot: Slot, settled: Settled): Promise<void> => {
      await this.take(slot, settled);
      if (this.mustStop) stop.abort();
      else if (typeof count !== 'number' && slot.index + 1 === PACE_SEEDS) {
        const bySeeds = ((seeds - tally.seeds) * (this.elapsedMs - fromMs)) / tally.seeds;
        engine.start(jobsThatPay(count.prepareMs, Math.min(bySeeds, timeMs - this.elapsedMs)), config);
      }
    };
    if (this.mustStop) return;
    if (isReplay) await prepareSeeds(system, firstSeed, firstSeed + seeds - 1);
    // A run in this process cannot be ended, so its result is still taken.
    this.watcher.signal?.addEventListener('abort', () => engine.rangesMax > 1 && stop.abort());
    if (typeof count === 'number') engine.start(Math.min(count, seeds), config);
    const coordinator = new Coordinator({
      ...{ id: 0, name: system.id, engine, accepted: this.accepted, endsMs: this.endsMs },
      search: new Search(order, planOf, isReplay ? [] : sourcesOf(system, deriversOf)),
      plans: { strategy: DEFAULT_STRATEGY, unrestricted: false },
      signal: stop.signal,
      isOver: () => this.isLate || (tally.seeds > 0 && (this.elapsedMs >= timeMs || performance.now() >= this.endsMs)),
      takeOver,
    });
    this.searched = await coordinator.run().finally(() => engine.close());
  }

  private async runHere(plan: RunPlan, isOwed: boolean): Promise<RunResult> {
    if (this.givenRun) return this.givenRun(plan);
    const beganMs = performance.now();
    const { result } = await runHere(this.system, plan, false, isOwed ? Infinity : this.lastMs);
    this.longestRunMs = Math.max(this.longestRunMs, performance.now() - beganMs);
    return result;
  }

  private async take(slot: Slot, settled: Settled): Promise<void> {
    for (const each of this.hasResult ? [] : settled) {
      this.tally.add(each.result, each === settled[0] ? slot.derived?.kind : SPARED, each);
      await this.hear(slot, each.run.result);
    }
  }

  private async hear({ seed, derived }: Slot, result: RunResult): Promise<void> {
    const { tally, budget } = this;
    // Once a search without a last seed goes around a failure, a range of seeds no longer gives the same runs.
    this.isOwnOrder ||= budget.seeds === Infinity && result.plan.avoids !== undefined;
    // Clusters take their seeds at their own pace.
    this.isOwnOrder ||= this.system.clusters !== undefined;
    const range = this.isOwnOrder ? {} : { seeds: `${budget.firstSeed}..${budget.firstSeed + tally.seeds - 1}` };
    const source = derived ? range : { seed };
    if (result.verdict === 'failed') await this.findings.add(result, source, this.all);
    await this.hearSignals();
    const hasLimit = Number.isFinite(budget.seeds);
    const seeds = hasLimit ? `${tally.seeds} of ${countText(budget.seeds, 'seed')}` : countText(tally.seeds, 'seed');
    if (!this.mustStop) await this.pause(seeds);
  }

  /** A run lets no signal in. One turn of the event loop may end before Node has polled for signals, so this takes two. */
  private async hearSignals(): Promise<void> {
    if (this.watcher.signal === undefined) return;
    await setImmediate();
    await setImmediate();
  }

  /** Called between two runs. It shows progress now and then, and lets timers and signals in. */
  private async pause(done: string): Promise<void> {
    const { elapsedMs } = this;
    if (elapsedMs - this.shownMs >= PROGRESS_MS) {
      this.shownMs = elapsedMs;
      const { length } = this.findings.list;
      const time = `${Math.round(elapsedMs / 1_000)}${ofLimit(this.budget.timeMs / 1_000)} s`;
      const { progress, status = progress } = this.watcher;
      status(`${done} in ${time}, ${length === 0 ? 'no failure' : countText(length, 'failure')} so far`);
    }
    if (this.watcher.signal !== undefined || elapsedMs > UNBROKEN_MS) await setImmediate();
  }

  end(): Explored {
    const { tally, findings, accepted, budget, races } = this;
    const scenarios = [`${this.system.id}-swarm`];
    const notes = accepted.lines(scenarios, !this.mustStop && !budget.isReplay && this.only === undefined);
    const [first, ...others] = findings.list;
    if (first !== undefined) {
      const message =
        this.all || others.length > 0 || this.isRace(first) ? this.listText(findings.list) : first.message;
      const exercised = this.all ? tally.totals.exercised.result().lines : [];
      const failure = new RunFailure(
        [message, ...exercised, ...notes].join('\n'),
        first.seed,
        first.failure,
        findings.list,
      );
      throw Object.assign(failure, races && { races });
    }
    const { firstRun } = this.system;
    const hasRaces = races !== undefined && hasSearched(races);
    if (tally.seeds === 0 && this.isLate && !hasRaces && !this.isInterrupted) throw new OutOfTime('the first runs');
    const gaps = [
      ...(this.isInterrupted ? [`interrupted after ${countText(tally.seeds, 'run')}, with no failure so far`] : []),
      ...gapsOfEnd(this.searched),
    ];
    const noWork =
      noWorkText(firstRun) || (this.only === 'races' && !hasRaces ? 'the search for races tried nothing' : '');
    const isPart = budget.isReplay || this.only === 'races';
    const sums = {
      ...tally.end({ isPart, gaps, noWork, unfinished: this.searched.unfinished }),
      ...(races && { races }),
    };
    // The run without faults and the search for races are in no tally.
    if (findings.doubt !== undefined) throw new NothingProved(`a run is not judged: ${findings.doubt}`);
    for (const line of tally.totals.unsupportedUses().warning()) this.watcher.progress(line);
    for (const line of notes) this.watcher.tell(line);
    const acceptedFailures = accepted
      .counts(scenarios)
      .map((each) => ({ signature: keyText(each), reason: each.reason, runs: each.runs }));
    return { ...sums, accepted: findings.acceptedRuns, acceptedFailures, firstRunErrors: firstRun?.errors ?? [] };
  }

  private isRace({ failure }: FoundFailure): boolean {
    return this.races?.findings.some(({ site }) => site === failure) === true;
  }

  private listText(failures: readonly FoundFailure[]): string {
    const parts = [
      ...(this.races ? ['the search for races'] : []),
      ...(this.races && this.tally.seeds === 0 ? [] : [countText(this.tally.totals.counts.runs, 'run')]),
    ];
    const runs = `${parts.join(' and ')}${this.isInterrupted ? ', when the search was interrupted' : ''}`;
    return failureList(failures, runs, (failure) => this.isRace(failure), this.isTest);
  }
}

const ofLimit = (limit: number): string => (Number.isFinite(limit) ? ` of ${Math.round(limit)}` : '');
