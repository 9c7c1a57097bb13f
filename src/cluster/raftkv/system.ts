import { VSR_KEYS } from '../../engine/blank-plan.ts';
import type { HostEntry, System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { nodeName } from './config.ts';
import { DEFECTS, PROFILES } from './guards.ts';
import { history } from './judges/history.ts';
import { MEANINGS } from './judges/judges.ts';
import { MARKS, OTHER_MARKS } from './marks.ts';
import { MUTANTS } from './mutants.ts';
import { NARRATOR } from './narrator.ts';
import { SCENARIO_FAULTS } from './operations/faults.ts';
import { PROCEDURE_MEANINGS } from './operations/judges/table.ts';
import { branchPlan, GENERATORS } from './random/generators.ts';
import { drawPlan, WORKLOADS } from './random/plans.ts';
import { SHRINKING } from './random/shrinking.ts';
import { planLimits, SETTINGS } from './settings.ts';
import { OPERATOR_STEPS, ZONES } from './subject/faults.ts';
import { RaftKv } from './subject/subject.ts';

/** RaftKV as the engine knows it. */
export const RAFTKV: System = {
  id: 'raftkv',
  about: 'a key-value store on Raft',
  subject: (profiles) =>
    `firedrill's model of RaftKV, ${profiles}, at commit 44cdac2; not the shipped binary (scenarios/raftkv/README.md)`,
  promise: 'the five properties of Raft hold, keys are linearizable, and nothing acknowledged is lost',
  profiles: PROFILES,
  hosts: hostsOf,
  settings: SETTINGS,
  limits: planLimits,
  draw: drawPlan,
  generators: GENERATORS,
  branch: branchPlan,
  faults: [...OPERATOR_STEPS, ...SCENARIO_FAULTS],
  ignores: VSR_KEYS,
  guards: DEFECTS.map(([guard]) => guard),
  mutants: MUTANTS,
  meanings: { ...MEANINGS, ...PROCEDURE_MEANINGS },
  marks: MARKS,
  otherMarks: OTHER_MARKS,
  shrinking: SHRINKING,
  narrator: NARRATOR,
  history,
  zones: ZONES,
  workloads: WORKLOADS,
  build: (engine, options) => new RaftKv(engine, options, hostsOf(engine.plan)),
};

function hostsOf({ cluster }: Pick<RunPlan, 'cluster'>): HostEntry[] {
  return [
    ...Array.from({ length: cluster.replicaCount }, (_, id): HostEntry => ({ name: nodeName(id), role: 'replica' })),
    ...Array.from({ length: cluster.clientCount }, (_, id): HostEntry => ({ name: `client-${id}`, role: 'client' })),
    { name: 'operator', role: 'operator' },
    { name: 'monitor', role: 'monitor' },
  ];
}
