/** The behaviours that fail a run although some correct designs have them. A workload names those of its system under `allow`. */
import { OF_ERRORS } from '../../../plan/facts/facts.ts';
import type { Anomaly, Attempt } from './attempt.ts';

export const OF_DUMPS = [
  'lost in a dump',
  'stale in a dump',
  'invented in a dump',
  'duplicated in a dump',
  'reordered in a dump',
] as const;

export const ALLOWANCES = [
  'read goes back',
  'commit goes back',
  'trimmed entry is back',
  'trimmed entry stays',
  'repeated value',
  'renewal refused',
  'lock refused',
  'lease ends late',
  'lock expires late',
  'resurrected message',
  'outdated receipt',
  'acknowledgement refused',
  'duplicated under faults',
  'late delivery',
  'watch skips a lease',
  'watch stalls',
  ...OF_DUMPS,
  'node rejects writes',
  'node has left',
  ...OF_ERRORS,
] as const;

export type Allowance = (typeof ALLOWANCES)[number];

export interface Allowing {
  readonly allow?: readonly Allowance[];
}

export const allows = ({ allow }: Allowing, name: Allowance): boolean => allow?.includes(name) === true;

export const isAllowance = (name: string): name is Allowance => ALLOWANCES.includes(name as Allowance);

export const allowEdit = (name: Allowance): string => `set allow: ['${name}'] in the workload`;

/** The change to the config that allows this anomaly, if there is one. */
export function editFor({ name, attempts, edit }: Anomaly): string | undefined {
  const isSilent = (attempts as Attempt[]).some(({ input, isFinal }) => input.op === 'poll' && isFinal);
  const allowance = isSilent ? 'watch stalls' : name;
  return edit ?? (isAllowance(allowance) ? allowEdit(allowance) : undefined);
}
