/**
 * Notices writes that stay much slower after a fault than they were before the first one. An election or a restart often
 * cures that, so each quiet stretch is checked too.
 */

import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import { returnOf } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { broken, firstItem } from '../../sim/invariant.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Demands } from '../run/demands.ts';
import type { Failure } from './check.ts';
import { type ClusterCheck, isUnattended } from './context.ts';
import { NO_PROGRESS } from './progress.ts';
import { promised, USUAL_SLOWDOWN } from './promises.ts';
import { countPromise, hintOf, notice } from './switches.ts';

/** Another leader, or another phase of a batching timer, can add this much to a fast write. */
const NOISE_US: Us = 50 * MS;
/** Without a promise, a run waits no longer than this for back-offs to end and for nodes to catch up. */
const LISTED_AFTER_US: Us = 15 * SECOND;
const SAMPLES_MIN = 3;
const RECENT_WRITES = 9;

const STAY_SLOW: Failure = {
  site: 'writes-stay-slow',
  words: 'a typical write took {beforeUs} before the first fault, and still {afterUs} after {waitedUs} without a fault',
  switch: 'promises.slowdownMax',
};

export const SLOWDOWN: ClusterCheck = {
  meaning: 'Whenever the faults have ended, writes become nearly as fast as they were before the first.',
  failures: [STAY_SLOW],
  monitor(run, cluster) {
    if (cluster.clients === undefined || !isUnattended(run.engine.plan)) return undefined;
    const slowdown = new Slowdown(run, cluster.clients, cluster.demands);
    let isQuiet = false;
    return {
      onQuiet() {
        isQuiet = promised(run, 'slowdownMax') !== undefined;
      },
      onServing(isHit) {
        if (isQuiet && !run.engine.nemesis.hasStopped) slowdown.check(isHit);
      },
      onRecovered: () => cluster.hasDamage || slowdown.check(),
    };
  },
};

const medianOf = (writes: readonly Attempt[]): Us =>
  writes.map((each) => returnOf(each) - each.callUs).sort((one, other) => one - other)[writes.length >> 1] ??
  broken('there is no write to time');

class Slowdown {
  private readonly run: ClusterRun;
  private readonly clients: WorkloadClients;
  private readonly demands: Demands;
  /** When the first fault or action began, and when the last one began or ended. */
  private firstUs: Us | undefined;
  private lastUs: Us = 0;

  constructor(run: ClusterRun, clients: WorkloadClients, demands: Demands) {
    const { nemesis, world } = run.engine;
    this.run = run;
    this.clients = clients;
    this.demands = demands;
    const note: (typeof nemesis.endListeners)[number] = (fault) => {
      if (nemesis.kindOf(fault).ordinary === 'load' || !nemesis.fired.includes(fault.label)) return;
      this.firstUs ??= world.nowUs;
      this.lastUs = world.nowUs;
    };
    nemesis.fireListeners.push(note);
    nemesis.endListeners.push(note);
  }

  /** `isHit` is given between the faults, where the next one calls the check off. */
  check(isHit?: () => boolean): void {
    const { engine, definition } = this.run;
    const { restUsMax } = engine.subject;
    const factor = promised(this.run, 'slowdownMax');
    const isPromised = factor !== undefined;
    const beforeUs = this.usualLatency();
    // The time to acquire a lock depends on its holder.
    if (beforeUs === undefined || !engine.running || !kindOf(this.clients.workload).hasData) return;
    const telling = this.tellingWrites(isHit !== undefined || Boolean(definition.promises?.slowdownMax));
    if (telling.length === 0) return;
    if (isPromised) countPromise(engine, STAY_SLOW);
    const limitUs = Math.max(beforeUs * (factor ?? USUAL_SLOWDOWN), beforeUs + NOISE_US);
    if (medianOf(telling.slice(-SAMPLES_MIN)) <= limitUs) return;
    const waitedUs = isPromised ? restUsMax : Math.min(LISTED_AFTER_US, restUsMax);
    const afterUs = this.latencyAbove(limitUs, waitedUs, isPromised, isHit);
    if (afterUs === undefined) return;
    if (isPromised) this.demands.stall(STAY_SLOW.site, { beforeUs, afterUs, waitedUs, ...hintOf(STAY_SLOW) });
    else
      notice(
        engine,
        `writes that stayed over ${USUAL_SLOWDOWN} times as slow as before the first fault`,
        'slowdownMax',
      );
  }

  /** The first writes may have waited for the first election. */
  private usualLatency(): Us | undefined {
    const { writes } = this.clients;
    const calm = writes.filter(
      (each) => each.callUs >= returnOf(firstItem(writes)) && returnOf(each) < (this.firstUs ?? 0),
    );
    return calm.length < SAMPLES_MIN ? undefined : medianOf(calm);
  }

  /**
   * Further writes can hide what the last restart would lose, so they need a reason. The first writes after a fault are
   * often slow, and are such a reason only between the faults, or if the config itself names the promise.
   */
  private tellingWrites(hasFirst: boolean): Attempt[] {
    const since = this.clients.writes.filter(({ callUs }) => callUs >= this.lastUs);
    return since.filter(({ callUs }) => hasFirst || callUs >= returnOf(firstItem(since)));
  }

  /** Lets the clients work until their writes are fast again. Returns the latency if that does not happen in time. */
  private latencyAbove(limitUs: Us, forUs: Us, isPromised: boolean, isHit = () => false): Us | undefined {
    const { clients, demands } = this;
    const earlier = clients.writes.length;
    const recent = (): Attempt[] => clients.writes.slice(Math.max(earlier, clients.writes.length - RECENT_WRITES));
    clients.isWorking = true;
    const isFast = demands.wait(() => isHit() || (recent().length > 0 && medianOf(recent()) <= limitUs), forUs);
    if (isHit()) return undefined;
    const last = recent();
    demands.rest();
    // Writes that have become too rare to measure have not kept a promise either.
    if (isPromised && !isFast && last.length === 0)
      demands.stall(NO_PROGRESS.site, { waitedUs: forUs, last: clients.lastError }, true);
    return isFast || last.length < (isPromised ? 1 : SAMPLES_MIN) ? undefined : medianOf(last);
  }
}
