/** A correct design may break some checks. Each has a switch of its own in the definition, which its finding names. */

import type { Engine } from '../../engine/engine.ts';
import { type Allowance, type Allowing, allowEdit, isAllowance } from '../../engine/histories/workloads/allowances.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { broken } from '../../sim/invariant.ts';
import type { Failure, PromiseKey } from './check.ts';

/** The keys of a definition that switch checks off. */
export interface Switches {
  readonly properties?: Readonly<Record<string, unknown>> | undefined;
  readonly workload?: Allowing | undefined;
  readonly healQuorum?: boolean | undefined;
}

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

const ON_BY_DEFAULT = ['idleCatchUp', 'slowdownMax', 'outageMs', 'catchUpMs'] as const;

export const isOnByDefault = (key: PromiseKey): key is (typeof ON_BY_DEFAULT)[number] =>
  ON_BY_DEFAULT.some((each) => each === key);

export function hintOf(failure: Failure): { readonly hint?: string } {
  const { site, switch: key } = failure;
  if (key === undefined) return {};
  if (key === 'properties') return propertyHint(site);
  if (key === 'allow') return isAllowance(site) ? allowHint(site) : broken(`${site} is missing in ALLOWANCES`);
  const promise = promiseOf(failure);
  const hasBound = /(Ms|Max)$/.test(key);
  if (promise !== undefined && isOnByDefault(promise))
    return switchHint(`set promises: { ${promise}: false }${hasBound ? ', or a higher bound there' : ''}`);
  return switchHint(`${hasBound ? 'raise or remove' : 'remove'} ${key}`);
}

/** A promise is never off in this sense, because its check lists what it finds without it. */
export function isOff({ site, switch: key }: Failure, definition: Switches): boolean {
  if (key === 'properties') return definition.properties?.[site] === false;
  if (key === 'allow') return definition.workload?.allow?.some((name) => name === site) === true;
  return key === 'healQuorum' && !definition.healQuorum;
}

export const promiseOf = (failure: Failure): PromiseKey | undefined =>
  failure.switch?.split('promises.')[1] as PromiseKey | undefined;

/** Counts a comparison under a key of `promises`, and under the site that its failure has. */
export function countPromise({ world }: Engine, failure: Failure, member = ''): void {
  checksIn(world).compared('promise', promiseOf(failure) ?? broken(`${failure.site} has no promise`), member);
  checksIn(world).compared('recovery', failure.site, member);
}
