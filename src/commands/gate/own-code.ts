/** What a gate says about the systems of the user's config. */

import { activeConfig } from '../../campaign/active-config.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import { type Reason, reason } from '../verdict/rules.ts';
import type { TestedSystem } from '../verdict/tested.ts';
import type { Attestation } from './attestation.ts';

export interface OwnCode {
  /** The user's systems that had a run with a verdict. */
  readonly code: NonNullable<Attestation['code']>;
  readonly reasons: readonly Reason[];
  readonly warnings: readonly string[];
}

/** `judged`: the ids of all systems with a run that passed or failed. */
export function ownCode(judged: ReadonlySet<string>, systems: readonly TestedSystem[] = []): OwnCode {
  // The gate has another reason for a system that does no work.
  const idle = systems.filter(({ noWork }) => noWork !== '').map(({ id }) => id);
  const tried = new Set(systems.filter(({ totals }) => totals.counts.runs > 0).map(({ id }) => id));
  const config = activeConfig();
  const code = addedSystems()
    .filter(({ id }) => judged.has(id))
    .map(({ id, digest = '' }) => ({ system: id, digest }));
  const missed = addedSystems()
    .filter(({ id }) => !judged.has(id) && !idle.includes(id))
    .map(({ id }) => ({
      isRequired: tried.has(id) || (config?.isFound === false && code.length === 0 && idle.length === 0),
      text: tried.has(id)
        ? `every run of ${id} was inconclusive, so the gate says nothing about it`
        : `the policy never runs ${id} of ${config?.file}, so the gate says nothing about it; write "system: ${id}" under random`,
    }));
  return {
    code,
    reasons: missed.flatMap(({ isRequired, text }) => (isRequired ? reason('required-run-missing', text) : [])),
    warnings: missed.flatMap(({ isRequired, text }) => (isRequired ? [] : [text])),
  };
}
