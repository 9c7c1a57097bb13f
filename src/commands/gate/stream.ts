/** Every run of a gate goes through this stream, so a free worker gets the next one of whatever kind. */

import { randomUUID } from 'node:crypto';
import { NOT_ACCEPTED } from '../../campaign/known-failures/acceptance.ts';
import type { AcceptedFailure } from '../../campaign/known-failures/failure-key.ts';
import { SecondRuns, secondRun } from '../../campaign/settle/second-run.ts';
import { type FirstRun, settle } from '../../campaign/settle/settle.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import { type CampaignEngine, type GateRequest, runSingle, workersOf } from '../../campaign/workers/engine.ts';
import { hashOf } from '../../campaign/workers/expand.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import { isExpected } from '../../plan/expected.ts';
import type { Acceptance } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { ExplainRequests } from '../runner/explain-requests.ts';
import type { Builds } from './builds.ts';
import { keepingWrites } from './durability.ts';
import type { Purpose } from './estimate.ts';
import type { GatePolicy } from './policy/policy.ts';
import { FIRST_PLACE, type GateRecords, packRuns, unpackRuns } from './records.ts';
import { type GatedRun, gatedRun } from './runs.ts';

export interface StreamSetting {
  readonly engine: CampaignEngine;
  readonly records: GateRecords;
  readonly builds: Builds;
  readonly acceptedFailures: readonly AcceptedFailure[];
  readonly durability?: GatePolicy['durability'];
  /** With this, the second run of a new failure also records and explains it. `plans` is how many the gate expects. */
  readonly explaining?: { readonly requests: ExplainRequests; readonly plans: number };
  /** Hears of an unexpected failure at once, before its second run. */
  onFailure(result: RunResult): void;
  onRun(run: PoolRun, purpose: Purpose): void;
}

interface RunOptions extends Pick<GateRequest, 'endsAtMs'> {
  /** Other runs depend on it, so it goes before those that wait. */
  readonly isUrgent?: boolean;
  /** A canary may be the candidate's own binary, and what only it has reached was not tested. */
  readonly isCanary?: boolean;
  readonly isRetest?: boolean;
  readonly explain?: ExplainRequest | undefined;
}

/** The first run of a settled plan. */
export type Ended = Pick<FirstRun, 'result' | 'isAccepted' | 'known'>;

export class RunStream {
  private readonly setting: StreamSetting;
  /** A gate trusts no result that an earlier one has left in a queue. */
  private readonly name = `gate-${randomUUID()}`;
  private readonly seconds = new SecondRuns();
  /** By the hash of a plan: what the accepted failures make of its run. */
  private readonly settling = new Map<string, Promise<Acceptance>>();
  private readonly ahead = new Map<string, Promise<PoolRun>>();
  private readonly waiting: (() => void)[] = [];
  /** The plans with a new failure. Nobody waits for their second runs before the end. */
  private readonly confirming: Promise<unknown>[] = [];
  private underWay = 0;
  private count = 0;

  constructor(setting: StreamSetting) {
    this.setting = setting;
  }

  get workers(): number {
    return workersOf(this.setting.engine);
  }

  get idleWorkers(): number {
    return Math.max(0, this.workers - this.underWay);
  }

  /** One run that does not count by itself, such as that of a retest or a canary. */
  async run(
    plan: RunPlan,
    { isUrgent = false, isCanary = false, isRetest = false, endsAtMs, explain }: RunOptions = {},
  ): Promise<PoolRun> {
    const { engine, builds, records, durability, onRun } = this.setting;
    if (isUrgent || this.underWay < engine.rangesMax) this.underWay++;
    else await new Promise<void>((begin) => this.waiting.push(begin));
    // The checks of an explanation run other plans than the gate has.
    const filesOf = isCanary || explain ? undefined : builds.candidateOf(plan.system)?.release;
    const run = await runSingle(engine, durability === 'none' ? keepingWrites(plan) : plan, {
      campaign: this.name,
      firstIndex: this.count++,
      priority: isUrgent ? 'retest' : 'rest',
      explain,
      gate: { filesOf, reachedFor: filesOf === undefined ? undefined : this.name, endsAtMs },
    });
    this.release();
    builds.add(plan.system, run.files);
    if (run.code !== undefined) records.code.push(run.code);
    this.setting.explaining?.requests.heard(run);
    onRun(run, isRetest ? 'retest' : explain ? 'explanation' : 'search');
    return run;
  }

  /** Makes the first run of a plan that will be settled later. */
  async runAhead(plan: RunPlan): Promise<void> {
    const hash = hashOf(plan);
    if (!this.settling.has(hash) && !this.ahead.has(hash)) await this.ahead.set(hash, this.run(plan)).get(hash);
  }

  /** Settles a plan, unless an equal one came before it, and records it at its place. */
  async settle(plan: RunPlan, place: number): Promise<Ended> {
    const { records } = this.setting;
    const hash = hashOf(plan);
    records.places.push([place, hash]);
    if (!this.settling.has(hash)) this.settling.set(hash, this.settleOrFail(plan, place, hash));
    const { isAccepted, known } = await this.settling.get(hash)!;
    return { result: unpackRuns(records.settled[hash]!)[0]!.result, isAccepted, known };
  }

  /** Records a run that this process has made itself. */
  add(gated: GatedRun, place: number): void {
    const hash = hashOf(gated.result.plan);
    this.setting.records.places.push([place, hash]);
    this.setting.records.settled[hash] = packRuns([gated]);
  }

  /** To be called when all other runs have ended. It waits for the second runs that explain failures. */
  async confirmed(): Promise<void> {
    await Promise.all(this.confirming);
  }

  /** Returns as soon as the first run has failed unexpectedly, because explaining that can take several times as long. */
  private settleOrFail(plan: RunPlan, place: number, hash: string): Promise<Acceptance> {
    const failed = Promise.withResolvers<Acceptance>();
    const settling: Promise<Acceptance> = this.settleNew(plan, place, hash, () => {
      this.confirming.push(settling);
      failed.resolve(NOT_ACCEPTED);
    });
    return Promise.race([settling, failed.promise]);
  }

  private async settleNew(plan: RunPlan, place: number, hash: string, goOn: () => void): Promise<Acceptance> {
    const { acceptedFailures, records, onFailure } = this.setting;
    let isBehindAccepted = false;
    const settled = await settle(plan, {
      acceptedFailures,
      // Equal plans at different places must give equal records, so the name does not come from the place.
      sparedName: `${SPARED}-${plan.derived?.split('-').at(-1) ?? plan.seed}`,
      run: (each, isOwed) => (isOwed ? this.run(each, { isUrgent: true }) : (this.ahead.get(hash) ?? this.run(each))),
      confirm: async (first, owesRun) => {
        const { result, isAccepted } = first;
        const isOpen = result.verdict === 'failed' && !isAccepted && !isExpected(result);
        isBehindAccepted ||= owesRun;
        if (isOpen) {
          onFailure(result);
          // The failure stays if the time runs out before its second run has ended.
          records.settled[hash] = packRuns([gatedRun({ ...first, second: null })]);
          if (!isBehindAccepted) goOn();
        }
        const reason = this.seconds.reasonFor(place, result, isAccepted);
        return reason === undefined ? null : this.again(first, isOpen && reason === 'first');
      },
    });
    this.ahead.delete(hash);
    const isFurtherOfShard = records.shard.count > 1 && place >= FIRST_PLACE.furtherSeeds && place < FIRST_PLACE.probes;
    const runs = settled
      .map(gatedRun)
      .map((each) => ({ ...each, run: { ...each.run, ...(isFurtherOfShard && { isFurtherOfShard }) } }));
    records.settled[hash] = packRuns(runs);
    const { isAccepted, known } = settled[0];
    return { isAccepted, known };
  }

  private async again({ run, result }: FirstRun, isNew: boolean): Promise<PoolRun> {
    const { records, explaining } = this.setting;
    const searchMs =
      ((explaining?.requests.usualMs ?? run.wallMs) * (explaining?.plans ?? 0)) / Math.max(1, this.workers);
    const explain = isNew ? explaining?.requests.of({ ...run, result }, searchMs) : undefined;
    const second = await secondRun(result, explain, (plan, request) =>
      this.run(plan, { isUrgent: true, explain: request }),
    );
    if (second.explained !== undefined)
      records.explained[result.traceHash] = explaining!.requests.answered(second.explained, run);
    return second;
  }

  private release(): void {
    this.underWay--;
    while (this.waiting.length > 0 && this.underWay < this.setting.engine.rangesMax) {
      this.underWay++;
      this.waiting.shift()!();
    }
  }
}
