import { describe, expect, it } from 'vitest';
import { isActive, isRolledOut } from '../../../../src/platform/host/kubernetes/rollout.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { sweep } from '../../../support/sweep.ts';
import { Rig, redis } from '../rig.ts';
import { FAULTS } from './faults.ts';
import { type Store, trial } from './kit.ts';
import { deploy, inPod, POD_FAULTS } from './pods.ts';
import { postgresAlone, redisList } from './stores.ts';

const SEEDS = Number(process.env['CONFORMANCE_SEEDS'] ?? sweep(1, 3));
const list = redisList({ persistence: 'aof-always' });

describe('on Kubernetes, where only the kubelet starts a store', () => {
  const breached = (store: Store, faults: typeof FAULTS, seed = 1): string[] =>
    Object.entries(faults).flatMap(([name, fault]) =>
      [...new Set(trial(store, fault, seed).breaches)].map((breach) => `${name}: ${breach}`),
    );

  it.each([
    ['PostgreSQL in a stateful set', inPod(postgresAlone(), { kind: 'StatefulSet', strategy: 'one-by-one' })],
    ['Redis in a deployment', inPod(list)],
  ])('a claim keeps every acknowledged write of %s', (_, store) => {
    for (let seed = 1; seed <= SEEDS; seed++)
      expect(breached(store, { ...FAULTS, ...POD_FAULTS }, seed), `seed ${seed}`).toEqual([]);
  });

  it('an emptyDir outlives its container, and not its pod', () => {
    const newPod = Object.keys(POD_FAULTS).filter((name) => name !== 'a kill at the memory limit');
    expect(breached(inPod(list, { claims: [] }), POD_FAULTS)).toEqual(newPod.map((name) => `${name}: lost`));
  });

  it.each([
    [1, 1, 2],
    [3, 3, 4],
    [4, 3, 5],
    [10, 8, 13],
  ])('a rolling update of %i pods keeps %i ready, and has at most %i', (replicas, readyMin, podsMax) => {
    const rig = new Rig(Array.from({ length: 2 * replicas }, () => redis()));
    const { cluster, workload } = deploy(rig, { replicas, strategy: 'surge', claims: [] });
    cluster.restart(workload);
    const seen = Array.from({ length: 40 }, () => {
      rig.pass(SECOND);
      return { ready: cluster.endpoints('store').length, pods: workload.pods.filter(isActive).length };
    });
    expect(Math.min(...seen.map(({ ready }) => ready))).toBe(readyMin);
    expect(Math.max(...seen.map(({ pods }) => pods))).toBe(podsMax);
    expect(isRolledOut(workload)).toBe(true);
  });
});
