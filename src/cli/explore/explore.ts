import { activeConfig } from '../../campaign/active-config.ts';
import { readConfig } from '../../campaign/config.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import type { Seeds } from '../../scenarios/selection/select.ts';
import type { Explored } from '../../services/results.ts';
import type { Variables } from '../../services/run/budget.ts';
import { exploreSeeds } from '../../services/run/exploration.ts';
import { EXIT, worstExit } from '../exit-codes.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface ExploreCommandOptions {
  readonly system: string | undefined;
  readonly seeds: Seeds;
  readonly forUs: number | null;
  readonly reports: string | undefined;
  readonly json: boolean;
}

type Ended = { readonly system: string; readonly message: string } & (
  | ({ readonly verdict: 'passed' } & Explored)
  | { readonly verdict: 'failed'; readonly seed: number; readonly failure: string }
  | { readonly verdict: 'inconclusive' | 'nondeterministic' }
);

const CODES = {
  passed: EXIT.expected,
  failed: EXIT.unexpected,
  inconclusive: EXIT.inconclusive,
  nondeterministic: EXIT.nondeterminism,
};

export async function explore(options: ExploreCommandOptions, out: CommandOutput): Promise<number> {
  const file = activeConfig()?.file;
  if (file === undefined)
    throw new UserError(
      'there is no firedrill.config.* here',
      'write one with firedrill init, or name it with --config',
    );
  const all = await readConfig(file);
  const chosen = all.filter(({ name }) => (options.system ?? name) === name);
  if (chosen.length === 0)
    throw new UserError(
      `${file} has no system ${options.system}`,
      `use one of ${all.map(({ name }) => name).join(', ')}`,
    );
  const ends: Ended[] = [];
  for (const system of chosen) {
    const how = options.reports === undefined ? {} : { reports: options.reports };
    ends.push(await ended(system.name, exploreSeeds(system, how, undefined, variablesOf(options))));
    if (!options.json) out.stdout(`${system.name}: ${ends.at(-1)!.message}\n`);
  }
  if (options.json) out.stdout(`${JSON.stringify({ version: 1, systems: ends }, null, 2)}\n`);
  return worstExit(ends.map(({ verdict }) => CODES[verdict]));
}

/** An option stands for its variable, and hides the others. */
function variablesOf({ seeds, forUs }: ExploreCommandOptions): Variables {
  if (seeds.kind === 'unset' && forUs === null) return process.env;
  const range = seeds.kind === 'range' ? seeds : undefined;
  return {
    ...process.env,
    FIREDRILL_SEED: range !== undefined && range.from === range.to ? `${range.from}` : undefined,
    FIREDRILL_SEEDS: range && `${range.from}..${range.to}`,
    FIREDRILL_FOR: forUs === null ? undefined : `${Math.round(forUs / 1_000)}ms`,
  };
}

async function ended(system: string, exploring: Promise<Explored>): Promise<Ended> {
  try {
    const explored = await exploring;
    const idle = explored.vacuous === 0 ? '' : `; in ${explored.vacuous} more, no fault took effect`;
    return { system, verdict: 'passed', message: `${explored.passed} seeds passed${idle}`, ...explored };
  } catch (error) {
    if (!(error instanceof Error) || isUserError(error)) throw error;
    const { message, name, seed, failure } = error as Error & { seed: number; failure: string };
    if (name === 'RunFailure') return { system, verdict: 'failed', message, seed, failure };
    if (name === 'NothingProved') return { system, verdict: 'inconclusive', message };
    if (name === 'NotRepeatable') return { system, verdict: 'nondeterministic', message };
    throw error;
  }
}
