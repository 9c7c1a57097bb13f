/**
 * The source that tries each fault at each class of requests that the nodes send to an outside host. A run has several such
 * faults, one after the other, and the cluster must recover from each.
 */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { endOf, FaultScript, following, type Moment, next, REACHER } from '../../faults/script.ts';
import type { Targets } from '../../faults/search/targets.ts';
import { OF_CLUSTERS, type Share } from '../../faults/search/weights.ts';
import { ENDED_MARK, relabelled } from '../../faults/triggers.ts';
import type { Counted } from '../../plan/facts/facts.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import {
  answerMark,
  CONFLICT,
  CUT_OFF,
  HOLD_FOR_DELETE,
  HOLD_FOR_RIVAL,
  REQUEST_SORTS,
  type RequestSort,
  requestKey,
  SENDER_FAULTS,
  SLOW_BEFORE,
  triedRequestsOf,
} from '../../plan/requests.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import type { Repertoire } from './repertoire.ts';
import { type CheckedScript, checkedStrategy, KILL, PAUSE, restart } from './scripts/checked-script.ts';
import { partsOfShortRun } from './short-runs.ts';

const STRATEGY = 'requests';
/** A fault with its check takes about so long. */
const STEP_US: Us = 3 * SECOND;
const [STEPS_MIN, STEPS_MAX] = [8, 16];
/** No step waits for a class that the run without faults has had less often. Its faults wait beside the steps. */
const COMMON_MIN = 2;
const RARE_MAX = 3;
/** A target is given up when so many runs that were made for it have not hit it. */
const MISSES_MAX = 3;
/** Once each target has been tried, a write is tried so many times as often as a read. */
const WRITES_PER_READ = 3;

/** One kind of fault at one class of requests. */
interface Aim {
  readonly key: string;
  readonly kind: string;
  readonly host: number;
  readonly server: string;
  readonly what: string;
  readonly sort: RequestSort;
  /** How many such requests the run without faults has had. */
  readonly count: number;
}

export class RequestPlans {
  /** The aims that the run without faults has shown. */
  readonly known: readonly Aim[];
  readonly repertoire: Repertoire;

  constructor(repertoire: Repertoire) {
    this.repertoire = repertoire;
    this.known = (repertoire.ground.baseline.requests ?? []).flatMap((each) => this.aimsAt(each));
  }

  get arePossible(): boolean {
    return this.known.some(({ count }) => count >= COMMON_MIN);
  }

  aimsAt({ server, sort, kinds, what, count }: Counted<'requestClasses'>): Aim[] {
    const { ground, moves } = this.repertoire;
    const outside = ground.outside?.find(({ name }) => name === server);
    if (outside === undefined) return [];
    // A node that dies after a read has changed nothing with it.
    const ofSender = SENDER_FAULTS.filter((kind) => sort !== 'read' || kind !== KILL);
    const isAllowed = (kind: string): boolean =>
      kind === HOLD_FOR_RIVAL && moves.nodes.length < 2
        ? false
        : (outside.kinds.includes(kind) && (kind !== CONFLICT || isAllowed(SLOW_BEFORE))) || moves.kinds.includes(kind);
    return [...kinds.split(' '), ...ofSender].filter(isAllowed).map((kind) => {
      const key = requestKey({ kind, server, what });
      return { key, kind, host: outside.host, server, what, sort: sort as RequestSort, count };
    });
  }

  /** Those of these aims for which one run has room, beginning with the first. */
  ofOneRun(aims: readonly Aim[]): Aim[] {
    const steps = Math.min(STEPS_MAX, Math.max(STEPS_MIN, partsOfShortRun(this.repertoire.ground, STEP_US)));
    return [
      ...aims.filter(({ count }) => count >= COMMON_MIN).slice(0, steps),
      ...aims.filter(({ count }) => count < COMMON_MIN).slice(0, RARE_MAX),
    ];
  }

  /** Without `chosen`, each seed takes its aims at random. */
  strategy(chosen?: readonly Aim[]): Strategy {
    const { repertoire } = this;
    const plan: Strategy['plan'] = (blank, turn) => {
      const beside = new FaultScript<string>(stream(blank.seed, 'rare requests'));
      const aims = chosen ?? this.ofOneRun(beside.draw.shuffle(this.known));
      const steps = aims.flatMap((aim): CheckedScript[] => {
        const write: CheckedScript['write'] = (script, _, start) => this.write(script, aim, start, true);
        return aim.count >= COMMON_MIN ? [{ needs: [], votersMin: 1, write }] : [];
      });
      for (const aim of aims) if (aim.count < COMMON_MIN) this.write(beside, aim, repertoire.moves.after(0), false);
      const { faults, faultPhaseUs, ...rest } = checkedStrategy(STRATEGY, steps, repertoire)[0]!.plan(blank, turn);
      // Both scripts number their labels from 1.
      const rare = relabelled(beside.faults, new Map(beside.faults.map(({ label }) => [label, `${label}-beside`])));
      return {
        ...rest,
        // Each check ends the faults that the plan lists before it.
        faults: faults.toSpliced(-1, 0, ...rare),
        faultPhaseUs: faultPhaseUs + 2 * steps.length * repertoire.moves.longestUs,
      };
    };
    return { name: STRATEGY, share: 0, isLong: true, plan };
  }

  /** Returns the moment at which the fault is over. */
  private write(script: Script, aim: Aim, start: Trigger, isStep: boolean): Trigger {
    const { kind, what } = aim;
    const { draw } = script;
    const { longestUs } = this.repertoire.moves;
    const nth = draw.int(1, Math.max(1, Math.min(3, aim.count >> 2)));
    if (SENDER_FAULTS.includes(kind)) return this.hitSender(script, aim, start, nth);
    // It ends by itself with the last request that it hits.
    const add = (each: string, params: FaultPlan['params']): Moment => {
      const label = script.add(each, start, onHost(aim.host), { what, ...params }, isStep ? 2 * longestUs : 0);
      return { kind: 'on', mark: ENDED_MARK + label, nth: 1, host: -1, delayUs: 0 };
    };
    const longestMs = Math.ceil(longestUs / MS);
    if (kind === HOLD_FOR_RIVAL || kind === HOLD_FOR_DELETE) return add(kind, { nth, ms: longestMs });
    if (kind === CONFLICT) {
      // A retry then overlaps the late write.
      add(CONFLICT, {});
      return add(SLOW_BEFORE, { nth, ms: longestMs });
    }
    if (kind === SLOW_BEFORE || kind === 'outside.slow')
      return add(kind, { nth, ms: Math.ceil(longestMs / draw.pick([1, 2, 4])) });
    // Several errors in a row get past the retries of an SDK. Each silence would take a whole timeout.
    return add(kind, { nth, times: kind === 'outside.silence-after' ? 1 : draw.pick([1, 1, 1, 4]) });
  }

  private hitSender(script: Script, { kind, server, what }: Aim, start: Trigger, nth: number): Trigger {
    const { repertoire } = this;
    const { draw } = script;
    // The fault comes before the answer has arrived, or while the sender works on it.
    const delayUs = draw.pick([0, draw.int(0, 2 * MS)]);
    const trigger = next(answerMark(server, what), repertoire.idle(script, start, 1), delayUs, nth);
    if (kind === KILL) return following(restart(script, repertoire, KILL, trigger, REACHER), 200 * MS);
    const { longestUs } = repertoire.moves;
    const lastsUs = draw.int(Math.ceil(longestUs / 2), longestUs);
    return endOf(
      kind === CUT_OFF
        ? script.add(kind, trigger, REACHER, {}, lastsUs)
        : repertoire.hit(script, [PAUSE], trigger, REACHER, lastsUs),
    );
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

  constructor(plans: RequestPlans, planOf: PlanOf) {
    this.plans = plans;
    this.planOf = planOf;
    this.aims = new Map(plans.known.map((aim) => [aim.key, aim]));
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
    for (const { key } of lesson.verdict === 'failed' ? [] : (this.underWay.get(lesson.derived ?? '') ?? []))
      if (!tried.has(key)) targets.get('request', key).misses++;
    this.underWay.delete(lesson.derived ?? '');
  }

  derive(name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan | null {
    const draw = drawOf(STRATEGY);
    const planned = [...this.underWay.values()].flat();
    const useOf = (aim: Aim): number => {
      const { tries, misses } = targets.get('request', aim.key);
      const uses = tries + misses + planned.filter((each) => each === aim).length + (targets.isOwn(aim.key) ? 0 : 1);
      return uses * (aim.sort === 'read' ? WRITES_PER_READ : 1);
    };
    const rankOf = ({ sort }: Aim): number => REQUEST_SORTS.indexOf(sort);
    const open = draw.shuffle([...this.aims.values()]).filter(({ key }) => {
      const { misses, isTriedNow } = targets.get('request', key);
      return isTriedNow || misses < MISSES_MAX;
    });
    const chosen = this.plans.ofOneRun(
      open.toSorted((one, other) => useOf(one) - useOf(other) || rankOf(one) - rankOf(other)),
    );
    if (!chosen.some(({ count }) => count >= COMMON_MIN)) return null;
    this.underWay.set(name, chosen);
    return this.planOf(this.plans.strategy(chosen), draw.int(1, 0x7fff_ffff));
  }
}
