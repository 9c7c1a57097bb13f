/** Decides, before the config is loaded, which of `replay`, `tui` and `report` can do without it. */

import { existsSync } from 'node:fs';
import { activeConfig } from '../campaign/active-config.ts';
import { hasRecording } from '../campaign/storage/bundles/recording-file.ts';
import { DamagedPack } from '../campaign/storage/pack/pack.ts';
import type { Engine } from '../commands/runner/engine.ts';
import { attempt } from '../plan/attempt.ts';
import { isUserError, UserError } from '../plan/user-error.ts';
import { recordingBeside } from '../report/recording/load.ts';
import type { ScenarioPlaces } from '../scenarios/selection/scenario-source.ts';
import type { Command } from './command-table.ts';
import { bundleOrNewest } from './newest-bundle.ts';
import { isView, needsRun, showAccount, showRecording } from './replay/recorded.ts';
import type { CommandOutput } from './terminal/output.ts';

export type Viewing = Extract<Command, { name: 'replay' | 'tui' | 'report' }>;

/** '' where none is named and none is found, which the command reports. */
function bundleOf(command: Viewing): string {
  const given = command.name === 'replay' ? command.options.bundle : command.options.what;
  if (given.endsWith('.recording') && existsSync(given))
    throw new UserError(`${given} is a recording`, 'name its bundle, which lies beside it and ends in .json');
  const reports = command.name === 'report' ? command.options.reports : 'reports';
  return attempt(() => bundleOrNewest(given, reports, { stderr() {} }), '');
}

/** Whether recordings hold all that the command shows. */
export function readsRecordings(command: Viewing): boolean {
  const bundle = bundleOf(command);
  if (command.options.rerun === true || bundle === '' || !hasRecording(bundle)) return false;
  if (command.name === 'replay') return isView(command.options);
  if (command.name === 'report') return true;
  const { compare, other } = command.options;
  return !compare && (other === null || hasRecording(other));
}

/** Calls `run`. If that is a replay whose plan cannot run here, it says why, and shows what has been kept of the run. */
export async function orWhatWasKept(
  command: Viewing,
  { config }: ScenarioPlaces,
  out: CommandOutput,
  engine: Engine,
  run: () => Promise<number>,
): Promise<number> {
  try {
    return await run();
  } catch (error) {
    const damage = [error, activeConfig()?.problem].find((each) => each instanceof DamagedPack);
    if (damage !== undefined) throw damage;
    const isMistyped = config !== undefined && !existsSync(config);
    if (command.name !== 'replay' || !isUserError(error) || needsRun(command.options) || isMistyped) throw error;
    const options = { ...command.options, bundle: bundleOf(command) };
    const saved = recordingBeside(options.bundle);
    // The problem of a config that was found has been printed as a warning.
    const isTold = activeConfig()?.problem !== undefined;
    if (saved === undefined) {
      const code = isTold && options.bundle !== '' ? showAccount(options, out, engine) : undefined;
      if (code !== undefined) return code;
      if (isTold && isView(options) && existsSync(options.bundle))
        out.stderr(`firedrill: ${options.bundle} has no recording beside it, so showing it needs a run\n`);
      throw error;
    }
    if (!isTold) out.stderr(`firedrill: the plan cannot run here: ${error.message}\n`);
    return showRecording(saved, options, out, engine);
  }
}
