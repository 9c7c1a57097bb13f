import type { Target, Trigger } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { RARE_MARK } from '../rare-points.ts';
import { EVERYBODY, type FaultScript, following, inLine, next, REACHER } from '../script.ts';
import { death, type Move } from './moves.ts';

/** What a system offers to the search. It names no order, moment or victim: those are drawn. */
export interface Repertoire<Script> {
  readonly faults: readonly Move<Script>[];
  /** Each takes one host. */
  readonly operations: readonly Move<Script>[];
  /** Servers that run from the start. */
  readonly servers: number;
  /** Longer than every bound of the system's availability checks, so that a fault which lasts so long can break them. */
  readonly outageUsMax: Us;
  /** The numbers of phases that a plan may have. */
  readonly phases?: readonly number[];
}

const PRIMARY: Target = { kind: 'role', role: 'primary', index: 0 };
/** The usual fault outlasts an election or two. */
const LASTS_US_MAX: Us = 4 * SECOND;
const PHASES = [1, 3, 5, 7] as const;

/** Any server: by its role at that moment, or by number, so that several moves can meet the same one. */
function anyTarget(draw: Stream, servers: number): Target {
  const which = draw.int(1, 3);
  if (which === 1) return PRIMARY;
  return which === 2 ? inLine(draw.int(0, servers - 1)) : { kind: 'hosts', hosts: [draw.int(0, servers - 1)] };
}

/** A change of state mostly concerns two: the server that has it, and the leader that it is dealing with. */
export function targetAtPoint(draw: Stream, servers: number): Target {
  return draw.pick([REACHER, REACHER, PRIMARY, PRIMARY, anyTarget(draw, servers)]);
}

/** Every order of magnitude is about as likely as the next, with more weight on the length of an election. */
export function anyDurationUs(draw: Stream): Us {
  return draw.int(10 * MS, draw.pick([100 * MS, SECOND, LASTS_US_MAX, LASTS_US_MAX, LASTS_US_MAX]));
}

/**
 * Adds a random sequence of faults and operations, in which any of them can overlap any other and any change of state.
 * Returns the time that all take. Most of a short run goes to its start and to the checks at its end, so most plans have
 * several phases. The first is the only one in a quarter of the plans, whose failures are the easiest to shrink.
 */
export function mix<Script extends FaultScript<string>>(
  script: Script,
  repertoire: Repertoire<Script>,
  after: (delayUs: Us) => Trigger,
): Us {
  const { draw } = script;
  const { faults, servers, outageUsMax, phases = PHASES } = repertoire;
  const longFault = draw.chance(1, 2) ? draw.pick(faults) : null;
  const longTarget = anyTarget(draw, servers);
  let [fromUs, delayUs] = [0, draw.int(0, 200) * MS];
  for (let left = draw.pick(phases); left > 0; left--) {
    fromUs = delayUs;
    // After a death, most faults would only stop the cluster.
    const allowed = left === 1 ? faults : faults.filter((move) => move !== death);
    delayUs = addPhase(script, { ...repertoire, faults: allowed }, after, delayUs);
  }
  if (longFault === null) return delayUs + LASTS_US_MAX;
  // One host misses or hinders the whole last phase, and then meets what has become of the others.
  const lastsUs = Math.max(delayUs - fromUs, draw.chance(1, 5) ? outageUsMax : 0);
  longFault(script, { trigger: after(fromUs), target: longTarget, lastsUs });
  return fromUs + lastsUs + LASTS_US_MAX;
}

/**
 * A phase comes in waves: a wave begins at a time, and its other moves are tied to what its first one sets off. As in
 * swarm testing, each phase uses only a few kinds of move, so that the same kind comes often. Returns when it ends.
 */
function addPhase<Script extends FaultScript<string>>(
  script: Script,
  { faults, operations, servers }: Repertoire<Script>,
  after: (delayUs: Us) => Trigger,
  fromUs: Us,
): Us {
  const { draw } = script;
  const blows = Array.from({ length: draw.int(2, 4) }, () => draw.pick(faults));
  const steps = operations.length === 0 ? [] : Array.from({ length: draw.int(0, 3) }, () => draw.pick(operations));
  const isOperation = (chance: number): boolean => steps.length > 0 && draw.chance(chance, 4);
  let delayUs = fromUs;
  for (let waves = draw.int(1, 4); waves > 0; waves--) {
    const place = { trigger: after(delayUs), target: anyTarget(draw, servers), lastsUs: anyDurationUs(draw) };
    const operates = isOperation(3);
    const first = draw.pick(operates ? steps : blows)(script, place);
    for (let more = draw.pick([0, 0, 1, 1, 2, 3]); more > 0; more--) {
      const isStep = isOperation(1);
      draw.pick(isStep ? steps : blows)(script, tiedTo(script, first, servers, isStep));
    }
    delayUs += draw.int(300, operates ? 2_000 : 4_000) * MS;
  }
  return delayUs;
}

/** A place right after a fault, or at one of the changes of state that follow it. */
export function tiedTo(script: FaultScript<string>, label: string, servers: number, isOneHost: boolean) {
  const { draw } = script;
  const atChange = draw.chance(2, 3);
  const nth = draw.int(1, draw.pick([3, 8, 16]));
  const trigger = atChange
    ? next(RARE_MARK, label, draw.pick([0, script.soon()]), nth)
    : following(label, script.soon());
  const isAll = !isOneHost && draw.chance(1, 8);
  const target = isAll ? EVERYBODY : atChange ? targetAtPoint(draw, servers) : anyTarget(draw, servers);
  return { trigger, target, lastsUs: anyDurationUs(draw) };
}
