import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { EVERYBODY, type FaultScript } from '../script.ts';
import { anyDurationUs, targetAtPoint, tiedTo } from './mix.ts';
import type { Move } from './moves.ts';

/** The `nth` time that a run reached a coverage point. */
export interface Point {
  readonly mark: string;
  readonly nth: number;
}

/** What the new faults get of the fault phase to work in. */
const EXTRA_US: Us = 2 * SECOND;

/**
 * The plan with one to three more faults, the first of them at the point. Decisions are keyed by what they are about, so
 * the run is the same up to there, and goes another way from a state that was hard to reach. `script` is an empty one.
 */
export function branch<Script extends FaultScript<string>>(
  plan: RunPlan,
  { mark, nth }: Point,
  script: Script,
  moves: readonly Move<Script>[],
): RunPlan {
  const { draw } = script;
  script.faults.push(...plan.faults);
  const servers = plan.cluster.replicaCount - (plan.cluster.spares ?? 0);
  const trigger: Trigger = { kind: 'on', mark, nth, host: -1, delayUs: draw.pick([0, script.soon()]) };
  const target = draw.chance(1, 8) ? EVERYBODY : targetAtPoint(draw, servers);
  const first = draw.pick(moves)(script, { trigger, target, lastsUs: anyDurationUs(draw) });
  for (let more = draw.int(0, 2); more > 0; more--) draw.pick(moves)(script, tiedTo(script, first, servers, false));
  return { ...plan, faults: script.faults, faultPhaseUs: plan.faultPhaseUs + EXTRA_US };
}

/** One plan in three gets old packets at the changes of state of its servers, from its first fault on. */
export function withEchoes(plan: RunPlan): RunPlan {
  const draw = stream(plan.seed, 'echoes');
  const first = plan.faults.find(({ purpose }) => purpose !== 'setting');
  if (first === undefined || !draw.chance(1, 3)) return plan;
  const echoes: FaultPlan = {
    label: 'setting-echoes',
    purpose: 'setting',
    kind: 'net.echo-on-change',
    trigger: first.trigger,
    target: EVERYBODY,
    durationUs: 0,
    params: { withinUs: draw.pick([200, 2 * MS, 50 * MS]), percent: draw.pick([25, 50, 100]) },
  };
  return { ...plan, faults: [...plan.faults, echoes] };
}
