/** Keeps known failures from ending most runs, so that they hide no other. */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { FaultScript } from '../../faults/script.ts';
import { KNOWN_SHARE, OF_CLUSTERS } from '../../faults/search/weights.ts';
import { awaitedLabel, relabelled } from '../../faults/triggers.ts';
import { WATCHES_KEY } from '../../plan/avoided.ts';
import { INVARIANT, SPARES_INVARIANTS, sparing } from '../../plan/losses.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type Dimension, levelKey, ROUND } from '../../plan/rounds.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Stream } from '../../sim/random.ts';
import { SECOND } from '../../sim/time.ts';
import { ACTION } from '../../system/definition/hosts.ts';
import { choicesOf } from '../../system/definition/settings.ts';
import { hitsOf } from '../../system/faults/fault-kinds.ts';
import type { Trait } from '../../system/faults/traits.ts';
import { CLUSTER_KINDS } from '../faults/table.ts';
import { type Avoided, KnownFailures } from './known-failures.ts';
import type { Repertoire } from './repertoire.ts';

const brokenInvariantOf = ({ verdict, property, site }: Lesson): string | undefined =>
  verdict === 'failed' && property === INVARIANT ? site : undefined;

/** A message point or a level of a round is the narrower cause for the cluster's other kinds. */
const takesNodeAway: Trait = ({ ways, stops, excuses }) =>
  ways.length > 0 || stops !== undefined || excuses.includes('absence');

/** The plain level takes the place of each one that is left out. A round itself leaves out the kinds of faults. */
function withoutLevels(plan: RunPlan, all: readonly Avoided[]): RunPlan {
  const isKept = ([name, level]: [string, unknown]): boolean =>
    !all.some(({ key }) => key === levelKey(name as Dimension, String(level)));
  const faults = plan.faults.map((fault) =>
    fault.kind === ROUND
      ? { ...fault, params: Object.fromEntries(Object.entries(fault.params).filter(isKept)) }
      : fault,
  );
  return { ...plan, faults };
}

/** A seed keeps its plan. So this source runs the plans of further seeds, which like all derived runs may be amended. */
export class GoingAround implements Deriver {
  readonly kind = 'around';
  readonly strategy = 'portfolio';
  readonly share = OF_CLUSTERS.around;
  private readonly repertoire: Repertoire;
  private readonly planOfSeed: (seed: number) => RunPlan;
  private readonly known: KnownFailures;
  /** The kinds of faults that take effect whatever the nodes do. */
  private readonly sure: readonly string[];
  /** What the runs have cost, by the signatures of their failures. */
  private readonly costs = new Map<string, number>();
  /** By the name of each invariant that has been broken: whether that failure is known. */
  private readonly invariants = new Map<string, boolean>();

  constructor(repertoire: Repertoire, planOfSeed: (seed: number) => RunPlan) {
    const { faults, strikes } = repertoire.ground.definition;
    this.repertoire = repertoire;
    this.planOfSeed = planOfSeed;
    this.sure = repertoire.moves.kinds.filter((kind) => hitsOf(kind) === 'always');
    const isNeeded = (kind: string): boolean =>
      strikes.some(({ fault }) => fault === kind) || this.sure.every((each) => each === kind);
    this.known = new KnownFailures(
      [...faults.filter((kind) => !isNeeded(kind)), ...CLUSTER_KINDS.filter(takesNodeAway).map(({ kind }) => kind)],
      choicesOf(repertoire.ground.definition),
    );
  }

  learn(lesson: Lesson): void {
    const signature = lesson.verdict === 'failed' ? (lesson.signature ?? '') : '';
    this.costs.set(signature, (this.costs.get(signature) ?? 0) + lesson.cost);
    const name = brokenInvariantOf(lesson);
    if (name !== undefined) this.invariants.set(name, lesson.isAccepted === true || this.invariants.has(name));
    // A run can go on behind a broken invariant. To leave out its cause would also hide its harm.
    this.known.learn(name === undefined ? lesson : { ...lesson, signature: '' });
  }

  isRepeat(lesson: Lesson): boolean {
    const name = brokenInvariantOf(lesson);
    if (name !== undefined) return this.knownInvariants.includes(name);
    return lesson.verdict === 'failed' && this.known.avoided().some(({ failure }) => failure === lesson.signature);
  }

  derive(_name: string, drawOf: (label: string) => Stream): RunPlan | null {
    return this.known.avoided().length + this.knownInvariants.length === 0
      ? null
      : this.planOfSeed(drawOf('around').int(1, 0x7fff_ffff));
  }

  amend({ avoids: _ofEarlierRun, ...given }: RunPlan, draw: Stream): RunPlan {
    const { knownInvariants } = this;
    const plan = knownInvariants.length > 0 ? sparing(given, knownInvariants, SPARES_INVARIANTS) : given;
    const causes = this.known.avoided();
    const failures = new Set(causes.map(({ failure }) => failure));
    const costOf = (keys: Iterable<string>): number => [...keys].reduce((sum, key) => sum + this.costs.get(key)!, 0);
    // What is left out may be what another bug needs, so runs go there as often as that is cheap.
    if (costOf(failures) <= KNOWN_SHARE * costOf(this.costs.keys())) return plan;
    // Without watches, a failure in a watch does not come either. The two ways hide different bugs.
    const inWatches = draw.chance(1, 2) ? [...failures].filter((failure) => this.known.isInWatch(failure)) : [];
    const all = [
      ...causes.filter(({ failure }) => !inWatches.includes(failure)),
      ...inWatches.map((failure) => ({ key: WATCHES_KEY, words: 'the watches', failure })),
    ];
    return this.withoutValues(this.withoutKinds(withoutLevels(plan, all), all, draw), draw);
  }

  private get knownInvariants(): string[] {
    return [...this.invariants].flatMap(([name, isKnown]) => (isKnown ? name : []));
  }

  /** Another value takes the place of each one that is left out. A setting that has no other keeps its value. */
  private withoutValues({ avoids = [], ...plan }: RunPlan, draw: Stream): RunPlan {
    const { choices } = this.known;
    const allowed = [...choices].flatMap(([key, choice]) => (avoids.some((each) => each.key === key) ? [] : choice));
    const settings = { ...plan.settings };
    const leftOut: Avoided[] = [];
    for (const avoided of avoids) {
      const choice = choices.get(avoided.key);
      const others = allowed.filter(({ setting }) => setting === choice?.setting);
      if (choice && others.length === 0) continue;
      if (choice && settings[choice.setting] === choice.value) settings[choice.setting] = draw.pick(others).value;
      leftOut.push(avoided);
    }
    return { ...plan, settings, avoids: leftOut };
  }

  private withoutKinds(plan: RunPlan, all: readonly Avoided[], draw: Stream): RunPlan {
    const others = this.sure.filter((kind) => !all.some(({ key }) => key === kind));
    // A run without any fault would prove nothing.
    const left = others.length > 0 ? others : draw.shuffle(this.sure).slice(0, 1);
    const avoids = all.filter(({ key }) => !left.includes(key));
    const script = new FaultScript<string>(draw);
    script.faults.push(...avoids.reduce((faults, { key }) => this.without(faults, key, left, draw), plan.faults));
    const isSure = ({ kind, trigger, purpose }: FaultPlan): boolean =>
      (left.includes(kind) || kind === ROUND) && awaitedLabel(trigger) === '' && purpose !== 'lasting';
    if (left.length === 0 || script.faults.some(isSure)) return { ...plan, faults: script.faults, avoids };
    this.repertoire.hit(script, left, this.repertoire.early(script), this.repertoire.anyVoter(script));
    const added = { ...script.faults.pop()!, label: `in-place-${draw.int(0, 0x7fff_ffff).toString(36)}` };
    return { ...plan, faults: [...script.faults, added], avoids };
  }

  /** A similar fault takes the place of each one of this kind, so that those which wait for it still come. */
  private without(faults: RunPlan['faults'], kind: string, left: readonly string[], draw: Stream): RunPlan['faults'] {
    const { repertoire } = this;
    if (!faults.some((fault) => fault.kind === kind)) return faults;
    // Nothing waits for a sleeper, and its round has faults of its own.
    if (kind === THREAD_SLEEP && !repertoire.moves.kinds.includes(kind))
      return faults.filter((fault) => fault.kind !== kind);
    const group = [repertoire.endings, repertoire.absences].find((kinds) => kinds.includes(kind)) ?? [];
    const similar = left.filter((each) => group.includes(each));
    const other = kind.startsWith(ACTION) ? 'load.idle' : draw.pick(similar.length > 0 ? similar : left);
    const replaced = faults.flatMap((fault) => {
      if (fault.kind !== kind) return [fault];
      if (fault.purpose === 'lasting') return [];
      const script = new FaultScript<string>(draw);
      const isOnNodes =
        fault.target.kind === 'role' || fault.target.hosts.every((host) => repertoire.moves.nodes.includes(host));
      const target = isOnNodes ? fault.target : repertoire.anyVoter(script);
      if (other === 'load.idle') repertoire.idle(script, fault.trigger, 1);
      else repertoire.hit(script, [other], fault.trigger, target, fault.durationUs || SECOND);
      const { purpose: _ofScript, ...made } = script.faults[0]!;
      const { label, purpose, endsOn } = fault;
      return [{ ...made, label, ...(purpose && { purpose }), ...(made.durationUs > 0 && endsOn && { endsOn }) }];
    });
    // A label that ends with the former kind would mislead the reader of the plan.
    const named = faults.filter((fault) => fault.kind === kind && fault.label.endsWith(kind));
    return relabelled(replaced, new Map(named.map(({ label }) => [label, label.slice(0, -kind.length) + other])));
  }
}
