/** The end of a failure's message: where its bundle is, and the command that replays it. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { buildWith } from '../../campaign/bullmq/build.ts';
import { bundleContent, bundlePath, bundleText } from '../../campaign/bundle-form.ts';
import { findConfig } from '../../campaign/config.ts';
import type { System } from '../../engine/system.ts';
import type { RunResult } from '../../plan/result.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { systemReason } from '../../plan/user-error.ts';

export interface Origin {
  /** The config that exports the system. Without one, only the test can run it. */
  readonly config: string | undefined;
  /** The file that called `explore`. */
  readonly test: string | undefined;
  /** The folder for the bundle; false for none. */
  readonly reports: string | false;
}

/** `seed` is undefined for a plan of the corpus, which the test runs again by itself. */
export function againLines(system: System, minimal: RunResult, seed: number | undefined, origin: Origin): string[] {
  const { config, reports, test } = origin;
  const variable = seed === undefined ? '' : `FIREDRILL_SEED=${seed} `;
  const byTest = `Replay it: ${variable}${config !== undefined ? `npx firedrill explore${optionFor(config)}` : testCommand(test)}`;
  if (reports === false) return [byTest];
  const path = bundlePath(reports, minimal);
  try {
    writeBundle(path, system, minimal);
  } catch (error) {
    return [`The bundle ${path} could not be written: ${systemReason(error)}`, byTest];
  }
  if (config === undefined) return [`Bundle: ${path}`, byTest];
  return [`Replay it: npx firedrill replay ${shellWord(path)}${optionFor(config)}`];
}

function optionFor(config: string): string {
  const path = relative('.', config);
  try {
    if (findConfig() === path) return '';
  } catch {
    // There are two configs, so the command has to name one.
  }
  return ` --config ${shellWord(path)}`;
}

function testCommand(test = process.argv[1] ?? ''): string {
  const runner = process.env['VITEST'] ? 'npx vitest run' : process.env['JEST_WORKER_ID'] ? 'npx jest' : 'node';
  return `${runner} ${shellWord(relative('.', test))}`;
}

function writeBundle(path: string, system: System, result: RunResult): void {
  const { version } = JSON.parse(readFileSync(`${import.meta.dirname}/../../../package.json`, 'utf8'));
  const built = `${version}+${buildWith(version, system.digest).build}`;
  const unfinished = `${path}.unfinished-${process.pid}`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(unfinished, bundleText(bundleContent(result, built, process.version)));
  renameSync(unfinished, path);
}
