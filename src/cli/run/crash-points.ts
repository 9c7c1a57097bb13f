/** `firedrill run crash-points` is a campaign with the strategy of that name. */

import type { FuzzOptions } from '../../commands/fuzz/options.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Selection } from '../../scenarios/selection/select.ts';

/** Enough for each strategy to show its sites. */
const SEEDS = { kind: 'range', from: 1, to: 12 } as const;

interface Options extends Selection, Pick<FuzzOptions, 'jobs' | 'json' | 'reports'> {
  readonly checkDeterminism: boolean;
  readonly values?: object;
  readonly history?: string;
  readonly html?: string | undefined;
  readonly logs?: boolean;
  readonly keepLogs?: string | undefined;
}

/** Undefined if the command names something else, which includes a user's own scenario of that name. */
export async function crashPointCampaign(options: Options, engine: Engine): Promise<FuzzOptions | undefined> {
  const { scenarios, system, seeds, jobs, json, reports } = options;
  if (!scenarios.includes(CRASH_POINTS)) return undefined;
  if ((await engine.source()).list().some(({ id }) => id === CRASH_POINTS)) return undefined;
  rejectOthers(options);
  return {
    system,
    scenarios: [],
    variant: null,
    seeds: seeds.kind === 'range' ? seeds : SEEDS,
    only: 'seeds',
    forMs: null,
    jobs,
    db: `${reports}/campaigns.db`,
    resume: false,
    strategy: CRASH_POINTS,
    unrestricted: false,
    engine: 'local',
    redis: null,
    json,
    reports,
    corpus: null,
    keep: null,
  };
}

function rejectOthers(options: Options): void {
  const { scenarios, variant, profiles, without, checkDeterminism, history, html, logs, keepLogs } = options;
  const given = {
    'another scenario': scenarios.length > 1,
    '--variant': variant !== null,
    '--profile': profiles !== undefined,
    '--without': without !== null,
    '--check-determinism': checkDeterminism,
    '--setting': options.values !== undefined,
    '--history': history !== undefined,
    '--html': html !== undefined,
    '--logs': logs,
    '--keep-logs': keepLogs !== undefined,
  };
  const [other] = Object.entries(given).find(([, isGiven]) => isGiven) ?? [];
  if (other !== undefined)
    throw new UserError(
      `${CRASH_POINTS} is a search of its own, and does not go with ${other}`,
      'leave one of them out',
    );
}
