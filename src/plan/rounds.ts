/**
 * In a round, a node goes away, misses something, comes back and must prove itself. Each dimension of the round has a
 * few levels, which are the parameters of its fault. Runs report the levels that took effect in their facts.
 */
import type { WithFacts } from './facts/facts.ts';
import { changeStory, isOfWalk } from './member-walk.ts';
import type { FaultPlan } from './plan.ts';
import { stepStory } from './rare-steps.ts';

export const ROUND = 'cluster.round';

/** The words of each level, in the order of a round's story. The first level of a dimension is its plain one. */
const WORDS = {
  who: {
    follower: 'a follower',
    leader: 'the leader',
    'short-tail': 'a leader with a few uncommitted writes',
    'long-tail': 'a leader with many uncommitted writes',
    newcomer: 'a new member',
    removed: 'a member that is being removed',
  },
  away: {
    cut: 'is cut off',
    deaf: 'hears no peer',
    mute: 'reaches no peer',
    pause: 'is paused',
    kill: 'is killed',
    power: 'loses power',
    'crash-point': 'fails at a file call',
    shutdown: 'is shut down',
    clock: 'has a wrong clock',
    disk: 'has a disk fault',
    network: 'has a network fault',
    slow: 'is slowed down',
  },
  request: {
    none: '',
    'in-flight': 'during a write',
    unanswered: 'while a client misses an answer',
    held: 'while a message is held',
  },
  action: { none: '', 'under-way': 'as an action runs', 'while-away': 'and gets an action' },
  leader: { same: '', changed: 'an election' },
  members: { same: '', changed: 'a change of members' },
  writes: { few: '', many: 'many writes' },
  link: {
    fast: '',
    slow: 'over a slow link',
    reset: 'over new connections',
    'no-names': 'with a restart while names do not resolve',
  },
  traffic: { idle: '', reads: 'while a client reads', usual: 'under load' },
  back: {
    clean: '',
    cut: 'is cut off as it catches up',
    kill: 'is killed as it catches up',
    'crash-points': 'fails at file calls after its return',
    election: 'finds the leader gone',
    'brief-leaders': 'meets two short-lived leaders',
    messages: 'has lost or late messages as it catches up',
    'late-message': 'has a message of its catch-up held until the next leader',
  },
  restart: { no: '', yes: 'restarts' },
  proof: { converge: '', lead: 'must lead', quorum: 'is needed for the quorum' },
  messages: {
    'on-time': '',
    'after-return': 'messages of the node are held until it has caught up',
    'next-term': 'answers to a leader are held until it leads again',
    'late-votes': 'votes are held until their candidate stands again',
    broken: 'single connections break under load',
    forgotten: 'the network forgets the idle connections',
  },
} as const;

export type Dimension = keyof typeof WORDS;
export type Levels = { readonly [Name in Dimension]: keyof (typeof WORDS)[Name] };
/** The levels to choose from. */
export type Choices = { readonly [Name in Dimension]: readonly Levels[Name][] };

export const DIMENSIONS = Object.keys(WORDS) as Dimension[];

export const levelsOf = (dimension: Dimension): string[] => Object.keys(WORDS[dimension]);

export const levelWords = (dimension: Dimension, level: string): string | undefined =>
  Reflect.get(WORDS[dimension], level);

export const PLAIN = Object.fromEntries(DIMENSIONS.map((name) => [name, levelsOf(name)[0]])) as Levels;

/** Whether this is a round with a level that hits message points. */
export const hitsMessages = ({ kind, params }: FaultPlan): boolean =>
  kind === ROUND &&
  (params['request'] === 'held' || params['back'] === 'messages' || params['back'] === 'late-message');

/** What threads of a node can sleep through. */
export const SLEPT_EVENTS = {
  election: 'a change of leader',
  snapshot: 'enough writes for a snapshot',
  'catch-up': 'an absence of their node, and its catch-up',
  members: 'a change of members',
  'next-term': 'the start of its next term',
} as const;

export type SleptEvent = keyof typeof SLEPT_EVENTS;

/** What a round can have far more of than the others. It then has no other levels but `who: leader`. */
export const EXCESSES = {
  resets: 'has its connections reset again and again',
  minutes: 'is stopped for minutes',
  megabytes: 'misses megabytes of writes',
} as const;

export type Excess = keyof typeof EXCESSES;

/** The only levels of a round with sleeping threads, beside the plain ones. */
const LEVELS_OF_SLEEPS: Partial<Choices> = { who: ['leader'], traffic: ['usual'], restart: ['yes'] };
const LEVELS_OF_EXCESS: Partial<Choices> = { who: ['leader'] };
/** The same for a round of the walk through memberships. */
const LEVELS_OF_WALK: Partial<Choices> = {
  ...LEVELS_OF_SLEEPS,
  writes: ['many'],
  proof: ['lead', 'quorum'],
};

export function roundMistake(params: FaultPlan['params']): string | null {
  const [sort, second] = [
    ...(params['sleepsThrough'] === 'nothing' ? [] : [{ key: 'sleepsThrough', allowed: LEVELS_OF_SLEEPS }]),
    ...(isOfWalk(params) ? [{ key: 'change', allowed: LEVELS_OF_WALK }] : []),
    ...(params['excess'] === 'none' ? [] : [{ key: 'excess', allowed: LEVELS_OF_EXCESS }]),
  ];
  if (sort === undefined) return null;
  if (second !== undefined) return `${sort.key} cannot be combined with ${second.key}; use two rounds`;
  const other = DIMENSIONS.find(
    (name) => ![PLAIN[name], ...(sort.allowed[name] ?? [])].some((each) => each === params[name]),
  );
  return other === undefined ? null : `${sort.key} cannot be combined with ${other}: ${params[other]}; use two rounds`;
}

/** The round in one sentence, without its plain levels. */
export function storyOf(params: FaultPlan['params']): string {
  const words = (...names: Dimension[]): string[] =>
    names.map((name) => Reflect.get(WORDS[name], params[name] ?? PLAIN[name])).filter(Boolean);
  const event = Reflect.get(SLEPT_EVENTS, params['sleepsThrough'] ?? '');
  if (event !== undefined) return `threads of ${words('who')} are to sleep through ${event}`;
  const excess = Reflect.get(EXCESSES, params['excess'] ?? '');
  if (excess !== undefined) return `${words('who')} ${excess}`;
  if (isOfWalk(params)) {
    const proofs = words('restart', 'proof').join(' and ');
    const course = [changeStory(params, words('who').join()), ...words('writes').map((each) => `with ${each}`)];
    return [...course, ...words('traffic'), ...(proofs === '' ? [] : [`and then a node ${proofs}`])].join(', ');
  }
  const missed = words('leader', 'members', 'writes');
  const parts = [
    words('who', 'away', 'request', 'action').join(' '),
    ...(missed.length > 0 ? [`misses ${missed.join(' and ')}`] : []),
    ['comes back', ...words('link', 'traffic')].join(' '),
    ...words('back', 'restart', 'proof'),
  ];
  const course = `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
  return [...words('messages'), course].join(', and then ') + stepStory(params);
}

/** A round injects ordinary faults, which are not in the plan. Their labels begin with that of the round. */
export const innerLabel = (round: string, nth: number): string => `${round}/${nth}`;

/** As in `who=leader`. */
export const levelKey = (dimension: Dimension, level: string): string => `${dimension}=${level}`;

export const dimensionOf = (key: string): Dimension => key.split('=', 1)[0] as Dimension;

export const keysOf = (levels: Partial<Levels> | Choices): string[] =>
  DIMENSIONS.flatMap((name) => [levels[name] ?? []].flat().map((level) => levelKey(name, level)));

/** All pairs or triples of the levels of one round. */
export function combinationsOf(keys: readonly string[], size: number): string[] {
  if (size === 1) return [...keys];
  return keys.flatMap((key, at) => combinationsOf(keys.slice(at + 1), size - 1).map((rest) => `${key} ${rest}`));
}

/** The keys of the levels of each such round of a run. */
export function roundsIn(
  { facts }: WithFacts,
  sort: 'rounds' | 'openRounds' | 'possibleLevels',
): (readonly string[])[] {
  return (facts?.[sort] ?? []).flatMap(({ levels, count }) => Array<readonly string[]>(count).fill(levels));
}
