/**
 * Plays files in the simulation before they are written for good. They go through the changed config itself, so what is
 * verified is what the user gets.
 */
import { mkdtempSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { readConfig } from '../../campaign/config.ts';
import { succeeds } from '../../plan/attempt.ts';
import { makeFolder } from '../../plan/input/write-file.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { type OpenSystem, openSystem } from '../init/play.ts';
import type { Files } from './files.ts';

export const PARENT_FOLDER = 'firedrill';

export class Interrupted extends Error {}

export class Stage {
  /** Git ignores it, and only this user can read it, because it holds real secrets for a while. */
  readonly folder: string;
  private readonly config: string;
  private open: { readonly key: string; readonly system: OpenSystem } | undefined;
  private configs = 0;
  private isInterrupted = false;
  private readonly interrupt = (): void => {
    this.isInterrupted = true;
  };

  constructor(config: string) {
    this.config = config;
    try {
      makeFolder(PARENT_FOLDER);
      this.folder = mkdtempSync(`${PARENT_FOLDER}/unfinished-`);
      writeFileSync(join(this.folder, '.gitignore'), '*\n');
    } catch (error) {
      throw new UserError(`cannot write into ${PARENT_FOLDER}/: ${systemReason(error)}`, 'make it a writable folder');
    }
    process.on('SIGINT', this.interrupt).on('SIGTERM', this.interrupt);
  }

  /** Runs are synchronous, so a signal is noticed only here, between two of them. */
  async checkInterrupt(): Promise<void> {
    await setImmediate();
    await setImmediate();
    if (this.isInterrupted) throw new Interrupted();
  }

  /** The system stays open for as long as only journeys and their data change. */
  async load(configText: string, files: Files): Promise<OpenSystem> {
    await this.checkInterrupt();
    for (const [name, content] of files) if (name !== '.gitignore') writeFileSync(join(this.folder, name), content);
    const shared = [...files].filter(([name]) => /^(schema\.sql|\.env)$|\.mjs$/.test(name));
    const key = JSON.stringify([configText.replace(/\bjourneys: \[[^\]]*\]/, ''), shared]);
    if (this.open?.key === key) return this.open.system;
    this.open?.system.close();
    this.open = undefined;
    this.open = { key, system: await openSystem(await this.definition(configText)) };
    return this.open.system;
  }

  async definition(configText: string): Promise<SystemDefinition> {
    // It must be beside the real one, from which its paths lead.
    const copy = `.${basename(this.folder)}-${++this.configs}.${this.config}`;
    try {
      writeFileSync(copy, configText, { mode: 0o600 });
      return definitionOf((await readConfig(copy))[0]!)!;
    } finally {
      rmSync(copy, { force: true });
    }
  }

  close(): void {
    process.off('SIGINT', this.interrupt).off('SIGTERM', this.interrupt);
    this.open?.system.close();
    rmSync(this.folder, { recursive: true, force: true });
    // It may have other files.
    succeeds(() => rmdirSync(PARENT_FOLDER));
  }
}
