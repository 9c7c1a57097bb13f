/** A correct design may break some checks. Each has a switch of its own in the definition, which its finding names. */

import type { Engine } from '../../engine/engine.ts';
import { type Allowance, allowEdit } from '../../engine/histories/workloads/allowances.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';

/** To be spread into the arguments of a finding. `edit` is the change to the definition that allows the behaviour. */
export const switchHint = (edit: string): { readonly hint: string } => ({
  hint: `if your design allows this, ${edit}`,
});

export const propertyHint = (name: string): { readonly hint: string } =>
  switchHint(`set properties: { '${name}': false }`);

export const allowHint = (name: Allowance): { readonly hint: string } => switchHint(allowEdit(name));

/** Lists a behaviour that fails no run. It would have if the definition had the key `promise` under `promises`. */
export function notice({ world }: Engine, text: string, promise?: string): void {
  const line = promise === undefined ? text : `${text}; promises.${promise} makes this a failure`;
  factsIn(world).add('logged', { kind: 'observation', line });
  leaveNote(world, 'phase', `notices ${text}`);
}

/** Counts a comparison under a key of `promises`, and under the site that its failure has. */
export function countPromise({ world }: Engine, promise: string, site: string, member = ''): void {
  checksIn(world).compared('promise', promise, member);
  checksIn(world).compared('recovery', site, member);
}
