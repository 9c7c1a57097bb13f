import { blankPlan } from '../../engine/blank-plan.ts';
import type { HostEntry, System } from '../../engine/system.ts';
import { drawDuration, drawParams, RECIPES } from '../../faults/swarm-recipes.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { COUNT_KEPT } from './properties.ts';
import { SERVERS } from './protocol.ts';
import { Counter, SKIPS_FSYNC } from './subject.ts';

/** A counter on two servers: the smallest system that every command has something to do with. */
export const COUNTER: System = {
  id: 'counter',
  subject: (profiles) => `firedrill's example counter, ${profiles}; it models no product`,
  promise: 'no count that was answered is lost',
  hosts: hostsOf,
  settings: { lingerUs: MS },
  limits: ({ cluster }) =>
    cluster.replicaCount === 2 ? [] : [{ path: 'cluster', problem: 'a counter has two replicas', remedy: 'give 2' }],
  draw,
  guards: [],
  mutants: [{ id: SKIPS_FSYNC, what: 'a server answers before it has synced', source: 'R2', property: COUNT_KEPT }],
  meanings: { [COUNT_KEPT]: 'a server came back without a count that a client was told is stored' },
  build: (engine, options) => new Counter(engine, options, hostsOf(engine.plan)),
};

function hostsOf({ cluster }: Pick<RunPlan, 'cluster'>): HostEntry[] {
  return [
    ...SERVERS.map((id): HostEntry => ({ name: `counter-${id}`, role: 'replica' })),
    ...Array.from({ length: cluster.clientCount }, (_, id): HostEntry => ({ name: `client-${id}`, role: 'client' })),
    { name: 'operator', role: 'operator' },
    { name: 'monitor', role: 'monitor' },
  ];
}

/** What it claims to survive. It has no checksums, so nothing here damages stored bytes. */
const SURVIVED: readonly string[] = [
  'process.crash',
  'process.pause',
  'host.power-loss',
  'net.partition',
  'net.degrade',
];

/** A fault every three seconds, each from a stream of its own (R20). */
function draw(seed: number): RunPlan {
  const recipes = RECIPES.filter(({ kind }) => SURVIVED.includes(kind));
  const faults = [1, 2, 3, 4].map((nth): FaultPlan => {
    const label = `f${nth}`;
    const chance = stream(seed, label);
    const recipe = chance.pick(recipes);
    return {
      label,
      kind: recipe.kind,
      trigger: { kind: 'at', atUs: nth * 3 * SECOND + chance.int(0, SECOND) },
      target: { kind: 'hosts', hosts: [chance.pick(SERVERS)] },
      durationUs: drawDuration(chance, recipe) ?? chance.int(100 * MS, 2 * SECOND),
      params: drawParams(chance, recipe),
    };
  });
  return { ...blankPlan('counter', seed, { replicaCount: 2, clientCount: 3 }), faults, faultPhaseUs: 16 * SECOND };
}
