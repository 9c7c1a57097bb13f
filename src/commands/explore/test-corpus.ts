import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readConfig } from '../../campaign/config.ts';
import { configOf } from '../../engine/systems/defined.ts';
import { UserError } from '../../plan/user-error.ts';
import { givenDefinitionOf } from '../../system/definition/defined.ts';
import type { DefinedSystem } from '../../system/definition/definition.ts';

/** Which corpus files `testCorpus` runs, and how. */
export interface CorpusTestOptions {
  /** The name of one corpus file, or the eight digits at its end. The default is all files. */
  readonly entry?: string;
  /** Makes the full retests, as the gate does. */
  readonly full?: boolean;
  /** The folder of the corpus. The default is `corpus`, in the working folder or else beside the config. */
  readonly corpus?: string | URL;
}

/** A corpus file that has passed. */
export interface TestedEntry {
  readonly name: string;
  /** Whether only its quick form has run, which is no full retest. */
  readonly isQuick: boolean;
  /** What its runs have shown. */
  readonly text: string;
}

/** The fields of `corpus run --json` that a test needs. */
interface Verdict {
  readonly name: string;
  readonly outcome: string;
  readonly instead: string;
  readonly retest?: { readonly text: string; readonly quick?: boolean };
  readonly bundle?: string;
}

function commandLine(system: DefinedSystem | URL, { entry, full, corpus }: CorpusTestOptions): string[] {
  const config = system instanceof URL ? fileURLToPath(system) : configOf(Object(system));
  if (config === undefined)
    throw new UserError(
      'testCorpus: the system does not come from a config',
      'pass the URL of your firedrill.config.*',
    );
  const given = corpus instanceof URL ? fileURLToPath(corpus) : corpus;
  const folder = given ?? (existsSync('corpus') ? 'corpus' : join(dirname(config), 'corpus'));
  const main = join(import.meta.dirname, `../../cli/main${extname(import.meta.filename)}`);
  const options = ['--config', config, '--corpus', folder, '--jobs', '1', '--json', ...(full ? [] : ['--quick'])];
  return [main, 'corpus', 'run', ...(entry === undefined ? [] : [entry]), ...options];
}

/** The command loads the config by itself, so it would test another system than one that the config does not export. */
async function requireExported(system: DefinedSystem): Promise<void> {
  const config = configOf(system)!;
  // A test runner may have loaded the config in its own way, which gives equal systems but not the same ones.
  const isEqual = (other: DefinedSystem): boolean =>
    other === system || JSON.stringify(givenDefinitionOf(other)) === JSON.stringify(givenDefinitionOf(system));
  if (!(await readConfig(config)).some(isEqual))
    throw new UserError(
      `testCorpus: ${config} does not export this system`,
      'pass a system that it exports, or the URL of a config that exports this one',
    );
}

/** In a process of its own, an entry runs as it does in the gate, whatever the test runner does to modules and timers. */
export async function testEntries(system: DefinedSystem | URL, options: CorpusTestOptions): Promise<TestedEntry[]> {
  const words = commandLine(system, options);
  if (!(system instanceof URL)) await requireExported(system);
  const [error, stdout, stderr] = await new Promise<[Error | null, string, string]>((resolve) => {
    execFile(process.execPath, words, (...ended) => resolve(ended)).stderr?.pipe(process.stderr);
  });
  const entries: readonly Verdict[] = stdout === '' ? [] : JSON.parse(stdout).entries;
  if (error === null)
    return entries.map(({ name, retest }) => ({ name, isQuick: retest?.quick === true, text: retest?.text ?? '' }));
  const lines = entries
    .filter(({ outcome }) => outcome !== 'kept')
    .map(({ name, instead, bundle }) => `corpus file ${name}: ${instead}${bundle ? `\n  saved as ${bundle}` : ''}`);
  throw new Error(lines.join('\n') || stderr.trim() || error.message);
}
