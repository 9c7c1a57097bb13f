/** Sorts the requests that `init` has tried into those worth keeping and wrong guesses. */
import { type Request, UNKNOWN_ROUTE } from './requests.ts';

/** A run should stay short. */
const REQUESTS_MAX = 24;
const NO_ANSWER = 999;

export interface Tried extends Request {
  /** The lowest status that it got. */
  readonly status: number;
}

/** `statuses` are by method and path. Of several bodies for one route the first that works is kept. */
export function worthKeeping(
  requests: readonly Request[],
  statuses: ReadonlyMap<string, readonly number[]>,
  areGuesses: boolean,
): Tried[] {
  const statusOf = (method: string, path: string): number =>
    Math.min(...(statuses.get(`${method} ${path}`) ?? []).filter(Boolean), NO_ANSWER);
  // Some services answer an unknown route with 500, or with 401.
  const isUnknown = ({ method, status }: Tried): boolean =>
    status === 404 || status === 405 || (status >= 400 && status === statusOf(method, UNKNOWN_ROUTE));
  const tried = requests.map((each) => ({
    ...each,
    status: statusOf(each.method, each.path),
    path: each.path.replace(/#\d+$/, ''),
  }));
  const known = [...Map.groupBy(tried, ({ method, path }) => `${method} ${path}`).values()]
    .map((variants) => variants.find(({ status }) => status < 400) ?? variants[0]!)
    .filter((each) => each.path !== UNKNOWN_ROUTE && !(areGuesses && isUnknown(each)));
  const best = known
    .toSorted((left, right) => Number(left.status >= 400) - Number(right.status >= 400))
    .slice(0, REQUESTS_MAX);
  return known.filter((each) => best.includes(each));
}

/** The routes with a parameter that were dropped. A service answers 404 to an unknown id too, so they may well exist. */
export function lackingIds(requests: readonly Request[], kept: readonly Request[]): string[] {
  const nameOf = ({ method, path }: Request): string => `${method} ${path.replace(/#\d+$/, '')}`;
  const dropped = [...new Set(requests.map(nameOf))].filter((name) => /\/1(\/|$)/.test(name));
  // One route is guessed under several prefixes, and its shortest form stands for them all.
  const isUnder = (name: string, shorter: string): boolean =>
    name.split(' ')[0] === shorter.split(' ')[0] && name.endsWith(shorter.split(' ')[1]!);
  return dropped.filter(
    (name) =>
      !dropped.some((other) => other !== name && isUnder(name, other)) &&
      !kept.some((each) => isUnder(nameOf(each), name)),
  );
}
