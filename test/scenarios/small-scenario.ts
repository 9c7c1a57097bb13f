import { stringify } from 'yaml';
import { InputError } from '../../src/plan/input/diagnostics.ts';
import type { RunPlans } from '../../src/scenarios/controls/edits.ts';
import { readScenario } from '../../src/scenarios/format/read.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';

export const crash = { label: 'crash', fault: 'process.crash', on: { mark: 'ack', nth: 3 }, target: [2] };

/** A follower of three RaftKV nodes dies, and is started by hand. A run takes a few milliseconds. */
export function smallText(changes: object = {}): string {
  return stringify({
    id: 'small',
    system: 'raftkv',
    title: 'A follower is started again',
    severity: 'P2',
    covers: ['small'],
    why: 'It is small.',
    cluster: { replicas: 3, clients: 1, restart: 'no', heartbeat: '200ms' },
    load: { think_min: '500ms', think_max: '1s' },
    inject: [crash],
    signals: { rules: ['ServiceDown'], must_fire: [], may_fire: ['ServiceDown'] },
    operator: { start: '15s' },
    diagnose: [{ id: 'look', run: 'date' }],
    resolve: [{ id: 'start', on: 'node3', run: 'systemctl start raftkv' }],
    recovered: { within: '2m' },
    must_reach: ['fault:process.crash'],
    properties: ['INV-MARGIN'],
    variants: { safe: {} },
    ...changes,
  });
}

export function smallScenario(changes: object = {}): Scenario {
  const reading = readScenario(smallText(changes), 'small.yaml', knownNames());
  if (!reading.ok) throw new InputError(reading.diagnostics);
  return reading.scenario;
}

export const runPlans: RunPlans = (plans) =>
  Promise.all(plans.map(async (plan) => (await runPlan(plan, { recording: false })).result));
