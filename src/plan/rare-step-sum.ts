/** How many of the rare steps that runs have seen have met each fault. */
import { countText } from './count-text.ts';
import { KnownSteps, REACTIONS, type Reaction, sightingsIn, stepKey } from './rare-steps.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

/** A pair is a rare step together with one fault that the config allows there. */
export interface RareStepCount {
  readonly steps: number;
  /** For each fault, the steps that can meet it and those that have. */
  readonly faults: readonly { readonly fault: Reaction; readonly steps: number; readonly met: number }[];
  /** The pairs for which a round has waited in vain, and those that no round has tried. */
  readonly missed: number;
  readonly untried: number;
  /** How many more runs the untried pairs need, at the rate of all runs so far. Absent until a pair has been tried. */
  readonly runsLeft?: number;
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

export class RareStepSum {
  private readonly known = new KnownSteps();
  private readonly met = new Set<string>();
  private readonly missed = new Set<string>();
  private runs = 0;

  add(run: JudgedFacts): void {
    this.runs++;
    for (const sighting of sightingsIn(run)) this.known.add(sighting);
    if (run.facts?.stepFaults === undefined || !countsAsTried(run)) return;
    for (const { outcome, reaction, place } of run.facts.stepFaults)
      (outcome === 'missed' ? this.missed : this.met).add(stepKey(reaction, place));
  }

  /** Undefined if no run has seen a rare step. */
  result(): RareStepCount | undefined {
    const { all } = this.known;
    if (all.length === 0) return undefined;
    const pairs = all.flatMap(({ places, reactions }) =>
      reactions.map((fault) => {
        const isIn = (keys: ReadonlySet<string>): boolean => places.some((place) => keys.has(stepKey(fault, place)));
        return { fault, outcome: isIn(this.met) ? 'met' : isIn(this.missed) ? 'missed' : 'untried' };
      }),
    );
    const countOf = (some: typeof pairs, wanted: string): number =>
      some.filter(({ outcome }) => outcome === wanted).length;
    const faults = (Object.keys(REACTIONS) as Reaction[]).flatMap((fault) => {
      const own = pairs.filter((each) => each.fault === fault);
      return own.length === 0 ? [] : { fault, steps: own.length, met: countOf(own, 'met') };
    });
    const untried = countOf(pairs, 'untried');
    const tried = pairs.length - untried;
    const rest = tried > 0 && { runsLeft: Math.ceil((untried * this.runs) / tried) };
    return { steps: all.length, faults, missed: countOf(pairs, 'missed'), untried, ...rest };
  }
}

/** How long the untried pairs would take, against the `runs` that have been made. */
function restText({ untried, runsLeft }: RareStepCount, runs: number): string {
  if (untried === 0) return 'none is left to try';
  if (runsLeft === undefined) return 'a longer search would try them';
  const times = runsLeft >= 10 * runs ? Math.round(runsLeft / runs) : Math.ceil((10 * runsLeft) / runs) / 10;
  return `the rest needs about ${countText(runsLeft, 'more run')}, or ${times} times as long as this search`;
}

/** For a screen that has room for one item. */
export function rareStepItem(count: RareStepCount, runs: number): string {
  const [met, all] = [sumOf(count.faults.map((each) => each.met)), sumOf(count.faults.map((each) => each.steps))];
  return `${met} of ${countText(all, 'fault')} injected inside rare steps of the code (${restText(count, runs)})`;
}

export function rareStepLines(count: RareStepCount | undefined, runs: number): string[] {
  if (count === undefined) return [];
  const faults = count.faults.map(({ fault, steps, met }) => `met ${REACTIONS[fault].short}: ${met} of ${steps}`);
  const missed =
    count.missed === 0
      ? ''
      : `${countText(count.missed, 'attempt')} missed ${count.missed === 1 ? 'its step' : 'their steps'}; `;
  return [`Rare steps: ${count.steps}; ${faults.join('; ')}; ${missed}${restText(count, runs)}`];
}
