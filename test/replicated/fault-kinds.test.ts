// @module-tag always
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { type FaultKind, number } from '../../src/faults/kind.ts';
import { FAULT_KINDS } from '../../src/faults/kind-table.ts';
import { PROCESS_CRASH } from '../../src/faults/kinds/process.ts';
import { validateParam } from '../../src/faults/kinds.ts';
import { fired } from '../../src/faults/strike.ts';
import { ROUND } from '../../src/plan/rounds.ts';
import { clusterKind } from '../../src/replicated/faults/kind.ts';
import { CLUSTER_KINDS } from '../../src/replicated/faults/table.ts';
import { assumed } from '../../src/sim/invariant.ts';
import { CONFIG_FAULTS, type Fault } from '../../src/system/definition/definition.ts';
import { PROGRAM_FAULTS } from '../../src/system/faults/program-faults.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { inProcess } from '../support/in-process.ts';
import { goldenPlan } from '../support/pinned-plans.ts';
import { userProject } from '../support/user-project.ts';
import { sketched } from './members-store.ts';

const ALL = [...FAULT_KINDS, ...PROGRAM_FAULTS, ...CLUSTER_KINDS];

describe('the traits of each kind', () => {
  it('need only faults that a config can list', () => {
    expect(ALL.flatMap(({ needs }) => needs).filter((name) => !CONFIG_FAULTS.includes(name))).toEqual([]);
  });

  it('give it a way only if a config can allow it', () => {
    const isAllowable = ({ kind, needs }: FaultKind): boolean => CONFIG_FAULTS.includes(kind) || needs.length > 0;
    expect(ALL.filter((each) => each.ways.length > 0 && !isAllowable(each)).map(({ kind }) => kind)).toEqual([]);
  });

  it('have strong parameters that it takes', () => {
    for (const { kind, strong, params } of ALL)
      for (const [name, value] of Object.entries(strong ?? {}))
        expect(validateParam(kind, params.find((spec) => spec.name === name)!, value)).toBeNull();
  });

  it('excuse lost data exactly where the fault model has damage to a disk', () => {
    const damaging = ALL.filter(
      (each) => each.blanksDisk || (each.kind.startsWith('disk.') && each.faultClass !== 'A'),
    );
    expect(ALL.filter(({ excuses }) => excuses.includes('damage'))).toEqual(damaging);
  });
});

describe('a new row of the table', () => {
  const NEW = 'net.new';

  async function roundsWith(faults: Fault[]) {
    const table = CLUSTER_KINDS as FaultKind[];
    const strike = vi.fn(() => fired(() => {}));
    const traits = {
      ways: ['network'],
      strong: { size: 9 },
      needs: ['net.clog'],
      excuses: [],
      isPlayed: false,
    } as const;
    table.push(
      clusterKind({ kind: NEW, words: 'new', ...traits, lasts: 'lasting', params: [number('size', 1, 9, 1)], strike }),
    );
    onTestFinished(() => void table.pop());
    const system = await systemOf(sketched({ more: { faults } }));
    const { draw } = system.generators!.find(({ name }) => name === 'rounds')!;
    const plans = Array.from({ length: 20 }, (_, at) => draw(at + 1));
    return { system, strike, plans };
  }

  it('is chosen by rounds, takes effect, and is counted', async () => {
    const { system, strike, plans } = await roundsWith(['net.partition', 'net.clog']);
    const chosen = plans.flatMap(({ faults }) => faults).find(({ params }) => params['awayFault'] === NEW);
    expect(chosen?.kind).toBe(ROUND);
    const { result } = await runOn(system, { ...plans[0]!, faults: [chosen!] }, { recording: false });
    expect(strike).toHaveBeenCalledOnce();
    expect(result.reached).toContainEqual([`fault:${NEW}`, 1]);
  });

  it('is left out by a config that lacks what it needs', async () => {
    const { plans } = await roundsWith(['net.partition', 'net.flap', 'net.degrade']);
    const chosen = new Set(plans.flatMap(({ faults }) => faults.map(({ params }) => params['awayFault'])));
    expect([...chosen]).toEqual(expect.arrayContaining(['net.flap', 'net.degrade']));
    expect([...chosen].filter((kind) => [NEW, 'net.clog'].includes(String(kind)))).toEqual([]);
  });
});

it('a wrong assumption in a fault exits with 70 and gives no verdict, even if its error is caught', async () => {
  const strike = vi.spyOn(PROCESS_CRASH, 'strike').mockImplementation(({ world }) => {
    expect(() => assumed(world, undefined, 'a node')).toThrow();
    return fired();
  });
  onTestFinished(() => strike.mockRestore());
  const place = { trigger: { kind: 'at', atUs: 1_000 }, target: { kind: 'hosts', hosts: [0] }, durationUs: 0 };
  const plan = { ...goldenPlan(1), faults: [{ label: 'crash', kind: 'process.crash', ...place, params: {} }] };
  const cwd = userProject({ 'plan.json': JSON.stringify(plan) });
  const { code, out, err } = await inProcess(cwd, 'run', '--plan', join(cwd, 'plan.json'), '--jobs', '1');
  expect(code).toBe(70);
  expect(out + err).toContain('a node is missing');
  expect(out).not.toMatch(/\b(PASSED|FAILED)\b/);
});

it.each([1, 2])('load.reader reads only from the host %i, and writes only through the others', async (host) => {
  const seen = new Set<string>();
  const target = `n${host + 1}`;
  function answer({ op }: { op: string }, { node, upMs }: { node: string; upMs: number }): void {
    if (upMs > 900 && upMs < 1_900) seen.add(`${op} on ${node === target ? 'the target' : 'another node'}`);
  }
  const workload = { kind: 'key-value', cas: false, clients: 2 } as const;
  const system = await systemOf(sketched({ workload, answer, more: { finalRestart: false } }));
  const plan = system.draw(1);
  const place = { trigger: { kind: 'at', atUs: 500_000 }, target: { kind: 'hosts', hosts: [host] } } as const;
  const faults = [{ ...place, label: 'reader', kind: 'load.reader', durationUs: 1_500_000, params: {} }];
  seen.clear();
  await runOn(system, { ...plan, faults, settings: { ...plan.settings, clients: 2 } }, { recording: false });
  expect([...seen].sort()).toEqual(['get on the target', 'put on another node']);
});
