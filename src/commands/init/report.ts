import type { FirstRun } from './first-run.ts';

export type Tell = (line: string) => void;

export interface InitReport {
  readonly found: Readonly<Record<string, string>>;
  readonly written: readonly string[];
  /** Files that were there already. */
  readonly kept: readonly string[];
  /** What the boots have changed in the config. */
  readonly changes: readonly string[];
  /** The routes that were tried, with the status of the last attempt; 0 stands for no answer. */
  readonly routes: readonly { readonly route: string; readonly status: number; readonly inJourney: boolean }[];
  readonly firstRun: FirstRun['verdict'] | 'not run';
  /** The routes that changed data in that run. */
  readonly writes: readonly string[];
  readonly missing: readonly string[];
  /** What the simulation does not show, or does in another way than production. */
  readonly notes: readonly string[];
  /** The command that comes next. */
  readonly next: string;
}
