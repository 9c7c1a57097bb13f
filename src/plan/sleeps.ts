/** How plans and marks name the places at which the fault `thread.sleep` stops a goroutine or a thread. */
import { functionMistakes, isNamed, nearestNames, type PlaceName, type UserBinary } from './own-code.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

export const THREAD_SLEEP = 'thread.sleep';

/** A thread wakes at most so long after an event has ended its fault. */
export const NAP_US = 20_000;

/** The operations at which a thread can sleep, with their words. */
export const SLEEP_OPERATIONS: Readonly<Record<string, string>> = {
  lock: 'before a lock',
  unlock: 'after an unlock',
  wait: 'after a wait',
  select: 'after a select',
  send: 'after a send on a channel',
  receive: 'after a receive from a channel',
  close: 'after it has closed a channel',
  go: 'after a go statement',
  clock: 'after it has read the clock',
  access: 'after it has used a concurrent collection or an atomic variable',
};

/** The `place` of a fault that was free to choose one and found none. It finds none in a replay either. */
export const NO_PLACE = 'none';

/** The places that a fault names. It may leave out the beginning of the function, the number, or either part. */
export function placesNamed<Place extends PlaceName>(all: readonly Place[], wanted: PlaceName): Place[] {
  const exact = all.filter((each) => wanted.function === '' || each.function === wanted.function);
  const inFunction = exact.length > 0 ? exact : all.filter((each) => isNamed(each.function, wanted.function));
  return inFunction.filter(({ place }) => wanted.place === '' || `${place} `.startsWith(`${wanted.place} `));
}

export function placeMistake(place: string): string | null {
  const operations = Object.keys(SLEEP_OPERATIONS);
  if (place === '' || place === NO_PLACE || operations.includes(place.replace(/ [1-9]\d*$/, ''))) return null;
  return `place is ${place}; give one of ${operations.join(', ')}, which a number may follow`;
}

type Mistakes = ReturnType<typeof functionMistakes>;

/** What is wrong with a place that a user has named; nothing if one of the binaries has it. */
export function sleepMistakes(wanted: PlaceName, binaries: readonly UserBinary[]): Mistakes {
  const all = binaries.flatMap((each) => each.sleepPlaces?.().places ?? []);
  if (placesNamed(all, wanted).length > 0) return [];
  if (all.length === 0) {
    const lacks = binaries.map((each) => `${each.path} ${lackOf(each)}`);
    const remedy = [...lacks, 'use process.pause, which stops the whole node'].join('; ');
    return [{ problem: 'no service has a place at which a thread can sleep safely', remedy }];
  }
  const others = [...new Set(placesNamed(all, { ...wanted, place: '' }).map(({ place }) => place))].sort();
  const unknown = others.length > 0 ? [] : unknownFunction(wanted.function, binaries, all);
  if (unknown.length > 0) return unknown;
  const problem = `${wanted.function || 'the code'} has no ${wanted.place || 'place'} at which a thread can sleep safely`;
  return [{ problem, remedy: others.length > 0 ? `its places are ${others.join(', ')}` : 'name another function' }];
}

/** Of a JVM without an agent for coverage, only the methods with places are known. */
function unknownFunction(typed: string, binaries: readonly UserBinary[], all: readonly PlaceName[]): Mistakes {
  if (binaries.some((each) => each.code().functions.length > 0)) return functionMistakes(typed, binaries);
  const near = nearestNames(
    typed,
    all.map((place) => place.function),
  );
  const remedies = [
    ...(near.length > 0 ? [`the nearest names are ${near.join(', ')}`] : []),
    'for a method of a library, list its package under `packages` of the service',
  ];
  return [
    { problem: `no method ${typed} has a place at which a thread can sleep safely`, remedy: remedies.join('; ') },
  ];
}

function lackOf(binary: UserBinary): string {
  if (binary.sleepPlaces === undefined) return 'is neither a JVM nor a binary of Go, C, C++ or Rust with symbols';
  return binary.sleepPlaces().lack ?? 'has none in its own code, to which `packages` can add libraries';
}

/** The key of a role and a place in the table of targets. */
export const sleepKey = (isLeader: boolean, name: PlaceName): string =>
  `${isLeader ? 'leader' : 'follower'} ${name.function} ${name.place}`;

/** How often threads have slept in a run, by those keys. It is empty if nothing has checked what the sleeps did. */
export function sleepsOf(run: JudgedFacts): [key: string, count: number][] {
  const sleeps = run.facts?.sleeps;
  return sleeps && countsAsTried(run) ? sleeps.map(({ place, count }) => [place, count]) : [];
}
