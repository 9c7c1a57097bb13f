import { bundleNamed, bundlesWithHash, isHash } from '../campaign/storage/bundles/short-hash.ts';
import type { Command } from './command-table.ts';

/** The options that can name a bundle, by command. */
const BUNDLE_OPTIONS: { readonly [Each in Command as Each['name']]?: readonly (keyof Each['options'])[] } = {
  replay: ['bundle'],
  debug: ['bundle'],
  shrink: ['bundle'],
  why: ['bundle'],
  confirm: ['bundle'],
  accept: ['bundle'],
  corpus: ['bundle'],
  bisect: ['bundle'],
  report: ['what'],
  tui: ['what', 'other'],
};

/** Puts paths in the place of short hashes, so that no command has to know about those. */
export function withPaths(command: Command): Command {
  if (command.name === 'lint')
    return {
      ...command,
      options: { ...command.options, files: command.options.files.map((file) => bundleNamed(file)) },
    };
  const options: Record<string, unknown> = { ...command.options };
  const reports = 'reports' in command.options ? command.options.reports : undefined;
  for (const name of BUNDLE_OPTIONS[command.name] ?? []) {
    const word = options[name];
    if (typeof word !== 'string' || !isHash(word)) continue;
    // `tui` also takes a scenario, whose name may look like a hash.
    if (command.name === 'tui' && name === 'what' && bundlesWithHash(word).length === 0) continue;
    options[name] = bundleNamed(word, reports);
  }
  return { ...command, options } as unknown as Command;
}
