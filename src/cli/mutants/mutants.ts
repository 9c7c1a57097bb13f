import { MODEL_STRATEGIES, strategyInAnySystem } from '../../campaign/strategy.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { Pool } from '../../campaign/workers/pool.ts';
import { during } from '../../campaign/workers/tasks.ts';
import { plantedBugs } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { compareStrategies } from '../../commands/selfcheck/compare.ts';
import type { Execute } from '../../commands/selfcheck/hunt.ts';
import { killingProperty, type MutantOptions, type MutantRow, runMutants } from '../../commands/selfcheck/mutants.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { nearest } from '../../plan/nearest.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { mutantTable } from '../../report/mutant-table.ts';
import { painter } from '../../report/paint.ts';
import { strategyTable } from '../../report/strategy-table.ts';
import { type FoundSoFar, reportingOnInterrupt } from '../interrupted-report.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';

export interface MutantsOptions {
  /** Only these; empty: all. */
  readonly ids: readonly string[];
  readonly system?: string | undefined;
  /** Seeds that are tried from each starting seed before the mutant counts as not found. */
  readonly seedsMax: number;
  /** Starting seeds (R27: 20). */
  readonly starts: number;
  /** null: as many as there are cores. */
  readonly jobs: number | null;
  readonly json: boolean;
  /** Where the plans come from. */
  readonly strategy: string;
  /** Lets all strategies hunt instead, each trial for so many events at most; null: no comparison. */
  readonly compareEvents: number | null;
}

/**
 * Looks for every planted bug. Returns 1 when one is not killed by the property that it names, and 70 when a worker was
 * lost: then the table says too little.
 */
export async function mutants(
  options: MutantsOptions,
  out: CommandOutput,
  engine: Pick<Engine, 'worker' | 'watchdogMs' | 'source'>,
): Promise<number> {
  const { seedsMax, starts, json, strategy, compareEvents } = options;
  const ids = idsOf(options);
  const planOf = strategyInAnySystem(strategy);
  const source = await engine.source();
  const scenarioPlan = (scenario: string, seed: number): RunPlan => source.plan(scenario, 'safe', seed);
  const lanes = options.jobs ?? defaultJobs();
  let lost = 0;
  const pool = new Pool({
    jobs: lanes,
    worker: engine.worker,
    watchdogMs: engine.watchdogMs,
    stopAt: killingProperty,
    onRun: ({ result: { plan, reason, pending } }) => {
      if (reason !== 'crashed' && reason !== 'hung') return;
      lost++;
      out.stderr(`lost: ${plan.mutant ?? 'unmutated'} seed ${plan.seed} ${reason}: ${pending}\n`);
    },
  });
  const execute = async (plans: readonly RunPlan[]) => (await pool.run(plans)).map(({ result }) => result);
  // Enough that a long run does not leave the other workers idle; a single one runs nothing in vain.
  const batch = 2 * lanes - 1;
  announce({ ...options, ids }, out);
  try {
    if (compareEvents !== null) {
      const duels = await compareStrategies(
        MODEL_STRATEGIES.map((name) => ({ name, planOf: strategyInAnySystem(name) })),
        { ids, repetitions: starts, eventsMax: compareEvents, batch },
        execute,
        ({ mutant, strategy, killed, trials, medianRuns }) => {
          const median = medianRuns < 0 ? '' : `, median ${countText(medianRuns, 'run')}`;
          out.stderr(`${mutant} by ${strategy}: ${killed} of ${trials.length}${median}\n`);
        },
      );
      const table = { eventsMax: compareEvents, repetitions: starts, strategies: duels };
      out.stdout(
        `${json ? JSON.stringify(table, null, 2) : strategyTable(duels, painter(out.colour), columnsOf(out))}\n`,
        'painted',
      );
      return lost > 0 ? EXIT.internal : EXIT.expected;
    }
    const rows = await huntAll({ ids, seedsMax, starts, batch, planOf, scenarioPlan }, execute, out);
    const table = mutantTable(rows, painter(out.colour), columnsOf(out));
    out.stdout(`${json ? JSON.stringify({ strategy, mutants: rows }, null, 2) : table}\n`, 'painted');
    if (lost > 0) return EXIT.internal;
    return rows.every(({ killed }) => killed) ? EXIT.expected : EXIT.unexpected;
  } finally {
    pool.close();
  }
}

function huntAll(options: MutantOptions, execute: Execute, out: CommandOutput): Promise<MutantRow[]> {
  const total = options.ids.length || plantedBugs().length;
  return during('looking for mutants', { total }, (advance) => huntEach(options, execute, out, advance));
}

function huntEach(
  options: MutantOptions,
  execute: Execute,
  out: CommandOutput,
  advance: () => void,
): Promise<MutantRow[]> {
  const missed: string[] = [];
  const progress = (row: MutantRow): void => {
    advance();
    if (!row.killed) missed.push(`${row.id}: ${row.status}`);
    out.stderr(progressLine(row));
  };
  const soFar = (): FoundSoFar => ({ lines: missed, isUnexpected: missed.length > 0 });
  return reportingOnInterrupt(out, soFar, () => runMutants(options, execute, progress));
}

function progressLine({ id, status, medianSeeds, runs }: MutantRow): string {
  return `${id}: ${status}${medianSeeds < 0 ? '' : `, median ${countText(medianSeeds, 'seed')}`}, ${countText(runs, 'run')}\n`;
}

/** The first bug takes its time. */
function announce({ ids, starts }: MutantsOptions, out: CommandOutput): void {
  const bugs = countText(ids.length || plantedBugs().length, 'mutant');
  out.stderr(`looking for ${bugs}, each from ${starts} starting seeds; each is reported when its search ends\n`);
}

/** Empty: all. */
function idsOf({ ids, system }: MutantsOptions): readonly string[] {
  if (system === undefined) {
    checkIds(ids, plantedBugs());
    return ids;
  }
  const own = plantedBugs().filter((bug) => bug.system === system);
  if (own.length === 0) {
    const systems = [...new Set(plantedBugs().map((bug) => bug.system))];
    throw new UserError(`there is no system ${system} with mutants`, `use one of ${systems.join(', ')}`);
  }
  checkIds(ids, own);
  return ids.length > 0 ? ids : own.map(({ id }) => id);
}

function checkIds(ids: readonly string[], mutants: readonly { readonly id: string }[]): void {
  const known = mutants.map(({ id }) => id);
  for (const id of ids) {
    if (known.includes(id)) continue;
    const meant = nearest(id, known);
    const remedy = meant === undefined ? `use some of ${known.join(', ')}` : `did you mean ${meant}?`;
    throw new UserError(`there is no mutant ${id}`, remedy);
  }
}
