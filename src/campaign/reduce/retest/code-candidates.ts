/** An edit renumbers the places of a function, or moves them into another. This lists where a stored one may be now. */
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { placesNamed } from '../../../plan/sleeps.ts';
import type { Candidate, CandidateSource, IsReached } from './candidate.ts';
import { aimed, type CodePlace, functionKey, partsOfPlace, placeKey, placesOf, placeWords } from './code-places.ts';
import type { FormerCode, Outline } from './outline.ts';
import { ownPlaces } from './own-places.ts';

/** More would outlast any retest. If the failure's own step may have more, the nearest few are still tried, because they may show it. */
const MOVES = { max: 100, nearest: 20 };
/** An added call makes another pass the dangerous one. */
const PASS_OFFSETS = [1, -1, 2];

/** By the keys of stored places, the places that one run tries instead. */
type Move = ReadonlyMap<string, CodePlace>;

/** The stored places of one function, and the places that each of them may be now, the most likely first. */
interface Group {
  readonly stored: readonly CodePlace[];
  readonly possible: readonly (readonly CodePlace[])[];
  /** Those of them at which its own step can be now (own-places.ts). */
  readonly likely: readonly (readonly CodePlace[])[];
  readonly hasChanged: boolean;
}

interface Setting {
  readonly outline: Outline;
  readonly former: FormerCode | undefined;
  /** So many runs at the right place rule the bug out. */
  readonly runsEach: number;
  readonly isReached: IsReached;
}

const moveKey = (move: Move): string => JSON.stringify([...move].map(([key, to]) => [key, placeKey(to)]).sort());
const single = (stored: CodePlace, to: CodePlace): Move => new Map([[placeKey(stored), to]]);

function distance(stored: CodePlace, to: CodePlace): number {
  const [one, other] = [partsOfPlace(stored), partsOfPlace(to)];
  return one.operation === other.operation ? Math.abs(other.number - one.number - 0.25) : Number.MAX_SAFE_INTEGER;
}

/** Each place moves alone. A failure may need several, which an edit above them, or a new name, moves together. */
function movesOf({ stored, possible }: Group): Move[] {
  const ranked = stored.flatMap((own, at) => possible[at]!.map((to, rank) => ({ own, to, rank })));
  return ranked
    .sort((one, other) => one.rank - other.rank)
    .flatMap(({ own, to }) => {
      const offset = partsOfPlace(to).number - partsOfPlace(own).number;
      const together = stored.flatMap((each, at) => {
        const { operation, number } = partsOfPlace(each);
        const isShifted = operation === partsOfPlace(own).operation;
        const place = each === own ? to.place : isShifted ? `${operation} ${number + offset}` : each.place;
        const found = possible[at]!.find((other) => other.function === to.function && other.place === place);
        return found === undefined ? [] : [[placeKey(each), found] as const];
      });
      return [single(own, to), new Map(together)];
    });
}

const distinct = (moves: readonly Move[]): Move[] => [...new Map(moves.map((each) => [moveKey(each), each])).values()];

/** If several functions have changed, each move in one is combined with each move in the others. */
function allMoves(groups: readonly Group[]): Move[] {
  const ofEach = groups.map((group) => distinct(movesOf(group)));
  const combined = ofEach
    .filter((_, at) => groups[at]!.hasChanged)
    .reduce<Move[]>(
      (moves, own) =>
        moves.slice(0, MOVES.max).flatMap((move) => own.slice(0, MOVES.max).map((each) => new Map([...move, ...each]))),
      [new Map()],
    );
  const ranked = ofEach.flatMap((moves) => moves.map((move, rank) => ({ move, rank })));
  const alone = ranked.sort((one, other) => one.rank - other.rank).map(({ move }) => move);
  return distinct([...alone, ...combined]).filter(({ size }) => size > 0);
}

export class CodeCandidates implements CandidateSource {
  candidates: readonly Candidate[] = [];
  private readonly plan: RunPlan;
  private readonly setting: Setting;
  private readonly stored: readonly CodePlace[];
  private groups: readonly Group[] | undefined;
  private hasTooMany = false;

  constructor(plan: RunPlan, setting: Setting) {
    const all = new Map(plan.faults.flatMap(placesOf).map((place) => [placeKey(place), place]));
    const { former } = setting;
    this.plan = plan;
    this.setting = setting;
    this.stored = [...all.values()].filter((place) => !former || functionKey(place) in former.functions);
  }

  observe(result: RunResult): void {
    if (this.stored.length === 0) return;
    if (!this.setting.outline.observe(result) && this.groups !== undefined) return;
    this.groups = [...Map.groupBy(this.stored, functionKey).values()].map((stored) => this.groupOf(stored));
    const own = allMoves(this.groups.map((group) => ({ ...group, possible: group.likely })));
    this.hasTooMany = own.length > MOVES.max;
    const moves = distinct([...own, ...allMoves(this.groups)]).slice(0, this.hasTooMany ? MOVES.nearest : MOVES.max);
    this.candidates = moves.flatMap((move, at) => this.runsAt(move, at < own.length));
  }

  get movedTo(): string[] {
    return [...new Set([...this.moved.values()].map(placeWords))];
  }

  get doubt(): string | undefined {
    const changed = this.groups?.find(({ hasChanged }) => hasChanged)?.stored[0];
    if (this.hasTooMany && changed !== undefined) {
      const why = this.setting.former ? 'has changed' : 'may have changed, which the stored failure does not record';
      return `${changed.function} ${why}, and the fault may belong at more than ${MOVES.max} places now`;
    }
    const isLost = (own: CodePlace, possible: readonly CodePlace[]): boolean =>
      possible.every((to) => this.setting.isReached(moveKey(single(own, to))) !== true);
    const [lost] = (this.groups ?? []).flatMap(({ stored, likely }) =>
      stored.filter((own, at) => isLost(own, likely[at]!)),
    );
    return lost && `no run has found the ${placeWords(lost)} again`;
  }

  atMovedPlaces(plan: RunPlan): RunPlan {
    return this.planAt(plan, new Map(), (nth) => nth);
  }

  /** For each stored place that is gone, the most likely one that runs can reach. */
  private get moved(): Move {
    const { outline, isReached } = this.setting;
    const pairs = (this.groups ?? []).flatMap(({ stored, possible }) =>
      stored.flatMap((own, at) => {
        if (placesNamed(outline.placesIn(own.kind, outline.namesOf(own)), own).length > 0) return [];
        const to = possible[at]!.find((each) => isReached(moveKey(single(own, each))) !== false);
        return to === undefined ? [] : [[placeKey(own), to] as const];
      }),
    );
    return new Map(pairs);
  }

  private groupOf(stored: readonly CodePlace[]): Group {
    const { outline, former } = this.setting;
    const first = stored[0]!;
    const hasChanged = outline.hasChanged(first, former);
    const own = outline.namesOf(first);
    const added = outline.newFunctions(first.kind, former);
    const called = hasChanged ? outline.calledFrom(first, former) : [];
    const heirs = hasChanged ? outline.heirsOf(first, former) : [];
    const calledAndNew = called.filter((name) => added.includes(name));
    const functions = [...new Set([...own, ...calledAndNew, ...added, ...called, ...heirs])];
    const possible = stored.map((place) =>
      functions.flatMap((name) =>
        outline.placesIn(first.kind, [name]).sort((one, other) => distance(place, one) - distance(place, other)),
      ),
    );
    const kin = { own, newCallees: calledAndNew, related: [...called, ...heirs] };
    const before = former?.functions[functionKey(first)]?.places;
    const likely = stored.map((place, at) => ownPlaces(place, possible[at]!, { ...kin, before, hasChanged }));
    return { stored, possible, likely, hasChanged };
  }

  private runsAt(move: Move, isLikely: boolean): Candidate[] {
    const place = moveKey(move);
    const { runsEach } = this.setting;
    const labels = [...move.keys()].map((key) =>
      this.plan.faults.flatMap((fault) => (placesOf(fault).some((each) => placeKey(each) === key) ? fault.label : [])),
    );
    const groups = this.groups!.filter(({ stored }) => stored.some((each) => move.has(placeKey(each))));
    const hasChanged = groups.some((group) => group.hasChanged);
    const isStored = [...move].every(([key, to]) => key === placeKey(to));
    const offsets = [...Array<number>(runsEach).fill(0), ...PASS_OFFSETS.slice(0, isStored ? undefined : 1)];
    // The variations wait at the stored place too. One run shows that it is reached, and one tries its next pass.
    const isOwn = (offset: number, rank: number): boolean =>
      isStored ? rank === 0 || (offset === 1 && move.size === 1) : offset === 0;
    return offsets.map((offset, rank) => ({
      id: `${place} ${rank}`,
      place,
      pass: `${place} ${offset}`,
      words: [...move.values()].map(placeWords).join(' and the '),
      rank,
      isOwn: isLikely && isOwn(offset, rank),
      isNeeded: hasChanged && offset === 0,
      labels,
      plan: (early) => this.planAt(this.plan, move, (nth) => early ?? Math.max(1, nth + offset)),
    }));
  }

  private planAt(plan: RunPlan, move: Move, passOf: (stored: number) => number): RunPlan {
    if (this.stored.length === 0) return plan;
    const { moved } = this;
    const faults = plan.faults.map((fault) =>
      aimed(fault, (stored, nth) => {
        const [tried, usual] = [move.get(placeKey(stored)), moved.get(placeKey(stored))];
        return tried ? { to: tried, nth: passOf(nth) } : usual && { to: usual, nth };
      }),
    );
    return { ...plan, faults };
  }
}
