/** Runs everything that a policy asks of one shard, side by side, and records it. Nothing is judged here. */

import { signatureOf } from '../../campaign/known-failures/signature.ts';
import { variationOf } from '../../campaign/reduce/retest/variations.ts';
import { widerWindow } from '../../campaign/search/window.ts';
import { TIMER_MS_MAX } from '../../campaign/time-limit.ts';
import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isInShard, shareOfShard } from '../../plan/shard.ts';
import { withoutResolve } from '../../plan/without.ts';
import { durationText } from '../../report/duration.ts';
import { countText } from '../../report/explain/words.ts';
import { runWords } from '../../report/failure.ts';
import type { TextOutput } from '../../report/text-output.ts';
import type { Engine } from '../runner/engine.ts';
import { ExplainRequests } from '../runner/explain-requests.ts';
import { searchFirst } from '../runner/races.ts';
import type { Builds } from './builds.ts';
import { huntCanaries } from './canaries.ts';
import { plannedRetests, retestCorpus } from './corpus.ts';
import { Estimate } from './estimate.ts';
import { FURTHER_PER_SEED_MAX } from './further-seeds.ts';
import { FIRST_PLACE, type GateRecords } from './records.ts';
import { controlledPlaces, type RepairControl } from './repair-controls.ts';
import { type GateSearch, searchesOf, sizeOfShard, TIMED_SEEDS_MIN } from './searches.ts';
import { RunStream } from './stream.ts';
import type { GateWork } from './work.ts';

interface Setting {
  readonly work: GateWork;
  readonly records: GateRecords;
  readonly builds: Builds;
  readonly workers: CampaignEngine;
  /** For the few runs that this process has to watch itself. */
  readonly own: Engine;
  readonly out: TextOutput;
  onFailure(result: RunResult): void;
  onProgress(state: {
    readonly done: number;
    readonly total: number;
    readonly latest: string;
    readonly left: string;
  }): void;
}

export class GateCampaign {
  private readonly setting: Setting;
  private readonly stream: RunStream;
  private readonly searches: readonly GateSearch[];
  private readonly controlled: readonly number[];
  private readonly total: number;
  private readonly estimate: Estimate | undefined;
  private hasFailed = false;
  private done = 0;
  private latest = '';
  /** The `time` of a policy begins when the scenarios have ended. */
  private searchEndsMs = Infinity;

  constructor(setting: Setting) {
    const { work, records, workers } = setting;
    const { shard } = records;
    const { random } = work.policy;
    const searched = random ? sizeOfShard(random, shard) * work.strategies.length * work.searched.length : 0;
    this.setting = setting;
    this.controlled = controlledPlaces(work.plans).filter((place) => isInShard(place, shard));
    this.total = shareOfShard(work.plans.length + work.twins.length, shard) + this.controlled.length + searched;
    this.stream = new RunStream({
      ...setting,
      engine: workers,
      acceptedFailures: work.acceptedFailures,
      durability: work.policy.durability,
      // The merge of several shards explains each failure once.
      ...(shard.count === 1 && {
        explaining: { requests: new ExplainRequests(setting.own.versions), plans: this.total },
      }),
      onFailure: (result) => {
        this.estimate?.addFailure(signatureOf(result));
        setting.onFailure(result);
        // No second run can make the gate pass after this, and explaining the failure takes several runs.
        if (!this.hasFailed && shard.count === 1) this.say('the verdict is FAILED, because a run has failed');
        this.hasFailed = true;
      },
      onRun: ({ wallMs }, purpose) => {
        this.estimate?.addRun(purpose, wallMs);
        this.showProgress();
      },
    });
    // Workers behind a queue come and go.
    const size = { runs: this.total, jobs: this.stream.workers, searchMs: (random?.time ?? 0) / 1_000 };
    if (workers.name === 'local') this.estimate = new Estimate({ ...size, retests: plannedRetests(work, shard) });
    const isLate = (): boolean => performance.now() >= this.searchEndsMs;
    this.searches = searchesOf({ work, shard, stream: this.stream, isLate, onCounted: (result) => this.count(result) });
  }

  /** Fills the records. Runs that nobody needs any more may still be under way afterwards. */
  async run(): Promise<void> {
    const { work, records, builds } = this.setting;
    const beganMs = performance.now();
    const limitMs = (work.policy.time_max ?? Infinity) / 1_000;
    const late = Promise.withResolvers<void>();
    const giveUp = (): void => {
      records.isOutOfTime = true;
      late.resolve();
    };
    const timer = limitMs < TIMER_MS_MAX ? setTimeout(giveUp, limitMs) : undefined;
    try {
      await Promise.race([this.runAll(), late.promise]);
    } finally {
      clearTimeout(timer);
    }
    records.seeds = this.searches.length === 0 ? 0 : Math.min(...this.searches.map(({ search }) => search.seeds));
    records.builds = builds.of(work.systems);
    records.wallMs = performance.now() - beganMs;
  }

  private async runAll(): Promise<void> {
    const { work, records } = this.setting;
    const { stream, searches } = this;
    // A damaged binary is reported before any run, and the workers find the others in the cache.
    for (const binary of addedSystems().flatMap((system) => system.binaries?.() ?? [])) binary.code();
    if (records.shard.index === 0) await this.runInThisProcess();
    this.announce();
    const passes = work.plans.map((plan, place) =>
      isInShard(place, records.shard) ? this.passOf(plan, place) : undefined,
    );
    const beginTime = (): void => {
      this.searchEndsMs = performance.now() + (work.policy.random?.time ?? Infinity) / 1_000;
    };
    const others = Promise.all([
      Promise.all([...passes, this.runTwins(), this.runControls()]).then(beginTime),
      ...searches.map((search) => search.run()),
      huntCanaries({ work, stream, records, passes, searches }),
    ]);
    await Promise.all([others, retestCorpus(work, stream, records, others, () => this.estimate?.endRetest())]);
    await stream.confirmed();
    const further = searches.reduce((sum, each) => sum + each.further, 0);
    if (further > 0)
      this.say(`${countText(further, 'further seed')} ran, because accepted failures had cut others short`);
  }

  /** These keep this process too busy to serve workers, so they come first. */
  private async runInThisProcess(): Promise<void> {
    const { work, records, out, own } = this.setting;
    const found: RunPlan[] = [];
    for (const system of work.policy.random?.races === false ? [] : work.searched) {
      const search = await searchFirst(
        system,
        out,
        () => records.isOutOfTime,
        ({ plan }) => void found.push(plan),
      );
      if (search !== undefined) records.races.push({ system: system.id, ...search });
    }
    for (const [at, probe] of (work.config?.probes(work.from) ?? []).entries())
      this.stream.add(await probe(await own.runPlan()), FIRST_PLACE.probes + at);
    // The findings run again, and are then accepted or reported like any other failure.
    await Promise.all(found.map((plan, at) => this.stream.settle(plan, FIRST_PLACE.races + at)));
  }

  private async passOf(plan: RunPlan, place: number): Promise<RunPlan | null> {
    let { result, known } = await this.stream.settle(plan, place);
    this.count(result);
    // A run with a known failure does not count for its scenario, so a variation takes its place.
    for (let at = 0; known !== undefined && !plan.isBaseline && at < FURTHER_PER_SEED_MAX; at++) {
      const further = FIRST_PLACE.furtherScenarios + place * FURTHER_PER_SEED_MAX + at;
      ({ result, known } = await this.stream.settle(variationOf(plan, at + 1), further));
    }
    return result.verdict === 'passed' ? result.plan : null;
  }

  private async runTwins(): Promise<void> {
    const { work, records } = this.setting;
    const own = work.twins.filter((_, at) => isInShard(work.plans.length + at, records.shard));
    records.twins = await Promise.all(own.map(async (plan) => this.count((await this.stream.run(plan)).result)));
  }

  private async runControls(): Promise<void> {
    const { work, records } = this.setting;
    const control = async (place: number): Promise<RepairControl> => {
      const { result } = await this.stream.run(withoutResolve(work.plans[place]!));
      const { verdict, reason } = this.count(result);
      return { place, verdict, reason };
    };
    records.controls = await Promise.all(this.controlled.map(control));
  }

  private announce(): void {
    const { work, workers } = this.setting;
    if (work.policy.durability === 'none' && work.searched.some(({ firstRun }) => firstRun?.hasFailed))
      this.say(
        'with "durability: none", the run without faults counts only if it fails again when a power loss keeps all writes',
      );
    const timeUs = work.policy.random?.time;
    if (timeUs !== undefined)
      this.say(
        `the search will take ${durationText(timeUs)}, or as long as ${TIMED_SEEDS_MIN} seeds need, and then finish the runs that it has begun`,
      );
    const window = this.searches.find(({ search }) => search.learns)?.search.window;
    const wider = window && workers.name === 'local' && widerWindow(window, this.stream.workers);
    if (wider)
      this.say(
        `the search begins with ${countText(window, 'run')} at a time, so some workers will wait; more runs, or "window: ${wider}" under random, would use them`,
      );
  }

  private count(result: RunResult): RunResult {
    if (this.done === this.total) return result;
    this.latest = `${runWords(result.plan)} ${result.verdict}`;
    this.done++;
    this.estimate?.addPlannedRun();
    this.showProgress();
    return result;
  }

  private showProgress(): void {
    const { done, total, latest, estimate } = this;
    const timeMs = (this.setting.work.policy.random?.time ?? 0) / 1_000;
    const searchedMs = Math.max(0, timeMs - (this.searchEndsMs - performance.now()));
    this.say(estimate?.announcement(searchedMs));
    this.setting.onProgress({ done, total, latest, left: estimate?.leftText(searchedMs) ?? '' });
  }

  private say(line: string | undefined): void {
    if (line !== undefined) this.setting.out.stderr(`gate: ${line}\n`);
  }
}
