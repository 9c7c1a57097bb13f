import { systemOf } from '../../../engine/systems/known.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { withClients, withReplicas } from './hosts.ts';
import type { Search } from './search.ts';

/** Shares of reads, of 65536, that are tried where there are fewer. */
const MORE_READS = [49_152, 32_768, 24_576];

/** Fewer clients, fewer operations of each, longer pauses between them (R26, 4). */
export async function reduceOperations(search: Search): Promise<void> {
  // Programs make their own load, and no number of the plan changes it.
  const hasLoad = search.best.counts.operations > 0;
  if (hasLoad) await slower(search);
  await fewerClients(search);
  if (!hasLoad) return;
  await moreReads(search);
  const { counts } = search.best;
  for (const limit of ladder(counts.operations)) {
    if (await search.improve(withWorkload(search.best.plan, { operationsMax: limit }))) break;
  }
  await slower(search);
}

/** A failure that only a read shows needs fewer operations where more of them are reads. */
async function moreReads(search: Search): Promise<void> {
  const { readPer65536 } = search.best.plan.workload;
  if (readPer65536 === 0) return;
  for (const reads of MORE_READS) {
    if (reads > readPer65536 && (await search.improve(withWorkload(search.best.plan, { readPer65536: reads })))) return;
  }
}

/** Pauses 32, 8 and 2 times as long, for as long as that leaves fewer operations. */
async function slower(search: Search): Promise<void> {
  for (const factor of [32, 8, 2]) {
    for (;;) {
      const { thinkUsMin, thinkUsMax } = search.best.plan.workload;
      if (thinkUsMax === 0 || thinkUsMax * factor > 60_000_000) break;
      const changes = { thinkUsMin: thinkUsMin * factor, thinkUsMax: thinkUsMax * factor };
      if (!(await search.improve(withWorkload(search.best.plan, changes)))) break;
    }
  }
}

async function fewerClients(search: Search): Promise<void> {
  const { clients } = search.best.counts;
  for (const count of ladder(clients)) {
    if (await search.improve(withClients(search.best.plan, count))) return;
    // Fewer clients at the same rate of operations.
    const { thinkUsMin, thinkUsMax } = search.best.plan.workload;
    const share = (us: number): number => Math.floor((us * count) / clients);
    const busier = withWorkload(search.best.plan, { thinkUsMin: share(thinkUsMin), thinkUsMax: share(thinkUsMax) });
    if (await search.improve(withClients(busier, count))) return;
  }
}

/** The first of the system's tighter plans that fails alike. */
export async function tighten(search: Search): Promise<void> {
  const { plan } = search.best;
  for (const tighter of systemOf(plan).shrinking?.tighter?.(plan) ?? []) {
    if (await search.simplify(tighter)) return;
  }
}

/** Fewer replicas (R26, 4), with the decisions that remain or with none. */
export async function reduceReplicas(search: Search): Promise<void> {
  const { plan } = search.best;
  for (const kept of systemOf(plan).shrinking?.fewerReplicas?.(plan) ?? []) {
    const smaller = withReplicas(plan, kept);
    if (await search.improve(smaller)) return;
    if (smaller.decisions?.length && (await search.improve({ ...smaller, decisions: [] }))) return;
  }
}

export function withWorkload(plan: RunPlan, changes: Partial<RunPlan['workload']>): RunPlan {
  return { ...plan, workload: { ...plan.workload, ...changes } };
}

/** 1, 2, 3, 4, 6, 8, 12, ... below `limit`. */
function ladder(limit: number): number[] {
  const steps: number[] = [];
  for (let base = 2; base < limit; base *= 2) steps.push(base, base + base / 2);
  return [1, ...steps].filter((step) => step < limit);
}
