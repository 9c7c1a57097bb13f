/**
 * The source that injects each allowed kind of fault once, briefly and under load. Seeds and rounds choose their kinds at random,
 * so a search of a few runs would leave many out.
 */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { delayed, FaultScript, inLine } from '../../faults/script.ts';
import { OF_CLUSTERS, type Share } from '../../faults/search/weights.ts';
import { FAULT_MARK } from '../../faults/triggers.ts';
import type { RunPlan, Trigger } from '../../plan/plan.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, REMOVE } from '../../system/definition/hosts.ts';
import { oftenOnFirstSettings } from '../../system/definition/settings.ts';
import { isStorageFault } from '../../system/definition/storage-faults.ts';
import { hitsOf } from '../../system/faults/fault-kinds.ts';
import { traitsOf } from '../../system/faults/traits.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import { ACTION_TIMEOUT, type PlanOf, type Strategy } from '../../system/planner/strategy.ts';
import { action } from './activities.ts';
import { forCluster } from './plans.ts';
import { keepsMemory, type Repertoire } from './repertoire.ts';
import { isCostly, partsOfShortRun } from './short-runs.ts';

const KINDS = 'kinds';
/** The time from one fault to the next. */
const TURN_US: Us = 500 * MS;
/** With fewer, the starts and the last checks would be most of a run. */
const KINDS_OF_RUN_MIN = 8;
/** A run of the other sources takes about so long. */
const USUAL_RUN_US: Us = 30 * SECOND;
/** A kind may find nothing to hit in this system. */
const TRIES_MAX = 2;

/** The kinds that need a working cluster come first, and those after which it need not recover come last. */
function rankOf(kind: string): number {
  if (isStorageFault(kind) || kind === ACTION + REMOVE) return 3;
  if (traitsOf(kind)?.hitsAtStart) return 2;
  return kind.startsWith(ACTION) || keepsMemory(kind) ? 0 : 1;
}

export class KindRuns implements Deriver {
  readonly kind = KINDS;
  readonly strategy = KINDS;
  readonly share: Share;
  readonly needsNoResults = true;
  private readonly repertoire: Repertoire;
  private readonly planOf: PlanOf;
  private readonly kindsOfRun: number;
  /** The kinds that have taken effect in no run, with the number of plans that were made for them. */
  private readonly open: Map<string, number>;
  private readonly underWay = new Map<string, readonly string[]>();

  constructor(repertoire: Repertoire, planOf: PlanOf) {
    const { ground, moves } = repertoire;
    const canSleep = moves.nodes.some((host) => ground.baseline.exposed?.[THREAD_SLEEP]?.includes(host));
    const canHit = (kind: string): boolean =>
      kind.startsWith(ACTION)
        ? action(kind.slice(ACTION.length)).isPossible(repertoire)
        : moves.kinds.includes(kind) || isStorageFault(kind) || (kind === THREAD_SLEEP && canSleep);
    this.repertoire = repertoire;
    this.planOf = planOf;
    this.open = new Map(ground.definition.faults.filter(canHit).map((kind) => [kind, 0]));
    const runs = Math.ceil(this.open.size / Math.max(KINDS_OF_RUN_MIN, partsOfShortRun(ground, TURN_US)));
    this.kindsOfRun = Math.ceil(this.open.size / runs);
    this.share = { ...OF_CLUSTERS.kinds, ...(isCostly(ground, USUAL_RUN_US) && { leads: runs }) };
  }

  learn({ reached, derived = '' }: Lesson): void {
    for (const [mark] of reached) if (mark.startsWith(FAULT_MARK)) this.open.delete(mark.slice(FAULT_MARK.length));
    this.underWay.delete(derived);
  }

  derive(name: string, drawOf: (label: string) => Stream): RunPlan | null {
    const draw = drawOf(KINDS);
    const taken = [...this.underWay.values()].flat();
    const wanted = draw.shuffle([...this.open]).filter(([kind, tries]) => tries < TRIES_MAX && !taken.includes(kind));
    const chosen = wanted.toSorted(([, one], [, other]) => one - other).slice(0, this.kindsOfRun);
    if (chosen.length === 0) return null;
    for (const [kind, tries] of chosen) this.open.set(kind, tries + 1);
    const kinds = chosen.map(([kind]) => kind).sort((one, other) => rankOf(one) - rankOf(other));
    this.underWay.set(name, kinds);
    return this.planOf(this.strategyOf(kinds), draw.int(1, 0x7fff_ffff));
  }

  private strategyOf(kinds: readonly string[]): Strategy {
    const { ground, moves, actionTimeoutMs, endings } = this.repertoire;
    const { definition, baseline } = ground;
    const { valueBytesMax } = definition.workload!;
    const settings = {
      [ACTION_TIMEOUT]: actionTimeoutMs,
      ...(valueBytesMax > 0 && { valueBytes: valueBytesMax }),
    };
    // A run in which no fault takes effect would be inconclusive.
    const isSure = (kind: string): boolean => moves.kinds.includes(kind) && hitsOf(kind) === 'always';
    const all = kinds.some(isSure) ? kinds : [...kinds, ...[...endings, ...moves.kinds].filter(isSure).slice(0, 1)];
    const plan = (blank: RunPlan): RunPlan => {
      const script = new FaultScript<string>(stream(blank.seed, KINDS));
      for (const [turn, kind] of all.entries()) this.write(script, kind, moves.after((turn + 1) * TURN_US), turn);
      const whole = moves.withTime({ ...blank, faults: script.faults, rarities: true, settings });
      return forCluster({ plan: oftenOnFirstSettings(whole, definition), unaimed: new Set() }, definition, baseline);
    };
    return { name: KINDS, share: 0, isLong: true, plan };
  }

  private write(script: Script, kind: string, start: Trigger, turn: number): void {
    const { repertoire } = this;
    const { moves, endings, absences } = repertoire;
    const node = onHost(moves.nodes[turn % moves.nodes.length]!);
    if (kind.startsWith(ACTION)) {
      const place = { start, node, lastsUs: TURN_US, absences, load: 'usual' } as const;
      action(kind.slice(ACTION.length)).write(script, repertoire, place);
      return;
    }
    // A leader runs more of the code.
    const target = kind === THREAD_SLEEP ? inLine(0) : node;
    const waits = hitsOf(kind) === 'on-use' || traitsOf(kind)?.restarts;
    repertoire.hit(script, [kind], start, target, waits ? moves.longestUs : TURN_US);
    if (traitsOf(kind)?.hitsAtStart && endings.length > 0)
      repertoire.hit(script, endings.slice(0, 1), delayed(start, MS), node, 50 * MS);
  }
}
