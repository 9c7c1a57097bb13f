/** A failure's bundle, and the commands that replay and accept it. */

import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { findConfig } from '../../campaign/config.ts';
import { type FailureKey, failuresOf, keyText } from '../../campaign/known-failures/failure-key.ts';
import { firedrill, projectOfBundle, variablesOf } from '../../campaign/project.ts';
import { startedAs } from '../../campaign/started-as.ts';
import {
  type BundleContent,
  bundleContent,
  bundlePath,
  bundleText,
  checksumOf,
} from '../../campaign/storage/bundle-form.ts';
import { keepRecording } from '../../campaign/storage/bundles/recording-file.ts';
import { fillPack, packFolderOf } from '../../campaign/storage/pack/pack.ts';
import { buildWith } from '../../campaign/workers/bullmq/build.ts';
import type { System } from '../../engine/system.ts';
import { attempt } from '../../plan/attempt.ts';
import { makeFolder, writePublished } from '../../plan/input/write-file.ts';
import type { RunResult } from '../../plan/result.ts';
import { withoutSourceLine } from '../../plan/secrets/source-lines.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { systemReason } from '../../plan/user-error.ts';
import type { Account } from '../../report/account.ts';

export interface Origin {
  /** The config that exports the system. Without one, only the test can run it. */
  readonly config: string | undefined;
  /** The file that called `explore`. */
  readonly test: string | undefined;
  /** The folder for the bundle; false for none. */
  readonly reports: string | false;
}

/** The bundle of one failure. It keeps its path while shrinking replaces its content, so a printed path stays valid. */
export class SavedFailure {
  /** Null until one has been written. */
  bundle: string | null = null;
  private problem: string[] = [];
  private readonly system: System;
  private readonly origin: Origin;
  private readonly key: FailureKey;
  private readonly path: string | null;

  /** Writes the bundle. `taken` has those of earlier failures, which may come from the same run. */
  constructor(system: System, origin: Origin, key: FailureKey, result: RunResult, taken: readonly (string | null)[]) {
    this.system = system;
    this.origin = origin;
    this.key = key;
    const usual = origin.reports === false ? null : bundlePath(origin.reports, result);
    const isFree = usual === null || !(taken.includes(usual) || isOfAnother(usual, key));
    this.path = isFree ? usual : usual.replace(/\.json$/, `-${checksumOf(key).slice(0, 4)}.json`);
    this.write(result);
  }

  write(result: RunResult, account?: Account, recording?: Uint8Array): void {
    if (this.path === null) return;
    // A smaller run says better what the failure needs.
    const same = failuresOf(this.system, result).find(({ key }) => keyText(key) === keyText(this.key));
    const isNarrower =
      same?.key.files !== undefined || same?.key.needs?.every((need) => this.key.needs?.includes(need));
    try {
      writeBundle(this.path, this.system, result, {
        failure: withoutSourceLine(isNarrower ? same!.key : this.key),
        project: projectOfBundle(this.origin.config),
        account,
      });
      this.bundle = this.path;
      keepRecording(this.path, { hash: result.traceHash, events: result.events }, recording);
      this.problem = [];
    } catch (error) {
      this.problem = [
        `The bundle ${this.path}${recording ? ' or its recording' : ''} could not be written: ${systemReason(error)}`,
      ];
    }
  }

  /** Null where no command can load the system. */
  command(name: string): string | null {
    const { config } = this.origin;
    if (this.bundle === null || config === undefined) return null;
    return `${firedrill(variablesOf(config))} ${name} ${shellWord(this.bundle)}${optionFor(config)}`;
  }

  /** A derived run has `seeds`. A plan of the corpus has neither, because the test runs it again by itself. */
  lines(seed: number | undefined, seeds: string | undefined): string[] {
    const { config, test } = this.origin;
    const ofSearch = seeds === undefined ? '' : `FIREDRILL_SEEDS=${seeds} `;
    const variable = seed === undefined ? ofSearch : `FIREDRILL_SEED=${seed} `;
    const byTest =
      variable +
      (config === undefined ? testCommand(test) : `${firedrill(variablesOf(config))} explore${optionFor(config)}`);
    if (this.bundle === null) return [...this.problem, `Replay it: ${byTest}`];
    return [
      ...this.problem,
      `Accept it: ${this.command('accept') ?? `${startedAs()} accept ${shellWord(this.bundle)}`} --reason TEXT`,
      ...(config === undefined ? [`Bundle: ${this.bundle}`] : []),
      `Replay it: ${this.command('replay') ?? byTest}`,
    ];
  }
}

/** Whether an earlier exploration has saved another failure of the same run there. */
function isOfAnother(path: string, key: FailureKey): boolean {
  return attempt(() => {
    const { failure } = JSON.parse(readFileSync(path, 'utf8')) as BundleContent;
    return failure !== undefined && keyText(withoutSourceLine(failure)) !== keyText(withoutSourceLine(key));
  }, false);
}

function optionFor(config: string): string {
  const path = relative('.', config);
  // With two configs none is found, so the command has to name one.
  return attempt(() => findConfig(), undefined) === path ? '' : ` --config ${shellWord(path)}`;
}

function testCommand(test = process.argv[1] ?? ''): string {
  const runner = process.env['VITEST'] ? 'npx vitest run' : process.env['JEST_WORKER_ID'] ? 'npx jest' : 'node';
  return `${runner} ${shellWord(relative('.', test))}`;
}

function writeBundle(
  path: string,
  system: System,
  result: RunResult,
  more: Pick<BundleContent, 'failure' | 'project' | 'account'>,
): void {
  const { version } = JSON.parse(readFileSync(`${import.meta.dirname}/../../../package.json`, 'utf8'));
  const built = `${version}+${buildWith(version, system.digest).build}`;
  makeFolder(dirname(path));
  writePublished(path, bundleText({ ...bundleContent(result, built, process.version, system), ...more }));
  const files = system.environment && system.realFiles;
  if (files) fillPack(packFolderOf(path), files);
}
