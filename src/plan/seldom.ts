/**
 * While Linux programs run, each reading of the real clock costs as much as several of their system calls
 * (src/programs/linux/native/traps.c). So code that looks at the clock after every event asks a coarser one first.
 */
const LOOK_MS = 20;

let coarseMs: (() => number) | undefined;

/** Returns the former clock. */
export function noteCoarseClock(clock: typeof coarseMs): typeof coarseMs {
  const former = coarseMs;
  coarseMs = clock;
  return former;
}

/** Repeats the last answer of `look` until some real time has passed. Without a coarse clock it always asks. */
export function seldom<Answer>(look: () => Answer): () => Answer {
  let lastPeriod = -1;
  let answer: Answer;
  return () => {
    const period = coarseMs === undefined ? lastPeriod + 1 : Math.floor(coarseMs() / LOOK_MS);
    if (period !== lastPeriod) answer = look();
    lastPeriod = period;
    return answer;
  };
}
