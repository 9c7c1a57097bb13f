import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { UserError } from '../../plan/user-error.ts';
import { benchTable } from '../../report/bench-table.ts';
import { EXIT } from '../exit-codes.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { type BenchResult, runWorkload, WORKLOADS, type Workload } from './workloads.ts';

export interface BenchOptions {
  /** Empty: all of them. */
  readonly workloads: readonly string[];
  readonly json: boolean;
}

/** Measures workloads on this machine, those of R29 among them. A figure is no verdict: the exit code is 0. */
export async function bench({ json, workloads }: BenchOptions, out: CommandOutput): Promise<number> {
  const report = (line: string): void => out.stderr(`${line}\n`);
  const names = workloads.length === 0 ? WORKLOADS : workloads.map(known);
  const results: BenchResult[] = [];
  for (const name of names) {
    results.push(names.length === 1 ? runWorkload(name, report) : await inFreshProcess(name, report));
  }
  out.stdout(`${json ? JSON.stringify({ results }, null, 2) : benchTable(results, columnsOf(out))}\n`);
  return EXIT.expected;
}

function known(name: string): Workload {
  const found = WORKLOADS.find((each) => each === name);
  if (found === undefined) throw new UserError(`there is no workload ${name}`, `name some of ${WORKLOADS.join(', ')}`);
  return found;
}

/** What one workload has compiled and learnt would show in the figures of the next. */
async function inFreshProcess(name: Workload, report: (line: string) => void): Promise<BenchResult> {
  const [, main = ''] = process.argv;
  const words = [...process.execArgv, main, 'bench', name, '--json'];
  const running = promisify(execFile)(process.execPath, words);
  running.child.stderr?.on('data', (text: string) => report(text.trimEnd()));
  const { results } = JSON.parse((await running).stdout) as { results: readonly [BenchResult] };
  return results[0];
}
