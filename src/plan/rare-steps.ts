/**
 * A step is what a node does between two packets of its peers. Most steps look alike to the faults at file calls and
 * sends, but the functions that a step runs tell the install of a snapshot from an ordinary append, in any protocol.
 * A *place* is such a function, or the site of a file call. A round may wait for a place, and then *react* with a fault.
 */
import type { WithFacts } from './facts/facts.ts';
import { shortName } from './own-code.ts';
import type { FaultPlan } from './plan.ts';

/** The name of the strategy. */
export const RARE_STEPS = 'rare-steps';

/** The words of each reaction in the story of a round, and in a summary. */
export const REACTIONS = {
  'lose-messages': { story: 'its next messages are lost', short: 'lost messages' },
  'lose-answers': { story: 'the answers to its next messages are lost', short: 'lost answers' },
  overtake: { story: 'it is paused, so that another node can overtake it', short: 'a pause for a rival' },
  hold: { story: 'a file call stays pending across an election', short: 'a held file call' },
  'hold-error': { story: 'a file call stays pending across an election, and fails', short: 'a late I/O error' },
  shutdown: { story: 'it is shut down', short: 'a shutdown' },
} as const;

export type Reaction = keyof typeof REACTIONS;

const SITE = 'site:';

export const placeOfSite = (id: string): string => SITE + id;
export const isSite = (place: string): boolean => place.startsWith(SITE);

/** The key in the table of targets. */
export const stepKey = (reaction: string, place: string): string => `${reaction} ${place}`;

/** The place for which a round with these parameters waits, or ''. */
export const awaitedPlace = ({ step = '', reaction = 'none' }: FaultPlan['params']): string =>
  reaction === 'none' ? '' : String(step);

/** Such a round has taken effect with its other faults, but not with the one that it was made for. */
export function hasMissedStep({ facts }: WithFacts, { params }: FaultPlan): boolean {
  const met = (facts?.stepFaults ?? []).filter(({ outcome }) => outcome === 'met');
  const awaited = awaitedPlace(params);
  return awaited !== '' && !met.some(({ reaction, place }) => place === awaited && reaction === params['reaction']);
}

/** What follows the story of a round that waits for a place. */
export function stepStory(params: FaultPlan['params']): string {
  const place = awaitedPlace(params);
  if (place === '') return '';
  const what = isSite(place) ? 'makes a certain file call' : `enters ${shortName(place)}`;
  return `; when a node ${what}, ${REACTIONS[params['reaction'] as Reaction].story}`;
}

/** Places that one run has passed in nearly the same steps. */
export interface Sighting {
  readonly places: readonly string[];
  /** Those that the config allows there. */
  readonly reactions: readonly Reaction[];
  /** By the label of a round, how often it has passed each of the places at least. */
  readonly passes: ReadonlyMap<string, number>;
}

export const factOfSighting = ({ places, reactions, passes }: Sighting) => ({
  reactions: reactions.join(),
  passes: encodeURIComponent(JSON.stringify([...passes])),
  places: places.join('\n'),
});

export function sightingsIn({ facts }: WithFacts): Sighting[] {
  return (facts?.rareSteps ?? []).map(({ places, reactions, passes }) => ({
    places: places.split('\n'),
    reactions: reactions.split(',') as Reaction[],
    passes: new Map(JSON.parse(decodeURIComponent(passes))),
  }));
}

export type RareStep = Pick<Sighting, 'places' | 'reactions'>;

/** The rare steps that many runs have seen. Two places are of one step until a run tells them apart, in whatever order the runs come. */
export class KnownSteps {
  /** By place: the numbers of the sightings that have it. */
  private readonly places = new Map<string, { readonly reactions: readonly Reaction[]; seenIn: string }>();
  private sightings = 0;
  private steps: RareStep[] | undefined;

  add({ places, reactions }: Sighting): void {
    this.sightings++;
    this.steps = undefined;
    for (const place of places) {
      const known = this.places.get(place);
      const all = [...new Set([...(known?.reactions ?? []), ...reactions])];
      this.places.set(place, { reactions: all, seenIn: `${known?.seenIn ?? ''} ${this.sightings}` });
    }
  }

  get all(): readonly RareStep[] {
    this.steps ??= [...Map.groupBy(this.places, ([, { seenIn }]) => seenIn).values()].map((members) => ({
      places: members.map(([place]) => place).sort(),
      reactions: members[0]![1].reactions,
    }));
    return this.steps;
  }
}
