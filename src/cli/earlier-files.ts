/**
 * A command that is interrupted or fails must leave no green file of an earlier one, which CI would publish as its result.
 * So those files go before the config is loaded. Databases and bundles stay, because they are stores and no verdicts.
 */
import { join } from 'node:path';
import { isHash } from '../campaign/storage/bundles/short-hash.ts';
import { attempt } from '../plan/attempt.ts';
import { removeFile, sameFile } from '../plan/input/write-file.ts';
import type { Command } from './command-table.ts';
import type { GateOptions } from './gate/gate.ts';
import type { ReportOptions } from './report/options.ts';

/** The source of a report must stay. A bundle that is not named by its path is not known yet. */
function reportFiles({ what, out }: ReportOptions): string[] {
  if (out === null || out === '-') return [];
  const mayBeSource = !what || isHash(what) ? out.endsWith('.json') : sameFile(what, out);
  return mayBeSource ? [] : [out];
}

/** The files in which a command leaves its verdict. `run` removes its page as soon as it knows that it will write one. */
function verdictFiles(command: Command): string[] {
  switch (command.name) {
    case 'corpus':
      return command.options.junit === undefined ? [] : [command.options.junit];
    case 'report':
      return reportFiles(command.options);
    case 'fuzz': {
      const { reports, keep, coverage } = command.options;
      const kept = keep === null ? [] : [`kept/${keep}.json`, `kept/${keep}.md`];
      return [...kept, ...(coverage ? ['lcov.info', 'jacoco.exec'] : [])].map((name) => join(reports, name));
    }
    case 'drill': {
      const { reports, scenarios } = command.options;
      return [join(reports, scenarios.length === 1 ? `drill-${scenarios[0]}.html` : 'drill.html')];
    }
    default:
      return [];
  }
}

async function withoutLastGate(options: GateOptions): Promise<GateOptions> {
  if (options.verify !== undefined || options.strength || options.configSchema) return options;
  const { lastGateIn } = await import('../commands/gate/news.ts');
  const { withdrawAttestation } = await import('../commands/gate/withdraw.ts');
  const last = lastGateIn(options.out);
  return { ...options, last, baseline: withdrawAttestation(options.out, options.baseline) };
}

/** Returns the command to run. A gate keeps what it needs of the last one. */
export async function withoutEarlierFiles(command: Command): Promise<Command> {
  for (const path of verdictFiles(command)) removeFile(path);
  if (command.name !== 'gate' && command.name !== 'fuzz') return command;
  const { shard } = command.options;
  if (shard !== undefined) {
    const { withdrawShard } = await import('../commands/totals/shard-file.ts');
    const folder = command.name === 'gate' ? command.options.out : command.options.reports;
    // The command itself reports a folder that cannot be written.
    attempt(() => withdrawShard(command.name, folder, shard), undefined);
  }
  return command.name === 'gate' ? { ...command, options: await withoutLastGate(command.options) } : command;
}
