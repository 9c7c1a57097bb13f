import type { ScenarioPlaces } from '../scenarios/selection/scenario-source.ts';
import type { Command, CommandRow } from './command-table.ts';
import { isSet, list, SCENARIOS_OPTION, text } from './row.ts';

/** What an argument list asks for. */
export type CommandLine =
  | {
      readonly kind: 'command';
      readonly command: Command;
      readonly places: ScenarioPlaces;
      readonly isVerbose?: true;
      readonly emulates?: true;
    }
  /** Help or the version: printed on stdout, exit code 0. */
  | { readonly kind: 'text'; readonly text: string }
  /** A mistake: printed on stderr, exit code 64. */
  | { readonly kind: 'usage'; readonly message: string };

export class UsageMistake extends Error {}

/** Makes a command of the values that yargs has found. Throws a `UsageMistake` or a `UserError` for bad ones. */
export function commandOf(row: CommandRow, values: Record<string, unknown>): CommandLine {
  return {
    kind: 'command',
    command: row.read(single(values)),
    places: placesOf(row, values),
    ...(isSet(values, 'verbose') && { isVerbose: true }),
    ...(isSet(values, 'emulate') && { emulates: true }),
  };
}

function placesOf({ scenarios, options }: CommandRow, values: Record<string, unknown>): ScenarioPlaces {
  const named = scenarios === undefined ? [] : list(values, scenarios.namedBy);
  const config = text(values, 'config');
  const system = scenarios === undefined ? undefined : text(values, 'system');
  const noConfig = isSet(values, 'no-config') || !options.some(({ name }) => name === 'config');
  if (noConfig && config !== undefined) throw new UsageMistake('--config and --no-config exclude each other');
  return {
    system,
    folder: text(values, SCENARIOS_OPTION.name),
    config,
    noConfig,
    named,
    only: scenarios?.only ?? false,
  };
}

const LISTS: readonly string[] = [
  '_',
  'scenario',
  'id',
  'workload',
  'files',
  'set',
  'stub',
  'env',
  'header',
  'words',
  'names',
  'plans',
];

/** An option that is given twice arrives as a list. Only positionals and the options named here may be lists. */
function single(values: Record<string, unknown>): Record<string, unknown> {
  for (const [name, value] of Object.entries(values)) {
    if (Array.isArray(value) && !LISTS.includes(name)) {
      throw new UsageMistake(`--${name} is given ${value.length} times`);
    }
  }
  return values;
}
