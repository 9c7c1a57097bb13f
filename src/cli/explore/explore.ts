import { chosenSystems } from '../../campaign/config.ts';
import { searchEndsMs } from '../../campaign/time-limit.ts';
import type { Variables } from '../../commands/explore/budget.ts';
import { exploreSeeds } from '../../commands/explore/exploration.ts';
import { untestedText } from '../../commands/runner/time-limit.ts';
import type { Verdict } from '../../commands/verdict/rules.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { OutOfTime } from '../../plan/out-of-time.ts';
import { outcomeWords } from '../../plan/outcome.ts';
import { isUserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import type { ReportRow } from '../../report/report-row.ts';
import { rowLines, rowsOf } from '../../report/rows.ts';
import type { Seeds } from '../../scenarios/selection/select.ts';
import type { Explored, FoundFailure, RunFailure } from '../../system/results.ts';
import { interruptOfProcess } from '../interrupt.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { displayOf } from '../terminal/progress.ts';

export interface ExploreCommandOptions {
  readonly system: string | undefined;
  readonly seeds: Seeds;
  readonly forMs: number | null;
  readonly reports: string | undefined;
  readonly jobs: number | null;
  readonly all: boolean;
  readonly only: 'races' | 'seeds' | undefined;
  readonly shrinkUs: number | null;
  readonly json: boolean;
}

type Ended = { readonly system: string; readonly message: string } & (
  | ({ readonly verdict: 'passed'; readonly rows: readonly ReportRow[] } & Explored)
  | {
      readonly verdict: 'failed';
      readonly seed: number;
      readonly failure: string;
      readonly failures: readonly FoundFailure[];
      readonly races: RunFailure['races'];
    }
  | ({ readonly verdict: 'inconclusive' | 'nondeterministic' } & Partial<Verdict>)
);

const CODES = {
  passed: EXIT.expected,
  failed: EXIT.unexpected,
  inconclusive: EXIT.inconclusive,
  nondeterministic: EXIT.nondeterminism,
};

export async function explore(
  options: ExploreCommandOptions,
  out: CommandOutput,
  beganMs = performance.now(),
): Promise<number> {
  const chosen = await chosenSystems(options.system);
  const ends: Ended[] = [];
  const { reports, jobs, all, only, shrinkUs } = options;
  const how = {
    all,
    ...(jobs !== null && { jobs }),
    ...(only !== undefined && { only }),
    ...(reports !== undefined && { reports }),
    ...(shrinkUs !== null && { shrinkMs: shrinkUs / 1_000 }),
  };
  const { signal, release } = interruptOfProcess();
  try {
    const endsMs = searchEndsMs(options.forMs ?? Infinity, beganMs);
    for (const [at, system] of chosen.entries()) {
      // The systems that are left share the time that is left.
      const shareMs = (endsMs - performance.now()) / (chosen.length - at);
      const progress = (text: string): void => out.stderr(`firedrill: ${system.name}: ${text}\n`);
      const status = (text: string): void => displayOf(out, options.json).showRun(`${system.name}: ${text}`);
      const tell = options.json ? progress : (text: string): void => out.stdout(`${system.name}: ${text}\n`);
      const caller = {
        variables: variablesOf(options),
        watcher: { tell, progress, status, signal },
        usesAllCores: true,
        endsMs: performance.now() + shareMs,
      };
      ends.push(await ended(system.name, exploreSeeds(system, how, caller)));
      displayOf(out, options.json).end();
      if (!options.json) tell(ends.at(-1)!.message);
    }
  } finally {
    release();
  }
  if (options.json) out.stdout(`${JSON.stringify({ version: 1, systems: ends }, null, 2)}\n`);
  return worstExit(ends.map((end) => ('exitCode' in end && end.exitCode) || CODES[end.verdict]));
}

/** An option stands for its variable, and hides the others. */
function variablesOf({ seeds, forMs }: ExploreCommandOptions): Variables {
  if (seeds.kind === 'unset' && forMs === null) return process.env;
  const range = seeds.kind === 'range' ? seeds : undefined;
  return {
    ...process.env,
    FIREDRILL_SEED: range !== undefined && range.from === range.to ? `${range.from}` : undefined,
    FIREDRILL_SEEDS: range && `${range.from}..${range.to}`,
    FIREDRILL_FOR: forMs === null ? undefined : `${Math.round(forMs)}ms`,
  };
}

function otherEnds({ vacuous, accepted }: Explored['outcomes']['seeds']): string[] {
  return [
    ...(vacuous === 0 ? [] : [`${vacuous} more proved nothing`]),
    ...(accepted === 0 ? [] : [`${accepted} ${outcomeWords('accepted')}`]),
  ];
}

function derivedLines({ derived: runs, outcomes: { derived } }: Explored): string[] {
  const ends = derived.passed === runs ? '' : `: ${[`${derived.passed} passed`, ...otherEnds(derived)].join('; ')}`;
  return runs === 0 ? [] : [`the search also made ${countText(runs, 'derived run')}${ends}`];
}

/** The lines of an exploration have these rows at greater length. */
const SAID_ABOVE = ['Tested', 'Work', 'Data'];

function rowsOfExplored({ outcomes: { seeds, derived }, exercised, firstRunErrors, races }: Explored): ReportRow[] {
  const sum = (outcome: keyof typeof seeds): number => seeds[outcome] + derived[outcome];
  const [passed, accepted, inconclusive] = [sum('passed'), sum('accepted'), sum('vacuous')];
  const totals = { runs: passed + accepted + inconclusive, passed, failed: accepted, accepted, inconclusive };
  return rowsOf({ totals, exercised, firstRunErrors }, { 'Left out': races?.leftOut ?? [] });
}

export async function ended(system: string, exploring: Promise<Explored>): Promise<Ended> {
  try {
    const explored = await exploring;
    const { seeds, unfinished } = explored.outcomes;
    const doubt =
      explored.passed === 0 && explored.accepted > 0 ? ['no seed passed, so an accepted failure may hide others'] : [];
    const rows = rowsOfExplored(explored);
    const hasSeeds = explored.races === undefined || explored.events > 0;
    const lines = hasSeeds
      ? [
          [`${countText(seeds.passed, 'seed')} passed`, ...otherEnds(seeds)].join('; '),
          ...doubt,
          ...derivedLines(explored),
          ...(unfinished === 0 ? [] : [`${countText(unfinished, 'more run')} ${outcomeWords('unfinished')}`]),
          ...explored.exercised.lines,
          ...rowLines(rows.filter(({ label }) => !SAID_ABOVE.includes(label))),
        ]
      : [`passed${explored.accepted === 0 ? '' : `, with ${explored.accepted} accepted`}; no seed was run`];
    return { system, verdict: 'passed', message: lines.join('\n  '), rows, ...explored };
  } catch (error) {
    if (!(error instanceof Error) || isUserError(error)) throw error;
    const { message, name, seed, failure, failures, races, reasons, exitCode } = error as Error &
      Omit<RunFailure, 'name'> &
      Verdict;
    if (name === 'RunFailure') return { system, verdict: 'failed', message, seed, failure, failures, races };
    if (name === 'NothingProved') return { system, verdict: 'inconclusive', message, reasons, exitCode };
    if (error instanceof OutOfTime) return { system, verdict: 'inconclusive', message: untestedText(error) };
    if (name === 'NotRepeatable') return { system, verdict: 'nondeterministic', message };
    throw error;
  }
}
