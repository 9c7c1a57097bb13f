/** The steps of `explore`: the project's corpus, the search for races, and then the search of a campaign. */

import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { NOT_ACCEPTED } from '../../campaign/known-failures/acceptance.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { keyText, narrowSignatureOf } from '../../campaign/known-failures/waivers.ts';
import { CampaignOrder, type Slot } from '../../campaign/order.ts';
import { deriversOf } from '../../campaign/search/derivers.ts';
import { runSearch } from '../../campaign/search/loop.ts';
import { Search } from '../../campaign/search/search.ts';
import { type ConfirmedRun, outcomeAlone, settle } from '../../campaign/settle/settle.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import { GRACE_MS } from '../../campaign/time-limit.ts';
import type { System } from '../../engine/system.ts';
import { configOf } from '../../engine/systems/defined.ts';
import { planOfSeed } from '../../engine/systems/generators.ts';
import { ignoreOutOfTime, OutOfTime } from '../../plan/out-of-time.ts';
import { isInQuestion } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { masked } from '../../plan/secrets/masking.ts';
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
import { isDebugged } from '../../system/run/evidence.ts';
import { type Budget, budgetOf, type Variables } from './budget.ts';
import { type Corpus, corpusOf, type Kept, keptResult } from './corpus.ts';
import type { Watcher } from './failure.ts';
import { failureList } from './failure-list.ts';
import { Findings } from './findings.ts';
import { Jobs, jobsThatPay } from './jobs.ts';
import { repeatedFirstRun, runHere, systemOf } from './seeds.ts';
import { Tally } from './tally.ts';

/** For so long, and while it shrinks, no timer gets a turn: a runner's timeout would take the place of the story. */
const UNBROKEN_MS = 30_000;
const PROGRESS_MS = 10_000;
/** The first seeds are slow, because V8 has compiled little yet. */
const PACE_SEEDS = 4;
/** Results wait for their turn, so a worker may be this many runs ahead. */
const RUNS_AHEAD = 8;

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
  private readonly jobs = new Jobs();
  private hasComparedJobs = false;
  private isOwnOrder = false;
  private shownMs = 0;
  private races: RaceSearch | undefined;

  constructor(system: System, options: ExploreOptions, setting: Setting) {
    const { config, test, isStepped, variables = process.env } = setting;
    const { reports = variables['FIREDRILL_REPORTS'] || 'reports', shrinkRuns = 150 } = options;
    const { shrinkMs = 60_000 * slowdown() } = options;
    const say = (text: string): void =>
      void process.stderr.write(`firedrill: ${system.id}: ${plainText(masked(text))}\n`);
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

  /** Whether the user or a result has ended the search, whatever is left of its budget. */
  private get mustStop(): boolean {
    return this.isInterrupted || (!this.all && (this.findings.list.length > 0 || this.tally.isHopeless));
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
    const first = (): Promise<RunResult> => keptResult(this.system, kept, this.lastMs);
    for (const { run, result, ...acceptance } of this.mustStop ? [] : await this.settle(kept.plan, SPARED, first)) {
      if (run.result.verdict === 'failed') await this.findings.add(run.result, { kept: path }, this.all);
      if (this.tally.addBeside(result, acceptance, path) === 'vacuous')
        this.watcher.progress(`${path} proves nothing any more: ${explanation(result)}`);
    }
    await this.hearSignals();
  }

  /** This comes last, because a seed that has the same failure is easier to run again. */
  async runWithoutFaults(): Promise<void> {
    for (const plan of this.mustStop ? [] : (this.system.firstRun?.failedPlans ?? [])) {
      const result = await repeatedFirstRun(this.system, plan, this.lastMs);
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
    const { system, jobs, tally } = this;
    const { firstSeed, seeds, timeMs, isReplay } = this.budget;
    const order = new CampaignOrder(
      [{ scenario: `${system.id}-swarm`, variant: 'swarm' }],
      firstSeed,
      firstSeed + seeds - 1,
    );
    const derivers = isReplay ? [] : deriversOf(system);
    const search = new Search(order, (seed) => planOfSeed(system, seed), derivers);
    const fromMs = this.elapsedMs;
    const isOver = (): boolean =>
      this.mustStop ||
      this.isLate ||
      (tally.seeds > 0 && (this.elapsedMs >= timeMs || performance.now() >= this.endsMs));
    const interrupt = new Promise((done) => this.watcher.signal?.addEventListener('abort', done));
    const take = async (slot: Slot, plan: RunPlan, ofWorker: Promise<RunResult | undefined>): Promise<void> => {
      if (this.jobs.count > 0 && this.hasComparedJobs && !isOver()) await Promise.race([ofWorker, interrupt]);
      if (isOver()) return this.hearArrived(slot, ofWorker);
      const settled = await this.settle(plan, `${SPARED}-${slot.index}`, () => this.resultOf(plan, ofWorker));
      const [first] = settled;
      if (first === undefined) return;
      search.report(slot, {
        ...first.result,
        isAccepted: first.isAccepted,
        signature: narrowSignatureOf(first.result),
      });
      for (const each of settled) {
        tally.add(each.result, each === first ? slot.derived?.kind : SPARED, each);
        await this.hear(slot, each.run.result);
      }
      if (typeof count === 'number' || slot.index + 1 !== PACE_SEEDS) return;
      const bySeeds = ((seeds - tally.seeds) * (this.elapsedMs - fromMs)) / tally.seeds;
      jobs.start(jobsThatPay(count.prepareMs, Math.min(bySeeds, timeMs - this.elapsedMs)), config);
    };
    // Results are taken in the order of the runs, so that nothing that is reported depends on the jobs.
    let turn = Promise.resolve();
    const run = ([slot]: readonly Slot[]): Promise<void> => {
      const plan = search.planOf(slot!);
      const ofWorker = jobs.run(plan, this.lastMs);
      turn = turn.then(() => take(slot!, plan, ofWorker));
      return turn;
    };
    if (typeof count === 'number') jobs.start(Math.min(count, seeds), config);
    await runSearch(search, { width: () => jobs.count * RUNS_AHEAD || 1, run, isOver }).finally(() => jobs.stop());
  }

  /** There are no runs if the time limit has cut the first one off. */
  private async settle(
    plan: RunPlan,
    sparedName: string,
    first: () => Promise<RunResult>,
  ): Promise<readonly ConfirmedRun[]> {
    const settled = await settle(plan, {
      waivers: this.accepted.inForce,
      sparedName,
      run: async (each, isOwed) => ({
        result: await (this.givenRun?.(each) ??
          (isOwed ? runHere(this.system, each, false).then(({ result }) => result) : first())),
        wallMs: 0,
      }),
      // A new failure is shrunk and recorded next, and those runs confirm it.
      confirm: async () => null,
    }).catch(ignoreOutOfTime);
    if (settled === undefined) this.tally.unfinished++;
    return settled ?? [];
  }

  /** After an interrupt or the end of the time, a failure or a doubt that a worker has returned counts, although its turn has not come. */
  private async hearArrived(slot: Slot, ofWorker: Promise<RunResult | undefined>): Promise<void> {
    const result = await Promise.race([ofWorker, undefined]);
    if (!this.hasComparedJobs || this.jobs.count === 0 || (this.mustStop && !this.isInterrupted)) return;
    if (result === undefined || !isInQuestion(outcomeAlone(result, this.accepted.inForce))) return;
    this.tally.addBeside(result, NOT_ACCEPTED, runName(result.plan));
    if (this.all || this.findings.list.length === 0) await this.hear(slot, result);
  }

  /** A config may give the workers another system, as when a variable has changed. So their first run is also made here. */
  private async resultOf(plan: RunPlan, ofWorker: Promise<RunResult | undefined>): Promise<RunResult> {
    const trusted = this.hasComparedJobs && this.jobs.count > 0 ? await ofWorker : undefined;
    if (trusted !== undefined) return trusted;
    const beganMs = performance.now();
    const { result } = await runHere(this.system, plan, false, this.lastMs);
    this.longestRunMs = Math.max(this.longestRunMs, performance.now() - beganMs);
    if (this.hasComparedJobs || this.jobs.count === 0) return result;
    this.hasComparedJobs = true;
    if ((await ofWorker)?.traceHash !== result.traceHash) this.jobs.stop();
    return result;
  }

  private async hear({ seed, derived }: Slot, result: RunResult): Promise<void> {
    const { tally, budget } = this;
    // Once a search without a last seed goes around a failure, a range of seeds no longer gives the same runs.
    this.isOwnOrder ||= budget.seeds === Infinity && result.plan.avoids !== undefined;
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
    if (this.isInterrupted)
      throw new NothingProved(`interrupted after ${countText(tally.seeds, 'run')}, with no failure so far`);
    if (tally.seeds === 0 && this.isLate && !(races && hasSearched(races))) throw new OutOfTime('the first runs');
    const { firstRun } = this.system;
    if (firstRun?.noWork) throw new NothingProved(noWorkText(firstRun));
    if (this.only === 'races' && !hasSearched(races!)) throw new NothingProved('the search for races tried nothing');
    const sums = { ...tally.end(budget.isReplay || this.only === 'races'), ...(races && { races }) };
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
