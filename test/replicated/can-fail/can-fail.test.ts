/**
 * One line of a config can turn a check off without a word. So for each check and each option, a store must fail it under
 * the config that `init` writes. The names come from the source, and a new one fails this test until rows.ts has it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { runHere, systemOf } from '../../../src/commands/explore/seeds.ts';
import { configText } from '../../../src/commands/init/languages.ts';
import { ALLOWANCES } from '../../../src/engine/histories/workloads/allowances.ts';
import { ISOLATION_LEVELS } from '../../../src/engine/histories/workloads/transactions.ts';
import { planOfSeed } from '../../../src/engine/systems/generators.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import { readFacts } from '../../../src/plan/finding-facts.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { FAILURES } from '../../../src/replicated/checks/table.ts';
import { clusterNarrator } from '../../../src/replicated/explain/narrator.ts';
import { explanation } from '../../../src/report/findings.ts';
import { READY } from '../../../src/system/definition/cluster.ts';
import { clusterKeys } from '../../../src/system/definition/cluster-form.ts';
import { narratorWith } from '../../../src/system/explain/narrator.ts';
import { everyNth, sweep } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { NODES, ROWS, type Row, WITHOUT_ROW } from './rows.ts';

const FIXTURE = join(import.meta.dirname, '../../fixtures/misbehaving');
const [SEEDS, RUNS_MAX] = [300, 6];

/** A workload's kinds, and its options. One that only some kinds have is named with each of them. */
function workloadNames(form: z.ZodDiscriminatedUnion<z.ZodObject[]>): string[] {
  const isCommon = (key: string): boolean => form.options.filter(({ shape }) => key in shape).length > 3;
  return form.options.flatMap(({ shape: { kind, ...keys } }) => {
    const kinds: string[] = kind instanceof z.ZodEnum ? kind.options : [...kind.values];
    const namesOf = (key: string): string[] => (isCommon(key) ? [key] : kinds.map((each) => `${each}.${key}`));
    return [...kinds, ...Object.keys(keys).flatMap(namesOf)];
  });
}

function namesInSource(): string[] {
  const options = Object.entries(clusterKeys(z.any(), z.any())).flatMap(([key, form]) => {
    if (form instanceof z.ZodDiscriminatedUnion) return workloadNames(form as Parameters<typeof workloadNames>[0]);
    return form instanceof z.ZodObject ? Object.keys(form.shape).map((inner) => `${key}.${inner}`) : key;
  });
  // Each sentence is for a property, or for one of its sites.
  const failures = Object.keys(narratorWith(clusterNarrator(true)).violations!).map((key) =>
    key.replace(/^INV-\S+ /, ''),
  );
  const sites = FAILURES.map(({ site }) => site);
  return [...new Set([...options, ...failures, ...sites, ...Object.values(READY), ...ALLOWANCES, ...ISOLATION_LEVELS])];
}

/** The config of `init`, with the store in the place that the user fills in. Only the load is less, to save time. */
function systemFor({ bug, workload, service, more }: Pick<Row, 'bug' | 'workload' | 'service' | 'more'>) {
  const root = userProject({
    ...Object.fromEntries(readdirSync(FIXTURE).map((name) => [name, readFileSync(join(FIXTURE, name), 'utf8')])),
    ...(bug && { 'a.bug.json': JSON.stringify({ members: NODES, ...bug }) }),
  });
  const text = configText('javascript', [], 'null', { workload: workload.kind } as Parameters<typeof configText>[3]);
  const body = text.replace(/^import .*/, '').replace('export default defineSystem', 'return');
  const {
    settings: _,
    cluster,
    ...common
  } = new Function('USUAL_FAULTS', 'DISK_ERRORS', body)(USUAL_FAULTS, DISK_ERRORS);
  // The store always has the same three members, and no actions.
  const faults = common.faults.filter((kind: string) => !kind.startsWith('action.'));
  const written = { ...common, ...cluster({ voters: NODES.length }), faults };
  const [entry, adapter] = ['store.mjs', 'adapter.mjs'].map((name) => pathToFileURL(join(root, name)));
  const serviceOf = (name: string) => [
    name,
    { ...service, entry, args: [name, workload['revisions'] ? 'revisions' : 'plain'] },
  ];
  const services = Object.fromEntries(Object.keys(written.services).map(serviceOf));
  const whole = { ...written.workload, burstMax: 5, ...workload, adapter };
  return systemOf(defineSystem({ ...written, root, services, workload: whole, durationMs: 3_000, ...more }));
}

function endsOf(result: RunResult): string[] {
  if (result.verdict === 'inconclusive') return [`inconclusive: ${explanation(result)}`];
  return result.findings.flatMap(({ site, args }) => [site, readFacts(args).hint ?? []].flat());
}

it('each check and each option has a row, or a reason why it needs none', () => {
  const listed = [...ROWS.flatMap(({ covers }) => covers), ...Object.values(WITHOUT_ROW).flat()];
  expect([...new Set(listed)].sort()).toEqual(namesInSource().sort());
});

describe('under the config of init', { timeout: 600_000 }, () => {
  it.for(everyNth(27, ROWS))('a store fails $covers.0', async (row, { annotate }) => {
    const { ends, strategy, needs = () => true } = row;
    const isMeant = (end: string): boolean => (typeof ends === 'string' ? end === ends : ends.test(end));
    const system = await systemFor(row);
    const seen = system.firstRun?.failure ? endsOf(system.firstRun.failure) : [];
    let runs = 0;
    for (let seed = 1; seed <= SEEDS && runs < RUNS_MAX && !seen.some(isMeant); seed++) {
      const plan = strategy
        ? system.generators!.find(({ name }) => name === strategy)!.draw(seed)
        : planOfSeed(system, seed);
      if (!needs(plan)) continue;
      runs++;
      seen.push(...endsOf((await runHere(system, plan, false)).result));
    }
    expect(seen.some(isMeant), `after ${runs} runs: ${[...new Set(seen)].join('; ')}`).toBe(true);
    await annotate(`${runs} runs with faults`);
  });

  const WORKLOADS: readonly Row['workload'][] = [
    { kind: 'log', partitions: 2, commit: true, trim: true, watch: true },
    { kind: 'key-value', cas: true, delete: true, revisions: true, watch: true, leaseMs: 400 },
    { kind: 'set' },
    { kind: 'lock', leaseMs: 400, renew: true },
    { kind: 'transactions', isolation: 'strict-serializable' },
    { kind: 'queue', redeliveryMs: 400, ordered: true },
    { kind: 'own', lateMs: 60_000 },
  ];

  it.for(everyNth(WORKLOADS.length, WORKLOADS))('the store passes as a $kind without a bug', async (workload) => {
    const system = await systemFor({ bug: undefined, workload: { ...workload, dump: true } });
    expect(system.firstRun?.failure?.findings).toBeUndefined();
    for (const seed of sweep([], [1, 2]))
      expect(endsOf((await runHere(system, planOfSeed(system, seed), false)).result)).toEqual([]);
  });
});
