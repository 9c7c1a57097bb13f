import { MUTANT_FIRED } from '../../engine/marks.ts';
import type { HostEntry, System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { HONEST_RULES } from '../vsr/rules.ts';
import { COMMAND_GUARDS } from './guards.ts';
import { STANDBY_ID_MIN, serverCount } from './hosts.ts';
import { MARKS, OTHER_MARKS } from './marks.ts';
import { MEANINGS } from './meanings.ts';
import { GUARDS, MUTANTS, rulesOf } from './mutants/table.ts';
import { NARRATOR } from './narrator.ts';
import { hostAliases, planLimits } from './plan-limits.ts';
import { GENERATORS } from './random/generators.ts';
import { branchPlan } from './random/mixed.ts';
import { swarmPlan } from './random/swarm.ts';
import { SHRINKING } from './shrinking.ts';
import { OWN_FAULTS } from './subject/fault-kinds.ts';
import { ZONE_NAMES } from './subject/fault-surface.ts';
import { history } from './subject/history.ts';
import { checksOf } from './subject/properties.ts';
import { KimberliteSubject } from './subject/subject.ts';
import { WORKLOADS } from './workloads.ts';

/** Kimberlite as the engine knows it. */
export const KIMBERLITE: System = {
  id: 'kimberlite',
  about: 'a replicated database',
  subject: (profiles) =>
    `firedrill's model of Kimberlite, ${profiles}, at commit 221c1b3; not the shipped binary (scenarios/kimberlite/README.md)`,
  promise:
    'nothing acknowledged is lost, nothing wrong is served, one leader at a time, and the rest of docs/internals/fault-model.md',
  invariants: ({ faults }) => ({
    'INV-COMMIT-LE-OP': faults.some(({ kind }) => kind === 'memory.corrupt')
      ? 'commit_number ≤ op_number, or the replica with corrupted memory stopped itself'
      : 'commit_number ≤ op_number on every replica',
    'INV-DURABLE-ACK': 'no acknowledged write is lost without approval',
    'INV-ONE-LEADER': 'no view has two leaders',
  }),
  hosts: hostsOf,
  aliases: hostAliases,
  limits: planLimits,
  draw: (seed, replicaCount) => swarmPlan(seed, replicaCount === undefined ? {} : { replicaCount }),
  marks: MARKS,
  otherMarks: OTHER_MARKS,
  generators: GENERATORS,
  branch: branchPlan,
  faults: OWN_FAULTS,
  guards: [...GUARDS.keys(), ...COMMAND_GUARDS.map(({ name }) => name)],
  mutants: MUTANTS,
  meanings: MEANINGS,
  narrator: NARRATOR,
  shrinking: SHRINKING,
  history,
  zones: ZONE_NAMES,
  workloads: WORKLOADS,
  build: (engine, options) => {
    const rules = rulesOf(engine.plan, HONEST_RULES, () => {
      if (!engine.world.marks.has(MUTANT_FIRED)) engine.world.mark(MUTANT_FIRED, -1);
      else engine.world.trace.note(engine.world.nowUs, engine.world.queue.host, 'mutant acts', { type: 'mutant' });
    });
    return new KimberliteSubject(engine, { ...options, rules, checks: checksOf });
  },
};

/** Replicas as their documents name them, then the standbys, the clients, the operator's host and the monitor. */
function hostsOf({ cluster }: Pick<RunPlan, 'cluster'>): readonly HostEntry[] {
  const { replicaCount, clientCount, naming } = cluster;
  const list = (length: number, entry: (index: number) => HostEntry): HostEntry[] =>
    Array.from({ length }, (_, index) => entry(index));
  return [
    ...list(replicaCount, (id) => ({ name: naming === 'node' ? `node${id + 1}` : `replica-${id}`, role: 'replica' })),
    ...list(serverCount(cluster) - replicaCount, (id) => ({ name: `replica-${STANDBY_ID_MIN + id}`, role: 'standby' })),
    ...list(clientCount, (id) => ({ name: `client-${id}`, role: 'client' })),
    { name: 'operator', role: 'operator' },
    { name: 'monitor', role: 'monitor' },
  ];
}
