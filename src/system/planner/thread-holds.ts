/** How seeds hold the threads of a binary at its locks and channels. */

import { callMark, NEW_FUNCTION } from '../../faults/call-marks.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import { isGuidedByCode } from '../code/failpoints.ts';
import type { CodeWatcher } from '../code/watcher.ts';
import { type Definition, USUAL_FAULTS } from '../definition/definition.ts';
import { HOLDS_MAX, THREAD_HOLD } from '../faults/program-faults.ts';
import type { Baseline } from './draw.ts';
import type { Step } from './strategy.ts';

/** What the run without faults has shown, and what the definition allows. */
interface Ground {
  readonly allowed: readonly string[];
  readonly bootUs: Us;
  readonly fromUs: Us;
  readonly untilUs: Us;
  readonly code: Pick<CodeWatcher, 'holdable' | 'withSymbols'>;
}

function drawHold(draw: Stream, { bootUs, fromUs, untilUs, code }: Ground): FaultPlan {
  // There are many holds, and the program must still get its work done.
  const delayUsMax = Math.ceil(Math.min(256 * MS, untilUs / 8) / draw.pick([1, 8]));
  return {
    label: 'h1',
    kind: THREAD_HOLD.kind,
    // Threads also race while a program starts.
    trigger: { kind: 'at', atUs: draw.pick([bootUs, draw.int(fromUs, Math.floor((fromUs + untilUs) / 2))]) },
    target: { kind: 'hosts', hosts: [draw.pick([...code.holdable])] },
    durationUs: untilUs,
    params: { count: HOLDS_MAX, places: draw.pick([16, 64, 256]), delayUsMax },
  };
}

/** Code that a host first runs after another fault is mostly that of errors and of recovery. */
function drawEnding(draw: Stream, kind: string, after: string, { fromUs, code }: Ground): FaultPlan {
  const host = draw.pick([...code.withSymbols]);
  const mark = callMark(NEW_FUNCTION, Math.ceil(fromUs / MS));
  return {
    label: 'h2',
    kind,
    trigger: { kind: 'on', mark, host, after, nth: draw.int(1, 1 << draw.int(1, 6)), delayUs: 0 },
    target: { kind: 'hosts', hosts: [host] },
    durationUs: 0,
    params: kind === 'process.crash' ? { cause: 'oom-kill' } : {},
  };
}

/** A third of the seeds hold threads. With guidance by code, a third also end a host in a function that is new to it. */
function withCodeFaults(plan: RunPlan, ground: Ground): RunPlan {
  const { allowed, code } = ground;
  if (plan.faults.length === 0 || code.withSymbols.size === 0) return plan;
  const draw = stream(plan.seed, 'code');
  const faults = [...plan.faults];
  const endings = ['process.crash', 'host.power-loss'].filter((kind) => allowed.includes(kind));
  if (draw.chance(1, 3) && allowed.includes('thread.delay') && code.holdable.size > 0)
    faults.push(drawHold(draw, ground));
  if (draw.chance(1, 3) && isGuidedByCode() && endings.length > 0)
    faults.push(drawEnding(draw, draw.pick(endings), draw.pick(plan.faults).label, ground));
  return { ...plan, faults };
}

export function codeFaults(
  { faults = USUAL_FAULTS, bootMs = 0 }: Definition<unknown>,
  { fromUs, untilUs }: Baseline,
  code: CodeWatcher,
): Step {
  return (plan) => withCodeFaults(plan, { allowed: faults, bootUs: bootMs * MS, fromUs, untilUs, code });
}
