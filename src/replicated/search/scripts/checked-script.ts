/** A checked script is a fixed sequence of faults that begins in a healthy cluster. A quiet stretch follows it, in which the cluster must recover. */
import { endOf, inLine } from '../../../faults/script.ts';
import { QUIET } from '../../../plan/cluster-episodes.ts';
import type { FaultPlan, RunPlan, Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { oftenOnFirstSettings } from '../../../system/definition/settings.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { ACTION_TIMEOUT, CALM, type Strategy } from '../../../system/planner/strategy.ts';
import { SUSTAINED } from '../../faults/further-lanes.ts';
import type { Repertoire } from '../repertoire.ts';

/** No script waits longer than this between two of its faults. */
export const PAUSE_US_MAX: Us = 3 * SECOND;

/** Adds a quiet stretch within a script, and returns the moment at which the script can go on. */
type Check = (from: Trigger) => Trigger;

export interface CheckedScript {
  /** It is left out unless the definition allows these kinds of faults, and has so many voters. */
  readonly needs: readonly string[];
  readonly votersMin: number;
  /** Returns the moment at which it is over, which must come whatever the nodes do. */
  write(script: Script, repertoire: Repertoire, start: Trigger, check: Check): Trigger;
}

export const LEADER = inLine(0);
export const [KILL, PAUSE, POWER_LOSS] = ['process.crash', 'process.pause', 'host.power-loss'];

/** A script that takes a node of three or more away. */
export const scriptWith = (needs: readonly string[], write: CheckedScript['write']): CheckedScript => ({
  needs: ['net.partition', ...needs],
  votersMin: 3,
  write,
});

export const within = ({ moves }: Repertoire, lastsUs: Us): Us => Math.min(lastsUs, moves.longestUs);

export function restart(script: Script, repertoire: Repertoire, kind: string, trigger: Trigger, node: Target): string {
  if (kind !== KILL) return repertoire.hit(script, [kind], trigger, node);
  return script.add(KILL, trigger, node, { cause: 'oom-kill' }, within(repertoire, 50 * MS));
}

/** Keeps the clients writing to these nodes, by default at their usual pace. */
export function sustain(
  script: Script,
  { ground }: Repertoire,
  trigger: Trigger,
  nodes: Target,
  lastsUs: Us,
  params: FaultPlan['params'] = { everyMs: ground.definition.workload!.everyMs },
): string {
  return script.setting(SUSTAINED, trigger, nodes, params, lastsUs);
}

/** The strategy whose plans have each possible script once, in a random order. The list is empty if none is possible. */
export function checkedStrategy(
  name: string,
  all: readonly CheckedScript[],
  repertoire: Repertoire,
  own: RunPlan['settings'] = {},
): Strategy[] {
  const { moves, ground, voterCount, hasFiles } = repertoire;
  const { definition } = ground;
  const allowed: readonly string[] = [...moves.kinds, ...(definition.given.faults ?? [])];
  const possible = all.filter(
    ({ needs, votersMin }) => voterCount >= votersMin && needs.every((kind) => allowed.includes(kind)),
  );
  const write = (script: Script): void => {
    const quiet = (trigger: Trigger): string => script.setting(QUIET, trigger, inLine(0), { writes: 'sent' });
    const after = (stretch: string): Trigger => endOf(stretch, script.draw.int(10, 400) * MS);
    let stretch = quiet(moves.after(0));
    for (const each of script.draw.shuffle(possible)) {
      const over = each.write(script, repertoire, after(stretch), (from) => after(quiet(from)));
      stretch = quiet(over);
    }
  };
  const settings = {
    ...own,
    ...(hasFiles && { unsynced: 'lost' }),
    [ACTION_TIMEOUT]: repertoire.actionTimeoutMs,
    [CALM]: PAUSE_US_MAX + SECOND,
  };
  const strategy = moves.strategy(name, 0, write, settings);
  const withTime = (plan: RunPlan): RunPlan => ({
    ...oftenOnFirstSettings(plan, definition),
    faultPhaseUs: plan.faultPhaseUs + plan.faults.filter(({ kind }) => kind === QUIET).length * moves.longestUs,
  });
  return possible.length === 0
    ? []
    : [{ ...strategy, isLong: true, plan: (blank, turn) => withTime(strategy.plan(blank, turn)) }];
}
