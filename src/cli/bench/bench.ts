import { execFile } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { promisify } from 'node:util';
import { during } from '../../campaign/workers/tasks.ts';
import { workerFlags } from '../../campaign/workers/worker-flags.ts';
import { allSystems } from '../../cluster/registry/registry.ts';
import { NODE_WORKLOADS } from '../../commands/assembly/bench/workloads.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { UserError } from '../../plan/user-error.ts';
import { benchTable } from '../../report/bench-table.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { AGAINST_REAL, type Comparison, compareWithReal } from './against-real.ts';
import { campaignCost } from './campaign.ts';
import { commandCosts, firedrillOf } from './commands.ts';
import { comparePaired, type Pairing } from './paired.ts';
import { waitCosts } from './waits.ts';
import { type BenchResult, runWorkload } from './workloads.ts';

export interface BenchOptions {
  /** Empty: all that need no real server. */
  readonly workloads: readonly string[];
  readonly json: boolean;
  /** It takes the place of the workloads, or goes with `commands` or `waits`. */
  readonly against?: Pairing;
}

/** Measures workloads on this machine, those of R29 among them. A figure is no verdict: the exit code is 0. */
export async function bench({ json, workloads, against }: BenchOptions, out: CommandOutput): Promise<number> {
  const report = (line: string): void => out.stderr(`${line}\n`);
  if (against !== undefined && workloads.length === 0) {
    const paired = await comparePaired(against, report);
    out.stdout(`${json ? JSON.stringify({ results: [], paired }, null, 2) : benchTable(paired, columnsOf(out))}\n`);
    return EXIT.expected;
  }
  const other = against && firedrillOf(against.folder);
  const offered = [...allSystems().flatMap((system) => system.workloads ?? []), ...NODE_WORKLOADS];
  const known = [...offered.map(({ name }) => name), 'commands', 'campaign', AGAINST_REAL, 'waits'];
  const unknown = workloads.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UserError(`there is no workload ${unknown}`, `name some of ${known.join(', ')}`);
  // A machine need not have the real servers, and `waits` takes minutes. So these run only when they are named.
  const onRequest = [
    ...NODE_WORKLOADS.filter(({ needsServer }) => needsServer).map(({ name }) => name),
    AGAINST_REAL,
    'waits',
  ];
  const names = workloads.length === 0 ? known.filter((name) => !onRequest.includes(name)) : workloads;
  const results: BenchResult[] = [];
  const isFresh = names.length === 1 && missingFlags().length === 0;
  const chosen = offered.filter(({ name }) => names.includes(name));
  await during('measuring workloads', { total: chosen.length }, async (advance) => {
    for (const workload of chosen) {
      if (!isFresh) results.push(...(await inFreshProcess(workload.name, report)).results);
      else results.push(runWorkload('prepare' in workload ? await workload.prepare() : workload, report));
      advance();
    }
  });
  const compared: Comparison[] = [];
  if (names.includes(AGAINST_REAL))
    compared.push(isFresh ? await compareWithReal(report) : (await inFreshProcess(AGAINST_REAL, report)).againstReal);
  const own = [process.execPath, ...ownWords()];
  const commands = names.includes('commands') ? await commandCosts(own, other, report) : undefined;
  const waits = names.includes('waits') ? await waitCosts(own, other, report) : undefined;
  const withCampaign = names.includes('campaign');
  if (withCampaign) report('campaign: a fresh fuzz ...');
  const costs = withCampaign ? [await campaignCost(own)] : [];
  const tables = [results, commands ?? [], waits ?? [], costs, compared]
    .filter((rows) => rows.length > 0)
    .map((rows) => benchTable(rows, columnsOf(out)));
  out.stdout(
    `${json ? JSON.stringify({ results, commands, waits, campaign: costs[0], againstReal: compared[0] }, null, 2) : tables.join('\n')}\n`,
  );
  return EXIT.expected;
}

/** The arguments of Node that start this program again. */
function ownWords(): string[] {
  return [...process.execArgv, realpathSync(process.argv[1] ?? '')];
}

/** Plans run in workers, so that is the kind of process to measure. */
function missingFlags(): string[] {
  return workerFlags().filter((flag) => !process.execArgv.includes(flag));
}

/** What one workload has compiled and learnt would show in the figures of the next. */
async function inFreshProcess(
  name: string,
  report: (line: string) => void,
): Promise<{ results: BenchResult[]; againstReal: Comparison }> {
  const words = [...missingFlags(), ...ownWords(), 'bench', name, '--json'];
  const running = promisify(execFile)(process.execPath, words);
  running.child.stderr?.on('data', (text: string) => report(text.trimEnd()));
  return JSON.parse((await running).stdout);
}
