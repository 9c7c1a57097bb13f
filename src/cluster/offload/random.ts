import { blankPlan } from '../../engine/blank-plan.ts';
import { drawParams, RECIPES } from '../../faults/swarm-recipes.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MINUTE, MS, SECOND, type Us } from '../../sim/time.ts';
import { HOST, HOSTS, INTERVAL_US } from './layout.ts';
import { JOB_MARKS } from './pipeline/job.ts';
import { GUARDS } from './rules.ts';

/** Four cycles, and a little of the pause after the last. */
const FAULT_PHASE_US: Us = 3 * INTERVAL_US + 4 * MINUTE;
const STORES = [HOST.clickhouse, HOST.database, HOST.warehouse] as const;

/** `literal`: the pipeline as it is deployed, with operators who follow the runbooks. `safe`: both corrected. */
export type Form = 'safe' | 'literal';

type Blow = Pick<FaultPlan, 'kind' | 'target' | 'durationUs' | 'params'>;

function drawBlow(chance: Stream, form: Form, schedulers: readonly number[]): Blow {
  const anyone = chance.pick([...STORES, HOST.spark, HOST.spark, ...schedulers]);
  const store = chance.pick(STORES);
  const spanUs = chance.int(SECOND, chance.pick([10 * SECOND, 2 * MINUTE, 20 * MINUTE]));
  const table = chance.int(0, 1);
  const blow = (kind: string, host: number, durationUs: Us, params: Blow['params'] = {}): Blow => ({
    kind,
    target: { kind: 'hosts', hosts: [host] },
    durationUs,
    params,
  });
  const usual = (kind: string): Blow =>
    blow(kind, anyone, spanUs, drawParams(chance, chance.pick(RECIPES.filter((recipe) => recipe.kind === kind))));
  return chance.pick([
    () => blow('process.crash', anyone, 0, { cause: chance.pick(['crash', 'oom-kill']) }),
    () => blow('process.crash', anyone, spanUs, { cause: 'exit' }),
    () => blow('host.power-loss', anyone, 0, { mode: chance.pick(['mix', 'unreadable']), outageUs: spanUs }),
    () =>
      blow('net.partition', anyone, spanUs, { shape: 'isolate-one', direction: chance.pick(['both', 'in', 'out']) }),
    () => usual('process.pause'),
    () => usual(chance.pick(['net.degrade', 'net.clog'])),
    () => blow(chance.pick(['disk.stall', 'disk.full']), store, spanUs),
    () => blow(chance.pick(['disk.fsync-error', 'disk.write-error']), store, 0),
    () => blow('clock.skew', HOST.spark, spanUs, { ms: (chance.int(-60, 60) * MINUTE) / MS }),
    () => blow('market.volume', HOST.feed, spanUs, { percent: chance.pick([500, 5_000, 15_000]) }),
    () => blow('spark.stall', HOST.spark, spanUs),
    () => blow('operator.run-job', HOST.spark, 0, { table }),
    () => blow('operator.run-cycle', HOST.terminal, spanUs),
    () => blow('operator.set-watermark', HOST.database, 0, { table, from: form === 'literal' ? 'warm' : 'cold' }),
    () => blow('operator.maintain', HOST.spark, 0, { rounds: chance.int(1, 10) }),
  ])();
}

/** Jobs take a sixtieth of the time, so most faults wait for a step of one: for any step alike. */
function drawTrigger(chance: Stream, isTimed: boolean): FaultPlan['trigger'] {
  if (isTimed) {
    return {
      kind: 'at',
      atUs: chance.int(0, 2) * INTERVAL_US + chance.int(SECOND, chance.pick([20 * SECOND, INTERVAL_US])),
    };
  }
  const mark = chance.pick(['cycle-started', ...JOB_MARKS]);
  const delayUs = chance.int(0, chance.pick([5 * MS, 2 * SECOND]));
  return { kind: 'on', mark, nth: chance.int(1, mark === 'cycle-started' ? 3 : 5), host: -1, delayUs };
}

/** Early in a run, so that it comes although other faults stop the jobs later. */
function drawExecutorLoss(chance: Stream): FaultPlan {
  const mark = chance.pick(['watermark-read', 'batch-read', 'file-begun']);
  return {
    label: 'executor',
    kind: 'spark.executor-lost',
    trigger: { kind: 'on', mark, nth: chance.int(1, 2), host: -1, delayUs: chance.int(0, MS) },
    target: { kind: 'hosts', hosts: [HOST.spark] },
    durationUs: 0,
    params: { executor: chance.int(0, 1) },
  };
}

/** Both forms of a seed have the same installation and the same faults, each from a stream of its own (R20). */
export function drawPlan(seed: number, form: Form): RunPlan {
  const chance = stream(seed, 'installation');
  const spark = stream(seed, 'spark');
  const scheduler = chance.pick(['systemd', 'prefect']);
  const settings = {
    scheduler,
    schema: chance.pick(['deployed', 'history']),
    order: chance.pick(['sequential', 'parallel']),
    tables: scheduler === 'prefect' && chance.chance(1, 8) ? chance.pick([3, 4, 5, 10]) : 2,
    executors: spark.chance(1, 5) ? spark.int(1, 2) : 0,
  };
  const schedulers = scheduler === 'prefect' ? [HOST.prefect, HOST.worker] : [HOST.docker];
  const faults = Array.from({ length: chance.int(2, 8) }, (_, index): FaultPlan => {
    const label = `f${index + 1}`;
    const own = stream(seed, label);
    return { label, trigger: drawTrigger(own, index % 3 === 1), ...drawBlow(own, form, schedulers) };
  });
  const replicaCount = HOSTS.filter(({ role }) => role === 'replica').length;
  return {
    ...blankPlan('offload', seed, { replicaCount, clientCount: 1, restartDelayUs: 5 * SECOND }),
    settings,
    faults: settings.executors > 0 ? [...faults, drawExecutorLoss(spark)] : faults,
    faultPhaseUs: FAULT_PHASE_US,
    mustReach: ['snapshot-committed'],
    ...(form === 'literal' ? { guardsOff: GUARDS } : { properties: ['INV-SUCCESS-TRUE'] }),
  };
}
