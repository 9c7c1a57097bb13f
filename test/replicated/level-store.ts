/** One store in memory that serves each read level from a copy of another age. It is correct unless it is given a bug. */
import type { ReadLevel } from '../../src/engine/histories/workloads/kinds.ts';
import { defineProtocol } from '../../src/library/firedrill.ts';
import { adapter, type Json, serverOf } from './stores.ts';

export const LEVELS: Readonly<Record<string, ReadLevel>> = {
  leased: { linearizable: true },
  bounded: { staleMs: 500 },
  local: {},
  any: { allow: ['read goes back'] },
};

/** How old the copy is that a read gets. A bug is the name of a level and of what it does wrong. */
function lagMsOf(level: string, bug: string): number {
  if (bug === `${level} lags`) return 900;
  if (level === 'any' || bug === `${level} goes back`)
    return Math.random() < 0.5 ? 0 : level === 'bounded' ? 450 : 2_000;
  return { bounded: 400, local: 1_000 }[level] ?? 0;
}

function levelStore(bug: string): (input: Json) => unknown {
  const writes: { readonly key: string; readonly value: string | null; readonly atMs: number }[] = [];
  return ({ op, key, value, from, to, level }) => {
    const untilMs = performance.now() - lagMsOf(level, bug);
    const values = writes.filter((each) => each.key === key && each.atMs <= untilMs).map((each) => each.value);
    if (bug === `${level} invents`) values.push('junk');
    if (op === 'get') return values.at(-1) ?? null;
    if (op === 'list') return values;
    if (op === 'read') return values.map((each, offset) => ({ offset, value: each })).slice(from, from + 20);
    if (op === 'cas' && values.at(-1) !== from) return false;
    writes.push({ key, value: value ?? to ?? null, atMs: performance.now() });
    return op === 'append' ? values.length : op === 'cas' || null;
  };
}

export function levelSystem(workload: Json, bug = '', more: object = {}) {
  return defineProtocol({
    services: { store: (host) => serverOf(host, levelStore(bug)) },
    workload: { readLevels: LEVELS, everyMs: 100, ...workload, adapter, timeoutMs: 300 },
    faults: ['net.partition', 'net.clog'],
    faultMsMax: 1_000,
    durationMs: 4_000,
    timeoutMs: 10_000,
    finalRestart: false,
    ...more,
  });
}
