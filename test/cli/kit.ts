import type { RunPlanFunction } from '../../src/campaign/workers/worker-protocol.ts';
import type { CommandOutput } from '../../src/cli/terminal/output.ts';
import type { Engine } from '../../src/commands/runner/engine.ts';
import type { ExpectedFailure, RunPlan, Variant } from '../../src/plan/plan.ts';
import type { ScenarioEntry, ScenarioSource } from '../../src/scenarios/selection/scenario-source.ts';
import { fakeRunPlan } from '../campaign/fake-run.ts';
import { samplePlan } from '../support/sample-plan.ts';

export interface Heard extends CommandOutput {
  out: string;
  err: string;
}

/** Leaves out what a command says only on a slow machine. */
export const withoutWaiting = (text: string): string => text.replace(/^firedrill: still .*\n/gm, '');

/** Listens to a command. */
export function listen(style: Pick<CommandOutput, 'isVerbose'> = {}): Heard {
  const heard: Heard = {
    ...style,
    out: '',
    err: '',
    colour: false,
    terminal: false,
    stdout: (text) => void (heard.out += text),
    stderr: (text) => void (heard.err += withoutWaiting(text)),
  };
  return heard;
}

const declared: ExpectedFailure = { property: 'INV-DURABLE-ACK', seeds: 'every', pinned: 0, reason: '' };

/** What each scenario of the fake source declares for its literal variant. */
const LITERAL: ReadonlyMap<string, ExpectedFailure> = new Map([
  ['fake-loses', declared],
  ['fake-sometimes', { ...declared, seeds: 'some', pinned: 13, reason: 'timing' }],
]);

const entry = (id: string, variants: readonly (Variant | 'swarm')[], healsAlone = false): ScenarioEntry => ({
  id,
  system: id === 'fake-raft' ? 'raftkv' : 'kimberlite',
  title: `the ${id} incident`,
  severity: 'P1',
  variants,
  covers: [id],
  mttrUs: 180_000_000,
  mustReach: ['recovery-complete'],
  healsAlone,
});

/** Scenarios whose plans `fakeRunPlan` knows. */
export const fakeSource: ScenarioSource = {
  list: () => [
    entry('fake-loses', ['safe', 'literal']),
    entry('fake-sometimes', ['safe', 'literal']),
    entry('fake-raft', ['safe'], true),
    entry('swarm', ['swarm']),
  ],
  plan: (scenario, variant, seed): RunPlan =>
    samplePlan({
      scenario,
      variant,
      seed,
      expectedFailure: variant === 'literal' ? (LITERAL.get(scenario) ?? null) : null,
    }),
};

export const fakeWorker = new URL('../campaign/fake-worker.ts', import.meta.url);

export function fakeEngine(
  changes: { runPlan?: RunPlanFunction; source?: ScenarioSource; seed?: number } = {},
): Engine {
  return {
    versions: { firedrill: '9.9.9', node: 'v99.0.0' },
    worker: fakeWorker,
    watchdogMs: 60_000,
    source: async () => changes.source ?? fakeSource,
    runPlan: async () => changes.runPlan ?? fakeRunPlan,
    entropy: () => changes.seed ?? 4711,
  };
}
