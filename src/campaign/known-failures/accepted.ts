/** The failures that a project has accepted with `firedrill accept`, and how often a search has met each. */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { countText } from '../../plan/count-text.ts';
import { projectFolders } from '../config.ts';
import { type AcceptedFailure, accepts, entryText, hasExpired, type KeyedFailure } from './failure-key.ts';

const FILE_NAME = 'firedrill.accepted.yaml';

/** An accepted failure, with the number of runs that had it. */
export interface AcceptedCount extends AcceptedFailure {
  readonly runs: number;
}

/** The nearest file from the config, or else from the working folder, up to the project's root. A new one goes beside the config. */
function acceptedPath(config: string | undefined): string {
  const folder = resolve(config === undefined ? '.' : dirname(config));
  const paths = [...projectFolders(folder), ...projectFolders(resolve('.'))].map((each) => join(each, FILE_NAME));
  return relative('.', paths.find(existsSync) ?? paths[0]!);
}

export const todayInUtc = (): string => new Date().toISOString().slice(0, 10);

export class Accepted {
  readonly file: string;
  readonly entries: readonly AcceptedFailure[];
  private readonly today: string;
  private readonly runs = new Map<AcceptedFailure, number>();

  constructor(file: string, entries: readonly AcceptedFailure[], today: string) {
    this.file = file;
    this.entries = entries;
    this.today = today;
  }

  /** Most projects have no such file, so its reader is loaded only for one that exists. */
  static async read(config: string | undefined, today = todayInUtc()): Promise<Accepted> {
    const file = acceptedPath(config);
    return new Accepted(
      file,
      existsSync(file) ? (await import('./accepted-file.ts')).readAcceptedFailures(file) : [],
      today,
    );
  }

  /** The entries that have not expired. */
  get inForce(): AcceptedFailure[] {
    return this.entries.filter((entry) => !hasExpired(entry, this.today));
  }

  entryOf(failure: Pick<KeyedFailure, 'key' | 'exact'>): AcceptedFailure | undefined {
    return this.entries.find((entry) => !hasExpired(entry, this.today) && accepts(entry, failure));
  }

  /** Whether these are the failures of a failed run, and all of them are accepted. */
  coversAll(failures: readonly KeyedFailure[]): boolean {
    return failures.length > 0 && failures.every((failure) => this.entryOf(failure) !== undefined);
  }

  /** Counts the failures of one run, and returns those that are not accepted. */
  sift<Failure extends KeyedFailure>(failures: readonly Failure[]): Failure[] {
    for (const entry of this.entries) {
      if (failures.some((failure) => accepts(entry, failure))) this.runs.set(entry, (this.runs.get(entry) ?? 0) + 1);
    }
    return failures.filter((failure) => this.entryOf(failure) === undefined);
  }

  /** Of the scenarios that ran. */
  counts(scenarios: readonly string[]): AcceptedCount[] {
    return this.entries
      .filter(({ scenario }) => scenarios.includes(scenario))
      .map((entry) => ({ ...entry, runs: this.runs.get(entry) ?? 0 }));
  }

  /** A line for each. `isWhole`: the search ran to its end, so that it means something when a failure did not occur. */
  lines(scenarios: readonly string[], isWhole: boolean): string[] {
    return this.counts(scenarios).flatMap((count) => {
      const what = entryText(count);
      if (hasExpired(count, this.today))
        return [`No longer accepted: ${what} expired on ${count.expires}. Renew or remove it in ${this.file}.`];
      if (count.runs > 0) return [`Accepted: ${what}, in ${countText(count.runs, 'run')}: ${count.reason}`];
      return isWhole ? [absenceText(what, this.file)] : [];
    });
  }
}

export function absenceText(failure: string, file = FILE_NAME): string {
  return `The accepted failure ${failure} did not occur in these runs, which does not show that it is gone. Remove it from ${file} with its fix.`;
}
