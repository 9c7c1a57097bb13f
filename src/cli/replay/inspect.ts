/** The options of `replay` that look into the run, in place of explaining it. */
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import { instantText } from '../../report/duration.ts';
import type { Recorded } from '../../report/explain/explain.ts';
import { countText } from '../../report/explain/words.ts';
import type { Painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import { traceHostName } from '../../report/recording/host-names.ts';
import type { OutputLine } from '../../report/trace-model.ts';
import { outputOf } from '../../system/explain/output.ts';
import { logLines, logsWithin } from '../terminal/logs.ts';
import { checkCoreFile, coreLines, dumpCore, dumpRunning, type WrittenCore } from './core.ts';
import { type Executed, execLines, execute, executeNow } from './exec.ts';
import { type Exported, exportFiles, exportNow, requireNewPlace } from './export-files.ts';

export interface InspectOptions {
  /** Virtual times, both included; null: no bound. */
  readonly fromUs: number | null;
  readonly untilUs: number | null;
  /** Shows what the nodes have printed. */
  readonly logs?: boolean;
  /** Writes the files of the hosts to this new folder. */
  readonly exportTo?: string;
  /** Writes a process of the node to this new core file. */
  readonly core?: string;
  /** Runs this command line on the node, for at most `execForUs`. */
  readonly exec?: string;
  readonly execForUs?: number;
}

/** These are also fields of the JSON document. */
export interface Inspected {
  logs?: readonly OutputLine[];
  exported?: Exported;
  core?: WrittenCore;
  exec?: Executed;
}

export function isInspecting({ logs, exportTo, core, exec }: InspectOptions): boolean {
  return logs === true || (exportTo ?? core ?? exec) !== undefined;
}

export function checkInspection({ exportTo, core, exec, execForUs }: InspectOptions, node: number | null): void {
  if (exportTo !== undefined) requireNewPlace('--export', exportTo, 'folder');
  if (core !== undefined) checkCoreFile(core, node);
  if (exec?.trim() === '' || (exec === undefined && execForUs !== undefined))
    throw new UserError('there is no command to run', "give one in quotes, as in --exec 'ls -l'");
  if (exec !== undefined && node === null) throw new UserError('--exec needs a host', 'add --node NAME');
}

export function logsOf({ fromUs, untilUs }: InspectOptions, node: number | null, recorded: Recorded): OutputLine[] {
  const { plan } = recorded.result;
  const name = node === null ? null : traceHostName(plan, node);
  return logsWithin(outputOf(systemOf(plan), recorded), fromUs, untilUs, name);
}

/** Looks into a run that ends at this moment. A command and an export would disturb each other, so the export is then left out. */
export function inspectNow(engine: Engine, options: InspectOptions & { readonly node: number | null }): Inspected {
  const { untilUs, exportTo, core, exec, execForUs, node } = options;
  const seen: Inspected = {};
  if (core !== undefined) seen.core = dumpRunning(engine, core, node!);
  if (exec !== undefined) seen.exec = executeNow(engine, { command: exec, node: node!, untilUs, limitUs: execForUs });
  else if (exportTo !== undefined) seen.exported = exportNow(engine, exportTo, node, engine.world.nowUs);
  return seen;
}

export async function inspect(
  options: InspectOptions,
  node: number | null,
  recorded: Recorded,
  runPlan: RunPlanFunction,
): Promise<Inspected> {
  const { untilUs, logs, exportTo, core, exec, execForUs } = options;
  const { result } = recorded;
  const { plan } = result;
  const seen: Inspected = {};
  if (logs) seen.logs = logsOf(options, node, recorded);
  if (exportTo !== undefined) seen.exported = await exportFiles(plan, runPlan, exportTo, node, untilUs);
  if (core !== undefined) seen.core = await dumpCore(result, runPlan, core, node!, untilUs);
  if (exec !== undefined)
    seen.exec = await execute(result, runPlan, { command: exec, node: node!, untilUs, limitUs: execForUs });
  return seen;
}

function exportLines({ folder, atUs, files, unreadable, withSecrets }: Exported): string[] {
  return [
    `Wrote ${countText(files, 'file')} to ${folder}, from the disks at ${instantText(atUs)} s.`,
    ...unreadable.map((path) => `${path} is left out, because a sector of it cannot be read.`),
    ...withSecrets.map((path) => `${path} holds a secret, which is not masked. Do not share this file.`),
  ];
}

export function inspectionLines({ logs, exported, core, exec }: Inspected, paint: Painter): string[] {
  const others = [
    ...(exported ? exportLines(exported) : []),
    ...(core ? coreLines(core) : []),
    ...(exec ? execLines(exec) : []),
  ];
  return [...(logs ? logLines(logs, paint) : []), ...others.map(plainText)];
}
