/**
 * Crashes at the steps by which a program updates its files. The most is at stake just before a sync, and a plain kill
 * can tear only a write that goes over several pages. A snapshot is synced far less often than a log, so each kind of file
 * is hit equally often.
 */
import type { Engine } from '../../engine/engine.ts';
import { type FaultKind, number } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import type { Outcome, Strike } from '../../faults/strike.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type ChosenState, possibleTear } from '../../sim/disk/journal/chosen-state.ts';
import { mixString } from '../../sim/mix.ts';
import { stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import { type Definition, USUAL_FAULTS } from '../definition/definition.ts';

const [AT_SYNC, IN_WRITE] = ['host.power-loss-at-sync', 'process.crash-in-write'];
/** The fault that a definition must allow for each. */
const ALLOWED_BY: Readonly<Record<string, string>> = { [AT_SYNC]: 'host.power-loss', [IN_WRITE]: 'process.crash' };
const TIMES_MAX = 1_000;

interface Point {
  readonly kind: string;
  readonly host: number;
  readonly file: number;
  /** 1 counts the syncs of any file before which an overwrite can tear, and tears it. */
  readonly tears: number;
}

/** Paths that differ only in numbers, ids and the suffixes of temporary files are of one kind. */
function kindOfFile(path: string): number {
  return mixString(0, path.replace(/[\da-f-]{8,}|\d+|(?<=tmp\W?)\w{6,}$/gi, '0')) >>> 1;
}

const keyOf = ({ kind, host, file, tears }: Point): string => `${kind} ${host} ${file} ${tears}`;

/** Ends the programs of a host with a line of the trace. With the label of a fault, the power fails too. */
type Kill = (host: number, line: string, powerLoss?: string, state?: ChosenState) => void;

export class CrashPoints {
  /** In a run without faults: when each point was passed. */
  readonly passed = new Map<string, Point & { readonly timesUs: Us[] }>();
  private readonly engine: Engine;
  private readonly kill: Kill;
  private readonly armed = new Set<{ readonly key: string; readonly label: string; left: number }>();

  constructor(engine: Engine, kill: Kill) {
    this.engine = engine;
    this.kill = kill;
  }

  passesSync(host: number, path: string): void {
    const canTear = possibleTear(this.engine.world.machines[host]!.disk.journal!) === 'overwrite';
    const tearing = canTear ? this.dueAt(AT_SYNC, host, path, 1) : undefined;
    const label = tearing ?? this.dueAt(AT_SYNC, host, path);
    const state: ChosenState | undefined = tearing === undefined ? undefined : { kind: 'torn' };
    if (label !== undefined) this.kill(host, `is lost before a sync of ${path}`, label, state);
  }

  passesLongWrite(host: number, path: string, writePart: (draw: number) => void): void {
    const label = this.dueAt(IN_WRITE, host, path);
    if (label === undefined) return;
    writePart(mixString(this.engine.plan.seed, label));
    this.kill(host, `is lost in the middle of a write to ${path}`);
  }

  arm(strike: Strike): Outcome {
    const { kind, label } = strike.fault;
    const key = keyOf({ kind, host: strike.hosts[0]!, file: strike.number('file'), tears: strike.number('tears') });
    const armed = { key, label, left: strike.number('nth') };
    this.armed.add(armed);
    return { kind: 'armed', end: () => void this.armed.delete(armed) };
  }

  /** The label of the fault that hits here. */
  private dueAt(kind: string, host: number, path: string, tears = 0): string | undefined {
    const { plan, nemesis, world, subject } = this.engine;
    const isLearning = plan.faults.length === 0 && !nemesis.hasStopped;
    if (!isLearning && this.armed.size === 0) return undefined;
    const point = { kind, host, file: tears > 0 ? 0 : kindOfFile(path), tears };
    const key = keyOf(point);
    if (isLearning) {
      if (!this.passed.has(key)) this.passed.set(key, { ...point, timesUs: [] });
      const { timesUs } = this.passed.get(key)!;
      if (timesUs.length < TIMES_MAX && !subject.isBooting) timesUs.push(world.nowUs - nemesis.originUs);
    }
    for (const each of this.armed) {
      if (each.key !== key || --each.left > 0) continue;
      this.armed.delete(each);
      nemesis.onFired(each.label);
      return each.label;
    }
    return undefined;
  }
}

export const CRASH_POINT_FAULTS: readonly FaultKind[] = Object.entries({
  [AT_SYNC]: 'the host loses power just before a sync',
  [IN_WRITE]: 'the process is killed between two pages of a write',
}).map(([kind, words]) =>
  ownKind<{ readonly calls: { readonly points: CrashPoints } }>({
    kind,
    words,
    stops: kind === IN_WRITE ? 'process' : 'host',
    lasts: 'instant',
    params: [number('file', 0, 2 ** 31 - 1, 0), number('nth', 1, 1e9, 1), number('tears', 0, 1, 0)],
    strike: (strike, own) => own.calls.points.arm(strike),
  }),
);

/** Adds such crashes to some plans. `first` has the points of the run without faults, which was at work from `fromUs` on. */
export function crashPointStep(
  definition: Definition<unknown>,
  first: CrashPoints,
  fromUs: Us,
): (plan: RunPlan) => RunPlan {
  const allowed: readonly string[] = definition.faults ?? USUAL_FAULTS;
  const points = [...first.passed.values()]
    .map(({ timesUs, ...point }) => ({ ...point, count: timesUs.filter((atUs) => atUs >= fromUs).length }))
    .filter(({ kind, count }) => count > 0 && allowed.includes(ALLOWED_BY[kind]!))
    .filter(({ host }) => host < Object.keys(definition.services).length);
  const syncs = points.filter(({ kind }) => kind === AT_SYNC);
  // A cluster has many other situations to get through, which each further outage disturbs.
  const [oneIn, countMax] = definition.workload === undefined ? [2, 4] : [4, 2];
  return (plan) => {
    const draw = stream(plan.seed, 'crash-points');
    if (points.length === 0 || plan.faults.length === 0) return plan;
    const chosen = Array.from({ length: draw.chance(1, oneIn) ? draw.int(1, countMax) : 0 }, () => draw.pick(points));
    // The run without faults may never have overwritten a page, while other seeds and recoveries do.
    if (syncs.length > 0 && draw.chance(1, oneIn)) chosen.push({ ...draw.pick(syncs), file: 0, tears: 1, count: 1 });
    const faults = chosen.map(({ kind, host, file, tears, count }, index): FaultPlan => {
      return {
        label: `a${401 + index}`,
        kind,
        trigger: { kind: 'at', atUs: fromUs },
        target: { kind: 'hosts', hosts: [host] },
        durationUs: 0,
        params: { file, nth: draw.int(1, count), ...(tears > 0 && { tears }) },
      };
    });
    return { ...plan, faults: [...plan.faults, ...faults] };
  };
}
