/** Finds out what the runs of a known failure share, so that later runs can leave that out. */

import type { Lesson } from '../../engine/deriver.ts';
import { ANY_SITE, keysOfPoint, LAST_RESTART_KEY } from '../../plan/avoided.ts';
import { CHOSEN } from '../../plan/chosen-values.ts';
import { POINT_FAULTS, type PointFault, pointsOf } from '../../plan/crash-points.ts';
import { MESSAGE_FAULTS, type MessageFault } from '../../plan/message-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { keysOf, PLAIN, roundsIn } from '../../plan/rounds.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { Choice } from '../../system/definition/settings.ts';

export type Avoided = NonNullable<RunPlan['avoids']>[number];

/** Leaving something out costs more than it saves, unless this share of the runs that had it ended in the failure. */
const SHARE_MIN = 1 / 5;
/** One symptom may have several causes. */
const CAUSES_MAX = 4;
/** Two runs for crash points share many sites by chance. Each is cheap to leave out, until further runs tell them apart. */
const SITES_MAX = 16;
/** No failed run counts for more runs than these. */
const WEIGHT_MAX = 8;

const PLAIN_KEYS = keysOf(PLAIN);

/** Such a key names a parameter of a round, as that of a level does. The name of a function may have spaces. */
const STEP = 'step=';

const FAMILY_WORDS: Readonly<Record<string, string>> = { kill: 'a kill', power: 'a power loss', torn: 'a torn write' };

interface Failure {
  /** What each of its runs had. */
  readonly runs: ReadonlySet<string>[];
  readonly isAccepted: boolean;
  readonly isInWatch: boolean;
}

const isOfSite = (key: string): boolean => key.includes(' ') && !key.startsWith(ANY_SITE);

export class KnownFailures {
  /** The values of settings, by their keys. */
  readonly choices: ReadonlyMap<string, Choice>;
  private readonly kinds: readonly string[];
  private readonly failures = new Map<string, Failure>();
  /** How many runs have had each thing that can be left out. */
  private readonly runs = new Map<string, number>();
  private readonly sites = new Map<string, string>();
  private readonly passed = { runs: 0, cost: 0 };

  /** `kinds` are the kinds of faults that a plan can do without. */
  constructor(kinds: readonly string[], choices: readonly Choice[] = []) {
    this.kinds = kinds;
    this.choices = new Map(choices.map((choice, at) => [`setting-${at}`, choice]));
  }

  learn(lesson: Lesson): void {
    const { verdict, signature = '', isAccepted = false, facts = {} } = lesson;
    if (verdict === 'inconclusive') return;
    const { sites, hit } = pointsOf(lesson);
    const points = [...hit.keys(), ...(facts.hitSends ?? []).map(({ point }) => point)];
    const marks = new Map(lesson.reached);
    const settings = this.choices.size > 0 ? lesson.plan().settings : undefined;
    const steps = (facts.stepFaults ?? []).filter(({ outcome }) => outcome === (verdict === 'failed' ? 'open' : 'met'));
    // The narrow ones come first, and so win a tie.
    const keys = new Set([
      ...[0, 1, 2].flatMap((width) => points.map((point) => keysOfPoint(point)[width]!)),
      ...[...this.choices].flatMap(([key, { setting, value }]) => (settings?.[setting] === value ? key : [])),
      // A failure is laid to its own round, and not to those that have passed their checks.
      ...roundsIn(lesson, verdict === 'failed' ? 'openRounds' : 'rounds')
        .flat()
        .filter((key) => !PLAIN_KEYS.includes(key)),
      ...steps.map(({ place }) => STEP + place),
      ...steps.map(({ reaction }) => `reaction=${reaction}`),
      ...this.kinds.filter((kind) => marks.has(`fault:${kind}`)),
      ...(facts.hasLastRestart ? [LAST_RESTART_KEY] : []),
    ]);
    for (const [id, words] of sites) this.sites.set(id, words);
    const weight = this.weigh(lesson);
    for (const key of keys) this.runs.set(key, (this.runs.get(key) ?? 0) + weight);
    if (verdict !== 'failed' || signature === '') return;
    const failure = this.failures.get(signature) ?? {
      runs: [],
      isAccepted,
      isInWatch: facts.hasFailedInWatch === true,
    };
    for (let count = 0; count < weight; count++) failure.runs.push(keys);
    this.failures.set(signature, failure);
  }

  isInWatch(signature: string): boolean {
    return this.failures.get(signature)!.isInWatch;
  }

  /** It is worked out anew each time, so a wrong guess goes when the failure comes without it. */
  avoided(): Avoided[] {
    return [...this.failures].flatMap(([signature, failure]) =>
      this.causesOf(failure).map((key) => ({ key, words: this.wordsOf(key), failure: signature })),
    );
  }

  /** A failed run counts for as many passed runs as it has cost. A livelock keeps the nodes busy until the timeout. */
  private weigh({ verdict, cost }: Lesson): number {
    const { passed } = this;
    if (verdict === 'failed') {
      const usualCost = passed.cost / passed.runs || Infinity;
      return Math.min(WEIGHT_MAX, Math.floor(cost / usualCost) || 1);
    }
    passed.runs++;
    passed.cost += cost;
    return 1;
  }

  /** Takes what best explains the failed runs, and then the same for those that are left. */
  private causesOf({ runs, isAccepted }: Failure): string[] {
    const causes: string[] = [];
    let left = runs;
    for (let count = 0; count < CAUSES_MAX; count++) {
      const had = left.flatMap((keys) => [...keys]);
      const candidates = [...Map.groupBy(had, (key) => key)]
        .map(([key, { length }]) => ({ key, failed: length, share: length / this.runs.get(key)! }))
        .filter(({ failed, share }) => failed >= (isAccepted ? 1 : 2) && share >= SHARE_MIN)
        .map(({ key, failed, share }) => ({ key, score: failed * share }));
      const [best] = candidates.sort((one, other) => other.score - one.score);
      if (best === undefined) break;
      const equals = candidates.filter(({ key, score }) => score === best.score && isOfSite(key));
      causes.push(...new Set([best, ...equals.slice(0, SITES_MAX)].map(({ key }) => key)));
      left = left.filter((keys) => !causes.some((key) => keys.has(key)));
    }
    return causes;
  }

  private wordsOf(key: string): string {
    if (key === LAST_RESTART_KEY) return 'the last restart';
    const choice = this.choices.get(key);
    if (choice !== undefined) return masked(`the setting ${choice.setting.slice(CHOSEN.length)} = ${choice.value}`);
    if (key.startsWith(STEP)) return `rounds with ${key}`;
    const [site = '', fault] = key.split(' ');
    if (fault === undefined) return key.includes('=') ? `rounds with ${key}` : key;
    const ofMessage = fault === 'reset' ? 'a reset' : MESSAGE_FAULTS[fault as MessageFault]?.words;
    const words = ofMessage ?? FAMILY_WORDS[fault] ?? POINT_FAULTS[fault as PointFault];
    return site === ANY_SITE
      ? `any ${ofMessage ? 'message' : 'crash'} point with ${words}`
      : `${words} at ${this.sites.get(site)}`;
  }
}
