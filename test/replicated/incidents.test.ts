import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import { attestationText, readAttestation } from '../../src/commands/gate/attestation.ts';
import { onRelease, upgradePlans } from '../../src/commands/gate/upgrade-plans.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { DISK_ERRORS, defineSystem } from '../../src/library/node.ts';
import { INCIDENTS, MAJORITY_LOSS } from '../../src/plan/incident-names.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { withoutFaults } from '../../src/plan/without.ts';
import { proceduresOf } from '../../src/report/class-sums.ts';
import { incidentNotes } from '../../src/report/incident-notes.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import type { ScenarioSource } from '../../src/scenarios/selection/scenario-source.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import log, { definition } from '../fixtures/incidents/config.ts';
import { explained } from '../report/explain/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { resultOf } from '../support/on-call.ts';
import { REPETITION, sweep } from '../support/sweep.ts';

const timeout = 600_000;
const SAMPLE = ['quorum-loss', 'clock-skew', 'torn-writes', 'disk-full', 'lagging-follower'];
/** lost-machines.test.ts has a store with a recovery. */
const ALL = [...INCIDENTS.keys()].filter((id) => id !== MAJORITY_LOSS);
let source: ScenarioSource;

beforeAll(async () => {
  register((await prepared(log))!);
  source = ownScenarios(readShelf({ named: ALL, only: true }, () => {}));
}, timeout);

describe('the standard incidents', { timeout }, () => {
  it.each(sweep(SAMPLE, ALL))('%s passes on a correct log, and not without its faults', async (id) => {
    const plan = source.plan(id, 'safe', 1);
    const { verdict, findings, course, restsOn = [] } = await resultOf(plan);
    const isUsualBurst = id === 'lagging-follower' && definition.workload.burstMax === undefined;
    expect(restsOn.join().includes('tests a snapshot only if')).toBe(isUsualBurst);
    expect([plan.system, verdict, findings]).toEqual(['log', 'passed', []]);
    expect(course!.service!.outageUs).toBeGreaterThan(id === 'quorum-loss' ? 3e6 : 0);
    const result = await resultOf(withoutFaults(plan));
    expect(result.reason).toBe('vacuous');
    expect(proceduresOf([{ result, expected: false }])).toEqual([]);
  });

  it('nodes that report only a commit number get faults by role, and the result says what is not known', async () => {
    const state = { ...definition.state, read: ({ json }) => ({ commit_number: json.commit_number }) };
    const usual = systemOf('log');
    onTestFinished(() => register(usual));
    register((await prepared(defineSystem({ ...definition, name: 'terse', state })))!);
    const terse = ownScenarios(readShelf({ named: ['leader-loss'], only: true, system: 'terse' }, () => {}));
    const { verdict, restsOn, facts } = await resultOf(terse.plan('leader-loss', 'safe', 1));
    expect(verdict).toBe('passed');
    expect(restsOn!.join()).toContain('No node reports its role');
    expect(facts!.idleChecks).toContainEqual(
      expect.objectContaining({ name: 'one leader in a term', why: 'no node reports role' }),
    );
  });

  it('a power loss does not wait minutes for a long write of a node that writes seldom', REPETITION, async () => {
    const workload = { ...definition.workload, clients: 1, everyMs: 2_000 };
    const usual = systemOf('log');
    onTestFinished(() => register(usual));
    register((await prepared(defineSystem({ ...definition, name: 'seldom', workload, durationMs: 10_000 })))!);
    const seldom = ownScenarios(readShelf({ named: ['torn-writes'], only: true, system: 'seldom' }, () => {}));
    const { verdict, course } = await resultOf(seldom.plan('torn-writes', 'safe', 1));
    expect(verdict).toBe('passed');
    const losses = course!.faults.filter(({ kind }) => kind === 'host.power-loss-in-write');
    expect(losses).toHaveLength(3);
    expect(losses[2]!.atUs).toBeLessThan(70e6);
  });

  it('an inconclusive incident names the fault that did not take effect', async () => {
    const plan = source.plan('quorum-loss', 'safe', 1);
    const never = { kind: 'on', mark: 'write-tried-without-quorum', nth: 1, host: -1, delayUs: 0 } as const;
    const result = await resultOf({ ...plan, faultPhaseUs: 2e6, faults: [{ ...plan.faults[0]!, trigger: never }] });
    expect(incidentNotes(result)).toContain('The fault followers-down (host.down) did not take effect.');
    expect(incidentNotes(result)).toContain('Its trigger is the mark write-tried-without-quorum.');
  });

  it('a disk error without an end is over when it has hit, so the next fault comes', async () => {
    const plan = source.plan('torn-writes', 'safe', 1);
    const [first, second] = plan.faults;
    const faults = [{ ...first!, kind: 'disk.write-error', params: {}, durationUs: 0 }, second!];
    const { faultsFired } = await resultOf({ ...plan, faults, faultPhaseUs: 30e6 });
    expect(faultsFired).toEqual(['follower', 'leader']);
  });

  it('disk-full has disk errors only where the config allows them, and passes if one finds nothing to hit', async () => {
    const usual = systemOf('log');
    expect(source.plan('disk-full', 'safe', 1).faults).toHaveLength(3);
    onTestFinished(() => register(usual));
    const faults = [...definition.faults, ...DISK_ERRORS];
    register((await prepared(defineSystem({ ...definition, name: 'erring', faults })))!);
    const erring = ownScenarios(readShelf({ named: ['disk-full'], only: true, system: 'erring' }, () => {}));
    const plan = erring.plan('disk-full', 'safe', 1);
    const inVain = plan.faults.map((each) => (each.kind === 'disk.short-write' ? { ...each, durationUs: 1 } : each));
    const { verdict, faultsFired } = await resultOf({ ...plan, faults: inVain });
    expect([verdict, faultsFired.slice(3)]).toEqual([
      'passed',
      ['after-short-write', 'optional-failed-sync', 'after-failed-sync'],
    ]);
  });

  it('a cluster is healthy again after a kill inside a call, so the next fault comes', async () => {
    const plan = source.plan('torn-writes', 'safe', 1);
    const faults = plan.faults.slice(0, 3).map((each) => ({ ...each, kind: 'process.crash-in-call', params: {} }));
    const { verdict, faultsFired } = await resultOf({ ...plan, faults, faultPhaseUs: 30e6 });
    expect([verdict, faultsFired]).toEqual(['passed', ['follower', 'leader', 'all']]);
  });

  it('the headline of a failure names neither a fault nor a burst that no run has tested', async () => {
    const plan = onRelease(source.plan('quorum-loss', 'safe', 1), 'answers-alone');
    const burst = source.plan('lagging-follower', 'safe', 1).faults.find(({ kind }) => kind === 'load.burst')!;
    const faults = [...plan.faults, { ...burst, trigger: plan.faults[0]!.trigger, params: { writes: 2 } }];
    const { headline, steps } = (await explained({ ...plan, faults }))!;
    expect(steps.flatMap(({ details }) => details).join()).toContain('the clients begin a burst of 2 writes');
    expect(headline).toMatch(/^In this run, (?!.*(fault|burst|shrink))/);
  });
});

describe('upgrades', { timeout }, () => {
  const planOf = (id: string, to: string): RunPlan =>
    upgradePlans({ system: systemOf('log'), from: 'v1', to, rollback: true, seeds: 1 }, 1).find(
      ({ scenario }) => scenario === id,
    )!;

  it('only a mixed cluster shows a new wire format', REPETITION, async () => {
    const alone = onRelease(source.plan('leader-loss', 'safe', 1), 'new-wire-format');
    expect((await resultOf(alone)).verdict).toBe('passed');
    expect((await resultOf(planOf('rolling-upgrade', 'new-wire-format'))).property).toBe('INV-RECOVERS');
  });

  it('only a rollback shows a new file format', async () => {
    expect((await resultOf(planOf('rolling-upgrade', 'new-file-format'))).verdict).toBe('passed');
    expect((await resultOf(planOf('rolling-back', 'new-file-format'))).property).toBe('INV-NO-EXCEPTION');
    expect((await resultOf(planOf('rolling-back', 'none'))).verdict).toBe('passed');
  });
});

describe('the gate', { timeout }, () => {
  const out = mkdtempSync(join(tmpdir(), 'firedrill-upgrade-'));
  const [policy, attestation] = [join(out, 'policy.yaml'), join(out, 'attestation.json')];
  const config = ['--config', join(import.meta.dirname, '../fixtures/incidents/config.ts')];
  const verify = () => firedrill('gate', ...config, '--verify', attestation);
  afterAll(() => rmSync(out, { recursive: true }));

  function gate(rules: string) {
    writeFileSync(policy, `version: 1\nname: test\n${rules}`);
    return firedrill(
      'gate',
      '--verbose',
      ...config,
      '--policy',
      policy,
      '--reports',
      out,
      '--commit',
      'a',
      '--jobs',
      '1',
    );
  }

  it('rejects a release that the config does not have', async () => {
    const { code, err } = await gate('upgrade: {from: v0}');
    expect([code, err]).toEqual([64, expect.stringMatching(/policy.yaml:3:.*log has no release v0/)]);
  });

  it('names what only the candidate fails, and attests one build', async () => {
    const ended = await gate('scenarios: {names: [quorum-loss]}\nupgrade: {from: v1, to: answers-alone, seeds: 1}');
    const line = 'only answers-alone failed quorum-loss: INV-WRITE-NEEDS-QUORUM';
    expect(ended).toMatchObject({ code: 1, out: expect.stringContaining(line) });
    expect(readFileSync(join(out, 'summary.md'), 'utf8')).toContain(line);
    expect(await verify()).toMatchObject({ code: 1, out: expect.stringContaining('its gate did not pass') });

    const passed = { ...readAttestation(attestation), verdict: 'passed' as const };
    writeFileSync(attestation, attestationText(passed));
    expect(await verify()).toMatchObject({ code: 0 });
    writeFileSync(attestation, attestationText({ ...passed, builds: [{ ...passed.builds![0]!, release: 'v1' }] }));
    expect(await verify()).toMatchObject({ code: 1, out: expect.stringContaining('files of n1: changed') });
  });
});
