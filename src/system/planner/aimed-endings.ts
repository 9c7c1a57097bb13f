import type { FaultPlan } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import { programFault } from '../faults/fault-kinds.ts';
import type { Baseline, Reached } from './draw.ts';
import type { Step } from './strategy.ts';

const ENDINGS: readonly Pick<FaultPlan, 'kind' | 'params'>[] = [
  { kind: 'process.crash', params: { cause: 'oom-kill' } },
  { kind: 'host.power-loss', params: {} },
];

/** One of all the times at which these coverage points were reached. */
function momentOf(points: readonly Reached[], draw: Stream): { point: Reached; nth: number } {
  let nth = draw.int(
    1,
    points.reduce((sum, { count }) => sum + count, 0),
  );
  let at = 0;
  for (; nth > points[at]!.count; at++) nth -= points[at]!.count;
  return { point: points[at]!, nth };
}

/**
 * A server keeps its promises or breaks them within microseconds of an answer, where a fault at a random time almost never
 * lands. So a third of the seeds also end one of the `hosts` at such a moment. Half of those delay its threads until then,
 * which draws the answer and its write apart.
 */
export function endingsAtAnswers(
  definition: Resolved,
  hosts: readonly number[],
  { marks, fromUs, untilUs }: Baseline,
): Step {
  const allowed: readonly string[] = definition.faults;
  const services = Object.keys(definition.services).length;
  const endings = ENDINGS.filter(({ kind }) => allowed.includes(kind));
  const own = marks.filter(({ host }) => host < services && hosts.includes(host));
  const answers = own.filter(({ event }) => event?.type === 'send' && event.peer >= services);
  if (endings.length === 0 || answers.length === 0) return (plan) => plan;
  return (plan) => {
    const draw = stream(plan.seed, 'endings');
    if (draw.chance(2, 3)) return plan;
    const { point, nth } = momentOf(answers, draw);
    const target = { kind: 'hosts', hosts: [point.host] } as const;
    const trigger = {
      kind: 'on',
      mark: point.mark,
      host: point.host,
      nth,
      delayUs: draw.pick([0, 0, draw.int(0, MS)]),
    } as const;
    const faults: FaultPlan[] = [{ ...draw.pick(endings), label: 'a301', trigger, target, durationUs: 0 }];
    if (allowed.includes('thread.delay') && draw.chance(1, 2)) {
      const params = programFault('thread.delay')!.drawParams!(draw);
      faults.push({
        kind: 'thread.delay',
        label: 'a302',
        trigger: { kind: 'at', atUs: fromUs },
        target,
        durationUs: 2 * untilUs,
        params,
      });
    }
    return { ...plan, faults: [...plan.faults, ...faults] };
  };
}
