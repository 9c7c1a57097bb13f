import { type Args, readFacts } from './finding-facts.ts';

/**
 * Why a program cannot run, as data. Code that reacts to an error reads this, so that the message is free to change.
 * A `site` is a place in the program, such as `server.js:3 via node_modules/pg/lib/client.js:80`.
 */
export type Diagnosis =
  /** The port is 0 if only the name was looked up. */
  | { readonly code: 'unknown-host'; readonly host: string; readonly port: number; readonly site: string }
  | { readonly code: 'native-addon'; readonly site: string }
  | { readonly code: 'missing-module'; readonly request: string; readonly site: string }
  | { readonly code: 'exits'; readonly status: number }
  /** An adapter, a Maelstrom node or `state` has given an answer of the wrong form. */
  | { readonly code: 'wrong-answer' }
  | { readonly code: 'long-turn' | 'never-ends' | 'not-listening' | 'not-ready' | 'needs-kubernetes-api' };

/** A migration that has not succeeded was still running, unless the run's first finding says something else. */
export const diagnosisOfMigration = (finding: { readonly args: Args } | undefined): Diagnosis | undefined =>
  finding === undefined || readFacts(finding.args).pending !== undefined ? { code: 'never-ends' } : undefined;
