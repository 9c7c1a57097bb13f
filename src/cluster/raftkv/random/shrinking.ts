import type { Shrinking } from '../../../engine/system.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { foundersOf, SETTINGS } from '../settings.ts';

export const SHRINKING: Shrinking = { tighter, calmer, fewerReplicas, clientMessages: ['request', 'reply'] };

function withSettings(plan: RunPlan, settings: Partial<typeof SETTINGS>): RunPlan {
  return { ...plan, settings: { ...plan.settings, ...settings } };
}

/** With one key every operation is about the one that fails; with early snapshots few are needed to reach one. */
function tighter(plan: RunPlan): RunPlan[] {
  const { keyCount, snapshotEvery } = { ...SETTINGS, ...plan.settings };
  const sooner = snapshotEvery > 2 && snapshotEvery < SETTINGS.snapshotEvery;
  return [
    ...(sooner && keyCount > 1 ? [{ keyCount: 1, snapshotEvery: 2 }] : []),
    ...(sooner ? [{ snapshotEvery: 2 }] : []),
    ...(keyCount > 1 ? [{ keyCount: 1 }] : []),
  ].map((settings) => withSettings(plan, settings));
}

/** Puts and gets only. */
function calmer(plan: RunPlan): RunPlan {
  return withSettings(plan, { deletePercent: 0, casPercent: 0, ttlPercent: 0, followsLeader: 1 });
}

/** A single node, else node1 with any two others; machines that wait stay. */
function fewerReplicas(plan: RunPlan): number[][] {
  const [, ...others] = foundersOf(plan);
  const spares = Array.from({ length: plan.cluster.spares ?? 0 }, (_, nth) => others.length + 1 + nth);
  const threes = others.flatMap((one, at) => others.slice(at + 1).map((other) => [0, one, other]));
  return [[0], ...threes].filter((kept) => kept.length <= others.length).map((kept) => [...kept, ...spares]);
}
