import { describe, expect, it } from 'vitest';
import { entryName } from '../../src/campaign/known-failures/corpus.ts';
import { withoutSettings } from '../../src/faults/script.ts';
import { presentPlanJson } from '../../src/plan/older-files/plans.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { samplePlan } from '../support/sample-plan.ts';

const fault = (label: string, more: Partial<FaultPlan> = {}): FaultPlan => ({
  label,
  kind: 'process.crash',
  trigger: { kind: 'at', atUs: 0 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params: {},
  ...more,
});

function read(stored: RunPlan): RunPlan {
  const reading = readPlan(stored);
  if (reading.kind !== 'plan') throw new Error(reading.mistake.problem);
  return reading.plan;
}

describe.each([
  ['a file', read],
  ['a database', (stored: RunPlan): RunPlan => JSON.parse(presentPlanJson(JSON.stringify(stored)))],
])('a plan of an earlier release, from %s,', (_place, open) => {
  it('gets the purposes that its labels stood for', () => {
    const labels = ['setting-2-load.idle', 'lasting-1', 'optional-sync', 'unmasked-1a', 'settings', '1-setting-x'];
    const { faults } = open(samplePlan({ faults: labels.map((label) => fault(label)) }));
    expect(faults.map(({ label }) => label)).toEqual(labels);
    expect(faults.map(({ purpose }) => purpose ?? '')).toEqual(['setting', 'lasting', 'optional', 'unmasked', '', '']);
  });

  it('says to which round a hit of a message belongs', () => {
    const faults = [fault('round-2-message-1-again-7', { params: { site: 'a' } }), fault('late-message-1')];
    expect(open(samplePlan({ faults })).faults.map(({ round }) => round)).toEqual(['round-2', undefined]);
  });

  it('has the successor of a retired kind, also where it waits for one', () => {
    const mark = 'fault:host.power-loss-at-sync';
    const faults = [
      fault('a', { kind: 'host.power-loss-at-sync', params: { file: 7, nth: 2 } }),
      fault('b', { kind: 'process.crash-in-write', trigger: { kind: 'on', mark, nth: 1, host: -1, delayUs: 0 } }),
    ];
    const present = 'fault:host.power-loss-in-call';
    expect(open(samplePlan({ faults, mustReach: [mark] }))).toMatchObject({
      mustReach: [present],
      faults: [
        { kind: 'host.power-loss-in-call', params: { call: 'fsync', file: 7, nth: 2 } },
        { kind: 'process.crash-in-call', params: { when: 'between-pages' }, trigger: { mark: present } },
      ],
    });
  });
});

it('the purpose of a fault decides, whatever its label', () => {
  const plan = read(
    samplePlan({ faults: [fault('setting-a', { purpose: 'optional' }), fault('b', { purpose: 'setting' })] }),
  );
  expect(withoutSettings(plan, ['setting-a', 'b'])).toEqual(['setting-a']);
});

it('a corpus file keeps its name when its faults get purposes', () => {
  const entry = { property: 'INV-A', site: 'b', plan: samplePlan({ faults: [fault('setting-a')] }) };
  expect(entryName({ ...entry, plan: read(entry.plan) })).toBe(entryName(entry));
});
