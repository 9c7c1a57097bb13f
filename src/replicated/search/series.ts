/**
 * Plans that repeat one activity many times. A hit at a crash point ends the work that it interrupts, so each point of a
 * snapshot transfer needs a transfer of its own.
 */
import { following, inLine, next } from '../../faults/script.ts';
import type { RunPlan, Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION } from '../../system/definition/hosts.ts';
import { actionMarks, MOMENTS } from '../../system/definition/roles.ts';
import { firstSettings } from '../../system/definition/settings.ts';
import type { Script } from '../../system/planner/moves.ts';
import { ACTION_TIMEOUT, CALM, type Series } from '../../system/planner/strategy.ts';
import { AFTERMATH_US } from '../circumstances.ts';
import { burstMaxOf } from '../load.ts';
import { BURST_DONE } from '../workloads/pace.ts';
import { actionTimeoutMs } from './maintenance.ts';
import type { Repertoire } from './repertoire.ts';

const SERIES_US_MAX: Us = 40 * SECOND;
const CATCH_UPS_MAX = 12;
/** The writes of all bursts of a run, unless a single one needs more. */
const WRITES_MAX = 1_000;
const ROUND_WRITES_MIN = 4;

interface Activity extends Omit<Series, 'strategy'> {
  write(script: Script, rounds: number, isFirstRun: boolean): void;
}

interface Round {
  readonly round: number;
  readonly start: Trigger;
  readonly isFirstRun: boolean;
}

/** No round waits for another, so that shrinking can drop each of them. */
function regularly(repertoire: Repertoire, everyUs: Us, writeRound: (script: Script, round: Round) => void): Activity {
  const { moves, endings } = repertoire;
  return {
    roundsMax: Math.floor(SERIES_US_MAX / everyUs),
    write(script, rounds, isFirstRun) {
      for (let round = 0; round < rounds; round++) {
        const start = moves.after(round * everyUs + script.draw.int(100, 500) * MS);
        writeRound(script, { round, start, isFirstRun });
      }
      // An action may pass no open point, and a run without any fault would be inconclusive.
      const kinds = endings.length > 0 ? endings : moves.kinds;
      repertoire.hit(script, kinds, moves.after(rounds * everyUs), repertoire.anyVoter(script));
    },
  };
}

/** A node is away while the others write ahead and tidy up. If it was the leader, its log may also differ from theirs. */
function catchUp(repertoire: Repertoire): Activity {
  const { absences, actions, moves, ground } = repertoire;
  const writes = Math.ceil(0.6 * burstMaxOf(ground.definition.workload!));
  // A node that is only paused or cut off may find all that it has missed in its sockets.
  const kinds = absences.includes('host.down') ? ['host.down'] : absences;
  return {
    roundsMax: Math.min(CATCH_UPS_MAX, Math.ceil(WRITES_MAX / writes)),
    isLong: true,
    hitsFrom: { kind: 'on', mark: BURST_DONE, nth: 1, host: -1, delayUs: 0 },
    write(script, rounds) {
      const { draw } = script;
      let start = repertoire.early(script);
      // Hits can hold a burst up for long, so each of these rounds waits for the last one.
      for (let round = 0; round < rounds; round++) {
        const target = inLine(round > 0 && draw.chance(3, 4) ? 0 : 1);
        const away = repertoire.hit(script, kinds, start, target, moves.longestUs);
        const burst = repertoire.burst(script, following(away), writes);
        for (const name of draw.shuffle(actions).slice(0, draw.int(0, 3)))
          script.setting(ACTION + name, next(BURST_DONE, burst), inLine(0), {});
        script.end([away], next(BURST_DONE, burst, 500 * MS));
        start = next(BURST_DONE, burst, 2 * SECOND);
      }
    },
  };
}

/** How many writes the run without faults has acknowledged in half a second. */
function writesPerRound({ ground, workUs }: Repertoire): number {
  const marks = ground.baseline.marks.filter(({ mark }) => mark === MOMENTS.acknowledgement);
  const writes = marks.reduce((sum, { count }) => sum + count, 0);
  return Math.max(ROUND_WRITES_MIN, Math.floor((writes * SECOND) / (2 * workUs)));
}

/** The rounds are counted in writes, because at fixed times most would find the nodes still recovering from a hit. */
function action(repertoire: Repertoire, name: string): Activity {
  const writes = writesPerRound(repertoire);
  const others = repertoire.actions.filter((each) => each !== name);
  return regularly(repertoire, SECOND, (script, { round, isFirstRun }) => {
    const { draw } = script;
    const nth = (round + 1) * writes;
    const after = (delayUs: Us): Trigger => ({ kind: 'on', mark: MOMENTS.acknowledgement, nth, host: -1, delayUs });
    const target = repertoire.newcomerFor(script, name, after(0)) ?? repertoire.anyVoter(script);
    let delayUs = 20 * MS;
    if (draw.chance(2, 3)) {
      repertoire.remove(script, after(delayUs));
      // The data moves on, so that what an interrupted action has left behind is stale when it runs again.
      if (!isFirstRun && others.length > 0 && draw.chance(3, 4)) {
        script.setting(ACTION + draw.pick(others), after(delayUs), target, {});
        delayUs += AFTERMATH_US;
      }
      // A busy log hides what an action has done to its end.
      repertoire.idle(script, after(0), delayUs + AFTERMATH_US);
    }
    script.setting(ACTION + name, after(delayUs), target, {});
  });
}

/** The action first runs to its end once, which shows the search all the points that this series leads to. */
function repeatableAction(repertoire: Repertoire, name: string): Activity {
  const hitsFrom = { kind: 'on', mark: actionMarks(name).succeeds, nth: 1, host: -1, delayUs: AFTERMATH_US } as const;
  return { ...action(repertoire, name), isOfAction: true, hitsFrom };
}

const election = (repertoire: Repertoire): Activity =>
  regularly(repertoire, 2 * SECOND, (script, { start }) => {
    const away = repertoire.hit(script, repertoire.absences, start, inLine(0), 3 * SECOND);
    script.end([away], repertoire.takeover(script, away));
  });

const shutdown = (repertoire: Repertoire): Activity =>
  regularly(repertoire, SECOND, (script, { start }) =>
    repertoire.hit(script, ['process.terminate'], start, repertoire.anyVoter(script)),
  );

/** A burst that is held up must not be taken for the end of the faults. */
function withPatience(plan: RunPlan): RunPlan {
  return { ...plan, faultPhaseUs: 2 * plan.faultPhaseUs, settings: { ...plan.settings, [CALM]: 4 * SECOND } };
}

export function seriesOf(repertoire: Repertoire): Series[] {
  const { absences, actions, admissions, moves, ground } = repertoire;
  const { definition, baseline } = ground;
  const activities = [
    ...(absences.length > 0 && burstMaxOf(definition.workload!) > 0 ? [catchUp(repertoire)] : []),
    ...actions.map((name) => repeatableAction(repertoire, name)),
    ...admissions.map((name) => action(repertoire, name)),
    ...(absences.length > 0 && baseline.hasLeader ? [election(repertoire)] : []),
    ...(moves.kinds.includes('process.terminate') ? [shutdown(repertoire)] : []),
  ];
  const settings = { ...firstSettings(definition), [ACTION_TIMEOUT]: actionTimeoutMs(repertoire) };
  // On ext4 a rename stays unsynced for longer than on XFS, so a first run shows more crash points.
  const atFirst = 'fileSystem' in definition ? settings : { ...settings, fileSystem: 'ext4' };
  return activities.map(({ write, ...traits }) => ({
    ...traits,
    strategy(rounds, isFirst) {
      const strategy = moves.strategy(
        'series',
        0,
        (script) => write(script, rounds, isFirst),
        isFirst ? atFirst : settings,
      );
      return traits.isLong
        ? { ...strategy, plan: (blank, turn) => withPatience(strategy.plan(blank, turn)) }
        : strategy;
    },
  }));
}
