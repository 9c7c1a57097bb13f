import { once } from 'node:events';
import type { RunFeedback } from '../../engine/deriver.ts';
import { isInQuestion } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isLost } from '../../plan/result.ts';
import { runTitle } from '../../plan/run-name.ts';
import type { Accepted } from '../known-failures/accepted.ts';
import { type OwedRun, owedRuns } from '../known-failures/accepted-later.ts';
import { wasAccepted } from '../known-failures/accepted-runs.ts';
import { rangesOf, type Slot } from '../order.ts';
import { SecondRuns, sameOutcome, secondRun } from '../settle/second-run.ts';
import { decidingRun, type FirstRun, outcomeAlone, type Settled, settle } from '../settle/settle.ts';
import { SPARED } from '../settle/spared-runs.ts';
import { type CampaignStore, FIRST_INDEX } from '../storage/database/campaign-store.ts';
import type { RunRow } from '../storage/database/rows.ts';
import { asUnrepeated } from '../storage/run-row.ts';
import { settledRow } from '../storage/settled-row.ts';
import { GENERATION } from '../strategy.ts';
import { GRACE_MS } from '../time-limit.ts';
import { type CampaignEngine, type RangeJob, runSingle, workersOf } from '../workers/engine.ts';
import type { PoolRun } from '../workers/pool.ts';
import { announceWait } from '../workers/run-progress.ts';
import type { ExplainRequest } from '../workers/worker-protocol.ts';
import { InOrder, type TakeOver } from './in-order.ts';
import { runSearch } from './loop.ts';
import type { Search } from './search.ts';

/** A run of this length shows in the lines of progress, where its second run would look like a mistake. */
const SLOW_MS = 10_000;

/** Results wait no longer than this, so a killed campaign loses less than a second of them. */
const FLUSH_MS = 400;
/** A run that the time has cut off may hang if it had taken so many times as long as the longest that has ended. */
const HANG_FACTOR = 2;

/** Hears of the first run of each failure. */
export interface FailureNews {
  /** For any first run, so that a failure can be compared with a passed run whose second run still waits. */
  heard(run: PoolRun): void;
  /** Before a second run that only checks that runs repeat. */
  sampled(run: PoolRun): void;
  /** Before its second run. It may ask for that run to explain the failure. */
  found(run: PoolRun): ExplainRequest | undefined;
  explained(index: number, first: PoolRun, explained: unknown): void;
}

export interface CampaignTask {
  /** Without one, nothing is kept, and the campaign cannot be resumed. */
  readonly store?: CampaignStore;
  /** Key of the campaign in the store, and its name on a queue. */
  readonly id: number;
  readonly name: string;
  readonly search: Search;
  readonly engine: CampaignEngine;
  /** How whoever runs a seed makes its plan. */
  readonly plans: { readonly strategy: string; readonly unrestricted: boolean; readonly profile?: string };
  /** Asked before each range: whether no more are to be handed out, since the time is over. */
  readonly isOver: () => boolean;
  /** Whether nobody waits for the first runs that are under way. */
  readonly isAnswered?: () => boolean;
  /** The end of the time, by `performance.now()`. Soon after it, the runs under way are cut off, unless one is owed. */
  readonly endsMs?: number;
  readonly news?: FailureNews;
  /** Ends everything at once; what has a result is stored. */
  readonly signal: AbortSignal;
  readonly accepted?: Accepted;
  /** With this, each run lists the files that its worker has read in that release. */
  readonly filesOf?: string | undefined;
  /** Heard for each run when it goes to the store; `run` has what a bundle needs. */
  readonly onRun?: (row: RunRow, run: PoolRun) => void;
  /** Gets all runs of each plan, in order, and keeps its worker waiting. Whoever takes them must also repeat failures, as no run gets a second one here. */
  readonly takeOver?: TakeOver;
}

export interface CampaignEnd {
  /** Whether every run of the campaign is stored. */
  readonly complete: boolean;
  /** The time ran out while ranges waited for a worker. */
  readonly isAbandoned?: true;
  /** The time ran out, or the answer came, while runs were under way. The engine is closed then. */
  readonly isCutOff?: true;
  /** Plans that are not stored, because the run behind their accepted failure had not ended. */
  readonly owed?: number | undefined;
  /** Runs that the time limit has cut off. */
  readonly unfinished?: number | undefined;
  /** One of them had taken far longer than any run that has ended. */
  readonly mayHang?: boolean | undefined;
  /** Seeds that ran before their turn, and are not stored although they have failed or left something open. */
  readonly unjudged?: number | undefined;
  /** The index after the last stored one. */
  readonly storedTo: number;
}

/**
 * Runs what is missing of a campaign and stores it. Each result goes under its index, so neither the number of workers
 * nor the engine, nor where an earlier session was killed, shows in what is stored.
 */
export class Coordinator {
  /** The real time of each plan's first run, and of the further runs for it. */
  readonly spentMs = { search: 0, further: 0 };
  private readonly task: CampaignTask;
  private readonly stored: Set<number>;
  private readonly broken = new AbortController();
  private waiting: RunRow[] = [];
  /** The rows of an earlier session that were read last, by index. */
  private earlier = new Map<number, RunRow>();
  /** Failed runs that wait for their second run, by index. */
  private readonly failedOnce = new Map<number, { readonly slot: Slot; readonly first: FirstRun }>();
  /** The indexes of the plans that are not settled yet, and need a run behind their accepted failure. */
  private readonly owing = new Set<number>();
  /** The first runs of seeds that have begun before their turn, by seed. */
  private readonly ahead = new Map<number, Promise<readonly PoolRun[]>>();
  private readonly aheadInQuestion = new Set<number>();
  private readonly jobsUnderWay = new Set<{ readonly beganMs: number; readonly isFirst: boolean }>();
  /** The longest time from the start of a range of first runs to its results. */
  private longestMs = 0;
  private mayHang = false;
  private firstRunsUnderWay = 0;
  private unfinished = 0;
  /** The failures that an earlier session could not repeat. */
  private readonly unrepeated: ReadonlyMap<number, RunRow>;
  private failure: unknown;
  private storeBroken = false;
  private isAbandoned = false;
  private hasWithdrawn = false;
  private isCutOff = false;
  private readonly secondRuns = new SecondRuns();
  private readonly inOrder: InOrder | undefined;

  constructor(task: CampaignTask) {
    this.task = task;
    this.inOrder = task.takeOver && new InOrder(task.takeOver);
    this.stored = task.store?.storedIndexes(task.id) ?? new Set();
    this.unrepeated = new Map(task.store?.unrepeated(task.id).map((row) => [row.index, row]));
  }

  /** Rethrows what ended it early: the engine's refusal, or the store's. What had a result by then is stored. */
  async run(): Promise<CampaignEnd> {
    const { search, engine, isOver } = this.task;
    const signal = AbortSignal.any([this.task.signal, this.broken.signal]);
    const timer = setInterval(() => {
      this.flushOrFail();
      this.keepTime();
    }, FLUSH_MS);
    const settlingOwed = this.settleOwed().catch((error: unknown) => this.fail(error));
    await runSearch(search, {
      width: () => engine.rangesMax,
      batch: () => engine.rangeRuns,
      run: (slots, goOn) =>
        this.runBatch(
          slots.filter((slot) => !this.recall(slot)),
          goOn,
        ),
      runAhead: (slot) => this.runAhead(slot),
      hasIdleWorker: () => this.jobsUnderWay.size < workersOf(engine),
      isOver: () => isOver() && !this.stored.has(search.count),
      signal,
    }).catch((error: unknown) => this.fail(error));
    if (!signal.aborted) await Promise.race([settlingOwed, once(signal, 'abort')]);
    clearInterval(timer);
    this.spentMs.search += engine.unfinishedMs?.('rest') ?? 0;
    this.spentMs.further += engine.unfinishedMs?.('retest') ?? 0;
    if (signal.aborted) await engine.close();
    for (const { slot, first } of this.failedOnce.values())
      this.keep(asUnrepeated(settledRow(slot, this.task.plans.strategy, [{ ...first, second: null }])), first.run);
    this.flushOrFail();
    if (this.failure !== undefined) throw this.failure;
    await this.inOrder?.finish();
    return this.end();
  }

  private end(): CampaignEnd {
    const { isDone, count } = this.task.search;
    const complete = isDone && this.stored.size === count && this.owing.size === 0;
    if (complete) return { complete, storedTo: count };
    const { isCutOff } = this;
    let storedTo = 0;
    for (const index of this.stored) storedTo = Math.max(storedTo, index + 1);
    const owed = this.owing.size;
    const unjudged = [...this.aheadInQuestion].filter((seed) => this.ahead.has(seed)).length;
    const isAbandoned =
      this.isAbandoned ||
      (this.hasWithdrawn && ((storedTo === 0 && !isCutOff) || this.task.engine.isDeserted === true));
    return {
      complete,
      storedTo,
      ...(owed > 0 && { owed }),
      ...(unjudged > 0 && { unjudged }),
      ...(this.unfinished > 0 && { unfinished: this.unfinished }),
      ...(this.mayHang && { mayHang: true }),
      ...(isAbandoned && { isAbandoned }),
      ...(isCutOff && { isCutOff }),
    };
  }

  private fail(error: unknown): void {
    this.failure ??= error;
    this.broken.abort();
  }

  /** When the time is over, no further run begins, and nobody waits for a worker that is yet to come. */
  private keepTime(): void {
    const { engine, isOver, endsMs = Infinity } = this.task;
    if (!isOver()) return;
    engine.withdraw?.();
    this.isAbandoned = engine.isDeserted === true;
    this.isCutOff = performance.now() >= endsMs + GRACE_MS && this.owing.size === 0;
    if (this.isCutOff) {
      const suspectBeforeMs = performance.now() - HANG_FACTOR * this.longestMs;
      this.unfinished ||= this.firstRunsUnderWay;
      this.mayHang ||= [...this.jobsUnderWay].some(({ beganMs, isFirst }) => isFirst && beganMs < suspectBeforeMs);
    }
    this.isCutOff ||= this.task.isAnswered?.() === true && this.owing.size + this.failedOnce.size === 0;
    if (this.isAbandoned || this.isCutOff) this.broken.abort();
  }

  /** Whether an earlier session has stored this run. The search then learns from its row. */
  private recall(slot: Slot): boolean {
    const { search, store, id } = this.task;
    const { index } = slot;
    if (store === undefined || !this.stored.has(index) || this.unrepeated.has(index)) return false;
    if (!search.learns) return true;
    if (!this.earlier.has(index))
      this.earlier = new Map(store.runs(id, index, index + GENERATION).map((row) => [row.index, row]));
    search.report(slot, outcomeOf(this.earlier.get(index)!));
    return true;
  }

  private async runAhead(slot: Slot): Promise<void> {
    const [run] = await this.ahead.set(slot.seed, this.firstRuns([slot])).get(slot.seed)!;
    if (run && isInQuestion(outcomeAlone(run.result, this.task.accepted?.inForce ?? [])))
      this.aheadInQuestion.add(slot.seed);
  }

  private runBatch(slots: readonly Slot[], goOn: () => void): Promise<unknown> {
    const isAhead = ({ seed, derived }: Slot): boolean => derived === undefined && this.ahead.has(seed);
    const fresh = rangesOf(slots.filter((slot) => !isAhead(slot)));
    const settling = fresh.map((range) => this.settleRange(range, this.firstRuns(range), goOn));
    for (const slot of slots.filter(isAhead)) {
      settling.push(this.settleRange([slot], this.ahead.get(slot.seed)!, goOn));
      this.ahead.delete(slot.seed);
    }
    return Promise.all(settling);
  }

  private firstRuns(range: readonly Slot[]): Promise<readonly PoolRun[]> {
    const { name, plans, search } = this.task;
    const { scenario, variant, seed, index, derived } = range[0]!;
    this.firstRunsUnderWay += range.length;
    return this.runJob({
      campaign: name,
      firstIndex: index,
      count: range.length,
      source: derived
        ? { kind: 'plans', plans: range.map((slot) => search.planOf(slot)) }
        : { kind: 'seeds', scenario, variant, seedFrom: seed, ...plans },
      priority: 'rest',
    }).finally(() => (this.firstRunsUnderWay -= range.length));
  }

  /** A further run for an index. Its name tells it from the first one on a queue. */
  private furtherRun(index: number, plan: RunPlan, explain?: ExplainRequest): Promise<PoolRun> {
    const job = { campaign: `${this.task.name}/again`, firstIndex: Math.abs(index), explain };
    return runSingle({ run: (each) => this.runJob(each) }, plan, job);
  }

  private async runJob(job: RangeJob): Promise<readonly PoolRun[]> {
    const begun = { beganMs: performance.now(), isFirst: job.priority !== 'retest' };
    this.jobsUnderWay.add(begun);
    const runs = await this.task.engine
      .run({ ...job, filesOf: this.task.filesOf })
      .finally(() => this.jobsUnderWay.delete(begun));
    if (begun.isFirst && runs.length > 0) this.longestMs = Math.max(this.longestMs, performance.now() - begun.beganMs);
    for (const { wallMs } of runs) this.spentMs[job.priority === 'retest' ? 'further' : 'search'] += wallMs;
    return runs;
  }

  private async settleRange(
    range: readonly Slot[],
    running: Promise<readonly PoolRun[]>,
    goOn: () => void,
  ): Promise<void> {
    const runs = await running;
    this.hasWithdrawn ||= runs.length === 0;
    await Promise.all(runs.map((run, at) => this.settleSlot(range[at]!, run, goOn)));
  }

  private async settleSlot(slot: Slot, firstRun: PoolRun, goOn: () => void): Promise<void> {
    const { search, plans, accepted } = this.task;
    let isReported = false;
    const settled = await settle(firstRun.result.plan, {
      acceptedFailures: accepted?.inForce ?? [],
      sparedName: `${SPARED}-${slot.index}`,
      run: async (plan, isOwed) => (isOwed ? this.furtherRun(slot.index, plan) : firstRun),
      confirm: (first, owesRun) => {
        if (owesRun) this.owing.add(slot.index);
        const mayBeStored = !first.isAccepted || !this.owing.has(slot.index);
        if (first.result.verdict === 'failed' && mayBeStored) this.failedOnce.set(slot.index, { slot, first });
        const second = this.again(slot, first);
        // Explaining a failure can take several times its run, and tells the search nothing more.
        if (first.result.verdict === 'failed' && !this.owing.has(slot.index)) {
          search.report(slot, outcomeOf(settledRow(slot, plans.strategy, [{ ...first, second: null }])));
          isReported = true;
          goOn();
        }
        return second;
      },
    });
    const row = settledRow(slot, plans.strategy, settled);
    if (!isReported) search.report(slot, outcomeOf(row));
    this.keepSettled(row, settled);
    await this.inOrder?.add(slot, settled);
  }

  /** These runs are stored below index 0, because the search must learn from the rows of its own runs what it learned before. */
  private async settleOwed(): Promise<void> {
    const { store, id, accepted } = this.task;
    if (store === undefined) return;
    const owed = owedRuns(store, id, accepted);
    for (const { index } of owed) this.owing.add(index);
    const free = (store.runs(id, FIRST_INDEX, -1).at(-1)?.index ?? FIRST_INDEX - 1) + 1;
    // A failure that was not repeated is settled anew in its own turn.
    const due = owed.filter(({ index }) => !this.unrepeated.has(index)).slice(0, -free);
    await Promise.all(due.map((each, at) => this.settleLate(each, free + at)));
  }

  private async settleLate({ index, name, plan }: OwedRun, place: number): Promise<void> {
    const slot = { scenario: plan.scenario, variant: plan.variant, seed: plan.seed, index: place };
    const settled = await settle(plan, {
      acceptedFailures: this.task.accepted!.inForce,
      sparedName: name,
      run: (each) => this.furtherRun(place, each),
      confirm: (first) => this.again(slot, first),
    });
    this.owing.delete(index);
    this.keepSettled({ ...settledRow(slot, this.task.plans.strategy, settled), origin: name }, settled);
  }

  private keepSettled(row: RunRow, settled: Settled): void {
    const { run, second } = decidingRun(settled);
    this.keep(row, run);
    if (second?.explained === undefined) return;
    // A row that replaces another takes the explanation of that one away.
    this.flushOrFail();
    this.task.news?.explained(row.index, run, second.explained);
  }

  private keep(row: RunRow, run: PoolRun): void {
    this.failedOnce.delete(row.index);
    this.owing.delete(row.index);
    this.waiting.push(row);
    this.task.onRun?.(row, run);
  }

  /** The second run of R28 where this one needs it. */
  private async again({ index }: Slot, { run, result, isAccepted }: FirstRun): Promise<PoolRun | null> {
    if (this.task.takeOver) return null;
    this.task.news?.heard(run);
    const earlier = this.unrepeated.get(index);
    if (earlier !== undefined && !isLost(result) && JSON.parse(earlier.planJson).derived === result.plan.derived) {
      const { traceHash, events } = earlier;
      const before = { ...run.result, traceHash, events, verdict: 'failed' } as const;
      // One that repeats goes on to the run that explains and records it.
      if (!sameOutcome(before, run.result)) return { ...run, result: before };
    }
    const reason = this.secondRuns.reasonFor(index, result, isAccepted);
    if (reason === undefined) return null;
    if (reason === 'sample') this.task.news?.sampled(run);
    if (reason === 'sample' && run.wallMs >= SLOW_MS)
      announceWait(`running ${runTitle(result.plan)} a second time, to check that runs repeat`);
    const explain = reason === 'first' ? this.task.news?.found({ ...run, result }) : undefined;
    if (explain !== undefined && this.task.isOver()) this.task.engine.withdraw?.();
    return secondRun(result, explain, (plan, request) => this.furtherRun(index, plan, request));
  }

  /** Stores what waits. A store that refuses ends the campaign. */
  private flushOrFail(): void {
    if (this.waiting.length === 0 || this.storeBroken) return;
    const rows = this.waiting;
    this.waiting = [];
    try {
      this.task.store?.putRuns(this.task.id, rows);
      for (const { index } of rows) if (index >= 0) this.stored.add(index);
    } catch (error) {
      this.storeBroken = true;
      this.fail(error);
    }
  }
}

const outcomeOf = (row: RunRow): RunFeedback =>
  row.planJson === '' ? row : { ...row, isAccepted: wasAccepted(row), plan: JSON.parse(row.planJson) };
