/**
 * A worker that polls a table acts on the rows that it finds. If two requests at once have left it the rows that a serial
 * order does, it will do the same work, so the trial need not wait for it.
 */
import { columnOf, differencesOf, type Hides, type ObservedState, textAt } from './compare.ts';
import { PAUSE_MS, type Serial, type TrialRunner } from './runner.ts';

/** The tables and columns that a request changes by itself, and those that only a poller changes afterwards. */
export interface Division {
  readonly prompt: readonly string[];
  readonly polled: readonly string[];
}

const namesOf = ({ entries }: ObservedState): string[] =>
  entries.flatMap(({ table, cells }) => [table, ...cells.map(({ path }) => columnOf(table, path))]);

/** A timer of the request comes equally late in two runs, and a poller does not. */
function isPolled(first: Serial, twin: Serial): boolean {
  const [one, other] = [first, twin].map(({ parts: [part] }) =>
    part!.acts.flatMap(({ isLate, place, atUs }) =>
      isLate ? { shape: place.shape, afterMs: atUs / 1_000 - part!.answeredMs } : [],
    ),
  );
  return other!.every(({ shape, afterMs }) => {
    const same = one!.filter((each) => each.shape === shape);
    return same.length > 0 && same.every((each) => Math.abs(each.afterMs - afterMs) > PAUSE_MS);
  });
}

/** From two runs of one request, of which `twin` has looked early. Undefined if its later work is of another kind. */
export function divisionOf(runner: TrialRunner, first: Serial, twin: Serial): Division | undefined {
  const { early, effects } = twin.parts[0]!;
  if (early === undefined) return { prompt: namesOf(runner.outcome(effects)), polled: [] };
  const before = runner.outcome(early);
  const differences = differencesOf(runner.outcome(effects), before);
  const onlyAdds = differences.every(
    ({ got, allowed, paths }) => got !== undefined && paths.every((path) => textAt(allowed, path) === undefined),
  );
  if (!onlyAdds || !isPolled(first, twin)) return undefined;
  const polled = differences.flatMap(({ table, paths }) =>
    paths.length === 0 ? table : paths.map((path) => columnOf(table, path)),
  );
  return { prompt: namesOf(before), polled };
}

/** Hides the work of pollers after these requests. Undefined if there is none, or if a request writes the same data. */
export function hidingPolled(divisions: readonly (Division | undefined)[]): Hides | undefined {
  const polled = new Set(divisions.flatMap((each) => each?.polled ?? []));
  if (polled.size === 0 || divisions.some((each) => each?.prompt.some((name) => polled.has(name)) ?? true))
    return undefined;
  return ({ table }, path) => polled.has(path === undefined ? table : columnOf(table, path));
}
