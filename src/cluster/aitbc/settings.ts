import type { PlanMistake } from '../../plan/contradictions.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { CHAIN_NODES_MAX } from './layout.ts';

const NODE_PROFILES = ['hub_followers', 'multi_validator', 'seed_poa'] as const;
const REPLICATIONS = ['asynchronous', 'synchronous'] as const;

export type Settings = {
  readonly nodeProfile: (typeof NODE_PROFILES)[number];
  readonly chainNodes: number;
  readonly blockUs: Us;
  readonly replication: (typeof REPLICATIONS)[number];
  /** A job takes from this to twice as long. */
  readonly jobUs: Us;
  /** The most coordinators that the autoscaler may ask for; 0: there is none. */
  readonly autoscaleMax: number;
};

export const SETTINGS: Settings = {
  nodeProfile: 'hub_followers',
  chainNodes: 5,
  blockUs: 10 * SECOND,
  replication: 'asynchronous',
  jobUs: 5 * SECOND,
  autoscaleMax: 0,
};

export function planMistakes(plan: RunPlan): PlanMistake[] {
  const settings = { ...SETTINGS, ...plan.settings };
  const unless = (holds: boolean, path: string, problem: string, remedy: string): PlanMistake[] =>
    holds ? [] : [{ path, problem, remedy }];
  const oneOf = (name: 'nodeProfile' | 'replication', words: readonly string[]): PlanMistake[] =>
    unless(
      words.includes(settings[name]),
      `settings.${name}`,
      `is ${settings[name]}`,
      `use one of ${words.join(', ')}`,
    );
  const within = (name: 'chainNodes' | 'blockUs' | 'jobUs' | 'autoscaleMax', min: number, max: number): PlanMistake[] =>
    unless(
      settings[name] >= min && settings[name] <= max,
      `settings.${name}`,
      `is ${settings[name]}`,
      `give ${min} to ${max}`,
    );
  return [
    ...oneOf('nodeProfile', NODE_PROFILES),
    ...oneOf('replication', REPLICATIONS),
    ...within('chainNodes', 1, CHAIN_NODES_MAX),
    ...within('blockUs', 100 * MS, 60 * SECOND),
    ...within('jobUs', MS, 60 * SECOND),
    ...within('autoscaleMax', 0, 3 * plan.cluster.replicaCount),
    ...unless(plan.deployment?.platform !== 'docker', 'deployment.platform', 'is docker', 'use kubernetes or systemd'),
  ];
}
