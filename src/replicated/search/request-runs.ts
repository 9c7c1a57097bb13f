/**
 * The source that tries each fault at each class of requests that the nodes send to an outside host. A run has several
 * steps, one after the other, and the cluster must recover from each. request-steps.ts writes their faults.
 */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { FaultScript } from '../../faults/script.ts';
import type { Targets } from '../../faults/search/targets.ts';
import { OF_CLUSTERS, type Share } from '../../faults/search/weights.ts';
import { relabelled } from '../../faults/triggers.ts';
import type { Counted } from '../../plan/facts/facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import {
  CONFLICT,
  HOLD_FOR_RIVAL,
  HOLD_ONE,
  HOLDS,
  LATE_FAULTS,
  REQUEST_SORTS,
  type RequestSort,
  requestKey,
  SENDER_FAULTS,
  SILENCE,
  SLOW_BEFORE,
  triedRequestsOf,
} from '../../plan/requests.ts';
import { type Stream, stream } from '../../sim/random.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import type { Repertoire } from './repertoire.ts';
import { type Aim, RequestSteps, type Scene } from './request-steps.ts';
import { type CheckedScript, checkedStrategy, KILL, PAUSE } from './scripts/checked-script.ts';

const STRATEGY = 'requests';
/** The steps of a run. More would save little, and a failed run is repeated several times to be explained. */
const STEPS: readonly Scene[] = ['alone', 'errors', 'stall', 'rivals', 'alone', 'recovery', 'delays', 'stall', 'alone'];
/** How many classes one step hits. Errors are soon over, while a request that waits may keep the others from coming. */
const WIDTHS: Readonly<Record<Scene, number>> = { alone: 1, stall: 1, rivals: 1, delays: 3, errors: 6, recovery: 12 };
/** No step waits for a class that the run without faults has had less often. Its faults wait beside the steps. */
const COMMON_MIN = 2;
const RARE_MAX = 3;
/** A target is given up when so many runs that were made for it have not hit it. */
const MISSES_MAX = 3;
/** A node that takes over has a lease, an epoch and a fence to write at most, and some of those twice. */
const TAKEOVER_WRITES = [1, 2, 3, 4, 5];
const RIVALS_FAULTS = [HOLD_ONE, SLOW_BEFORE, 'outside.reset-after', KILL];

const isOfTakeover = ({ scene }: Aim): boolean => scene === 'recovery' || scene === 'rivals';
const isRare = (aim: Aim): boolean => aim.count < COMMON_MIN && !isOfTakeover(aim);

function sceneOf(kind: string): Scene {
  if (kind === HOLD_ONE) return 'stall';
  if ([...HOLDS, CONFLICT, ...SENDER_FAULTS].includes(kind)) return 'alone';
  return [...LATE_FAULTS, SILENCE].includes(kind) ? 'delays' : 'errors';
}

/** The aims of each step, and those that wait beside the steps. */
interface Choice {
  readonly steps: readonly (readonly Aim[])[];
  readonly rare: readonly Aim[];
}

export class RequestPlans {
  /** The aims that the run without faults has shown. */
  readonly known: readonly Aim[];
  readonly repertoire: Repertoire;

  constructor(repertoire: Repertoire) {
    this.repertoire = repertoire;
    const aims = (repertoire.ground.baseline.requests ?? []).flatMap((each) => this.aimsAt(each));
    const written = new Map(aims.filter(({ sort }) => sort !== 'read').map((aim) => [aim.host, aim]));
    this.known = [...aims, ...[...written.values()].flatMap((aim) => this.aimsAtRivals(aim))];
  }

  get arePossible(): boolean {
    return this.known.some(({ count }) => count >= COMMON_MIN);
  }

  aimsAt({ server, sort, kinds, what, count }: Counted<'requestClasses'>): Aim[] {
    const { ground, endings } = this.repertoire;
    const host = ground.outside?.find(({ name }) => name === server)?.host;
    if (host === undefined) return [];
    // A node that dies after a read has changed nothing with it.
    const ofSender = SENDER_FAULTS.filter((kind) => sort !== 'read' || kind !== KILL);
    const allowed = [...kinds.split(' '), ...ofSender].filter((kind) => this.isAllowed(kind, host));
    return allowed.flatMap((kind): Aim[] => {
      const key = requestKey({ kind, server, what });
      const aim = { key, scene: sceneOf(kind), kind, host, server, what, sort: sort as RequestSort, count };
      const hasRecovery = aim.scene === 'errors' && endings.length > 0;
      return hasRecovery ? [aim, { ...aim, key: `${key} in a recovery`, scene: 'recovery' }] : [aim];
    });
  }

  /** The writes of a takeover have the classes of the usual work, so they are told apart by their order. */
  private aimsAtRivals({ host, server }: Aim): Aim[] {
    const { moves } = this.repertoire;
    if (moves.nodes.length < 2 || !moves.kinds.includes(PAUSE)) return [];
    const common = { scene: 'rivals', host, server, what: 'writes', sort: 'write', count: 0 } as const;
    return RIVALS_FAULTS.filter((kind) => this.isAllowed(kind, host)).flatMap((kind) =>
      TAKEOVER_WRITES.map((nth) => ({ ...common, kind, nth, key: `${kind} ${server} write ${nth} of a rival` })),
    );
  }

  private isAllowed(kind: string, host: number): boolean {
    const { ground, moves } = this.repertoire;
    if (kind === HOLD_FOR_RIVAL && moves.nodes.length < 2) return false;
    if (kind === CONFLICT && !this.isAllowed(SLOW_BEFORE, host)) return false;
    return (
      moves.kinds.includes(kind) || ground.outside!.some((each) => each.host === host && each.kinds.includes(kind))
    );
  }

  /** Those of these aims for which one run has room, beginning with the first of each scene. */
  ofOneRun(aims: readonly Aim[]): Choice {
    const left = new Set(aims.filter((aim) => !isRare(aim)));
    const steps = STEPS.map((scene) => {
      const step: Aim[] = [];
      for (const aim of left) {
        const isTaken = step.some(({ host, what }) => host === aim.host && what === aim.what);
        if (aim.scene !== scene || isTaken || step.length === WIDTHS[scene]) continue;
        step.push(aim);
        left.delete(aim);
      }
      return step;
    });
    return { steps: steps.filter(({ length }) => length > 0), rare: aims.filter(isRare).slice(0, RARE_MAX) };
  }

  /** Without `chosen`, each seed takes its aims at random. */
  strategy(chosen?: Choice): Strategy {
    const { repertoire } = this;
    const plan: Strategy['plan'] = (blank, turn) => {
      const beside = new FaultScript<string>(stream(blank.seed, 'rare requests'));
      const { steps, rare } = chosen ?? this.ofOneRun(beside.draw.shuffle(this.known));
      const scripts = steps.map((aims): CheckedScript => {
        const write: CheckedScript['write'] = (script, _, start) =>
          new RequestSteps(repertoire, script).write(aims, start);
        return { needs: [], votersMin: 1, write };
      });
      for (const aim of rare) new RequestSteps(repertoire, beside).single(aim, repertoire.moves.after(0), 0);
      const { faults, faultPhaseUs, ...rest } = checkedStrategy(STRATEGY, scripts, repertoire)[0]!.plan(blank, turn);
      // Both scripts number their labels from 1.
      const waiting = relabelled(beside.faults, new Map(beside.faults.map(({ label }) => [label, `${label}-beside`])));
      return {
        ...rest,
        // Each check ends the faults that the plan lists before it.
        faults: faults.toSpliced(-1, 0, ...waiting),
        faultPhaseUs: faultPhaseUs + 2 * steps.length * repertoire.moves.longestUs,
      };
    };
    return { name: STRATEGY, share: 0, isLong: true, plan };
  }
}

export class RequestRuns implements Deriver {
  readonly kind = STRATEGY;
  readonly strategy = STRATEGY;
  readonly share: Share;
  readonly needsNoResults = true;
  private readonly plans: RequestPlans;
  private readonly planOf: PlanOf;
  private readonly aims: Map<string, Aim>;
  private readonly underWay = new Map<string, readonly Aim[]>();
  private readonly busyMin: number;

  constructor(plans: RequestPlans, planOf: PlanOf) {
    this.plans = plans;
    this.planOf = planOf;
    this.aims = new Map(plans.known.map((aim) => [aim.key, aim]));
    this.busyMin = Math.max(0, ...plans.known.map(({ sort, count }) => (sort.endsWith('write') ? count : 0))) / 4;
    this.share = plans.repertoire.ground.baseline.havePeersTalked ? OF_CLUSTERS.requests : OF_CLUSTERS.requestsAlone;
  }

  learn(lesson: Lesson, targets: Targets): void {
    for (const seen of lesson.facts?.requestClasses ?? [])
      for (const aim of this.plans.aimsAt(seen)) {
        targets.get('request', aim.key).reach(seen.count);
        if (!this.aims.has(aim.key)) this.aims.set(aim.key, { ...aim, count: 0 });
      }
    const tried = new Map(triedRequestsOf(lesson));
    for (const key of tried.keys()) targets.get('request', key).try();
    // A failure ends a run before its later steps.
    for (const aim of lesson.verdict === 'failed' ? [] : (this.underWay.get(lesson.derived ?? '') ?? [])) {
      // A run does not report in which scene a fault has hit, nor at which write. These counts only order the aims.
      if (aim.scene !== 'rivals' && !tried.has(requestKey(aim))) targets.get('request', aim.key).misses++;
      else if (isOfTakeover(aim)) targets.get('request', aim.key).try();
    }
    this.underWay.delete(lesson.derived ?? '');
  }

  derive(name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan | null {
    const draw = drawOf(STRATEGY);
    const planned = [...this.underWay.values()].flat();
    const useOf = (aim: Aim): number => {
      const { tries, misses } = targets.get('request', aim.key);
      // A miss beside other faults has cost no time, so the aim comes again soon.
      const missed = WIDTHS[aim.scene] > 1 ? misses / 4 : misses;
      const uses = tries + missed + planned.filter((each) => each === aim).length + (targets.isOwn(aim.key) ? 0 : 1);
      return (uses + 1 / 2) / this.weightOf(aim);
    };
    const rankOf = ({ sort }: Aim): number => REQUEST_SORTS.indexOf(sort);
    const open = draw.shuffle([...this.aims.values()]).filter(({ key }) => {
      const { misses, isTriedNow } = targets.get('request', key);
      return isTriedNow || misses < MISSES_MAX;
    });
    const chosen = this.plans.ofOneRun(
      open.toSorted((one, other) => useOf(one) - useOf(other) || rankOf(one) - rankOf(other)),
    );
    if (chosen.steps.length === 0) return null;
    this.underWay.set(name, [...chosen.steps.flat(), ...chosen.rare]);
    return this.planOf(this.plans.strategy(chosen), draw.int(1, 0x7fff_ffff));
  }

  /** An aim with twice the weight is tried sooner, and twice as often. */
  private weightOf({ scene, kind, sort, count }: Aim): number {
    // The classes that the usual work lacks are those of a recovery, and no other scene gets to them.
    if (scene === 'recovery') return count < COMMON_MIN ? 2 : 1;
    if (scene === 'rivals') return kind === HOLD_ONE ? 2 : 1;
    if (sort === 'read') return 1;
    // The busiest writes carry the data.
    return sort !== 'delete' && count >= this.busyMin ? 4 : 2;
  }
}
