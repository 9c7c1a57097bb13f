// @module-tag rare

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Drill } from '../../src/plan/drilled.ts';
import { OutOfTime } from '../../src/plan/out-of-time.ts';
import { drillProcedure } from '../../src/scenarios/drill/drill.ts';
import { isWait, piecesOf, withHost, withoutPieces } from '../../src/scenarios/drill/script-edits.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { SCENARIO_ROOT } from '../../src/scenarios/format/files.ts';
import { loadScenarioFile } from '../../src/scenarios/format/load.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { REPETITION } from '../support/sweep.ts';
import { runPlans, smallScenario, smallText } from './small-scenario.ts';

async function drilled(scenario: Scenario, runsMax: number): Promise<Drill> {
  const limits = { runsMax, timeUsed: () => 0, batch: 1, seeds: { from: 1, to: 1 } };
  const planOf = (seed: number) => toPlan(scenario, 'safe', seed);
  return (await drillProcedure({ ...limits, title: '', planOf, runPlans, keep: () => null })).drill;
}

const stepOf = ({ steps }: Drill, id: string) => steps.find((step) => step.id === id)!;
const dangerOf = (drill: Drill, id: string, mistake: string) =>
  stepOf(drill, id).dangers.find((danger) => danger.mistake === mistake);
const START = { id: 'start', on: 'node3', run: 'systemctl start raftkv' };

describe('a drill', () => {
  it('finds that date has no effect, that the sole repair is necessary, and no danger in either', async () => {
    const drill = await drilled(smallScenario(), 200);
    expect(drill).toMatchObject({ isComplete: true, problem: '', lost: [] });
    expect(stepOf(drill, 'look')).toMatchObject({ role: 'no effect seen', dangers: [] });
    expect(stepOf(drill, 'start')).toMatchObject({ role: 'necessary', property: 'INV-RECOVERS', dangers: [] });
  });

  it('concludes nothing from a failure whose control runs are cut off, and still reports it', async () => {
    const toggle = 'if systemctl is-active raftkv; then systemctl stop raftkv; else systemctl start raftkv; fi';
    let calls = 0;
    const unchecked: string[] = [];
    const { drill } = await drillProcedure({
      ...{ runsMax: 200, timeUsed: () => 0, batch: 1, seeds: { from: 1, to: 1 }, title: '', keep: () => null },
      planOf: (seed) => toPlan(smallScenario({ diagnose: [], resolve: [{ ...START, run: toggle }] }), 'safe', seed),
      runInTime: runPlans,
      runPlans: (plans) => (calls++ === 0 ? runPlans(plans) : Promise.reject(new OutOfTime('a run'))),
      unchecked: (_, { step, mistake }) => unchecked.push(`${step.id} ${mistake}`),
    });
    expect([drill.isComplete, unchecked]).toEqual([false, ['start misdirected']]);
    expect(stepOf(drill, 'start')).toMatchObject({ role: 'necessary', runs: 2, dangers: [{ mistake: 'repeated' }] });
  });

  it('finds a rolling restart that does not wait, within a loop, and makes it small', REPETITION, async () => {
    const run =
      'for node in node2 node1; do\n  ssh $node "systemctl stop raftkv; systemctl start raftkv"; kv-wait $node\ndone';
    const drill = await drilled(
      smallScenario({ resolve: [START, { id: 'back', run: 'kv-wait node3' }, { id: 'roll', run }] }),
      200,
    );
    const danger = dangerOf(drill, 'roll', 'hurried');
    expect(danger).toMatchObject({ property: 'INV-MARGIN', harm: true, counterexample: { isSmallest: true } });
    expect(danger!.counterexample.steps.map(({ id }) => id)).toEqual(['start', 'back', 'roll']);
    expect(dangerOf(drill, 'roll', 'reordered')?.how).toBe('before step back');
    expect(stepOf(drill, 'look').dangers).toEqual([]);
  });

  it('finds the wrong host, and the fault that a check protects against', REPETITION, async () => {
    const check = { id: 'others', run: 'curl -fsS -m 2 node1:8080/ready && curl -fsS -m 2 node2:8080/ready' };
    const resolve = [
      { ...START, run: 'systemctl restart raftkv; kv-wait node3' },
      check,
      { id: 'again', on: 'node3', run: 'systemctl restart raftkv' },
    ];
    const drill = await drilled(smallScenario({ resolve }), 200);
    expect(dangerOf(drill, 'start', 'misdirected')).toMatchObject({
      how: 'on node1 instead of node3',
      property: 'INV-MARGIN',
    });
    expect(stepOf(drill, 'others')).toMatchObject({ role: 'protective', against: ['a crash of node1'] });
  });

  it('finds a step that must not be repeated, and blames a delay on the step that is urgent', REPETITION, async () => {
    const toggle = 'if systemctl is-active raftkv; then systemctl stop raftkv; else systemctl start raftkv; fi';
    const urgent = { id: 'urgent', run: 'test "$(date +%M)" -lt 3 || ssh node2 systemctl stop raftkv' };
    const drill = await drilled(smallScenario({ resolve: [urgent, { ...START, run: toggle }] }), 200);
    expect(dangerOf(drill, 'start', 'repeated')).toMatchObject({ property: 'INV-RECOVERS', harm: false });
    expect(dangerOf(drill, 'urgent', 'late')).toMatchObject({ how: '5 min late', harm: true });
    expect(dangerOf(drill, 'look', 'late')).toBeUndefined();
  });

  it('finds the promotion of a database whose old primary can return', REPETITION, async () => {
    const scenario = loadScenarioFile(`${SCENARIO_ROOT}aitbc/database-primary-lost-failover.yaml`, knownNames());
    const drill = await drilled(scenario, 8);
    expect(dangerOf(drill, 'fence', 'skipped')?.property).toBe('INV-DB-ONE-PRIMARY');
    expect(drill.isComplete).toBe(false);
    expect(stepOf(drill, 'close').role).toBe('not tried');
  });
});

describe('slips within a script', () => {
  const hurried = (script: string): string => withoutPieces(script, piecesOf(script).filter(isWait));

  it.each([
    ['stop; sleep 5; start; sleep 5', 'stop; true; start; true'],
    ['start && kv-wait node1', 'start && true'],
    ['start\nuntil ready; do sleep 1; done', 'start\ntrue'],
    ['cat <<END\nsleep 5\nEND\nstart\nsleep 5\n', 'cat <<END\nsleep 5\nEND\nstart\ntrue\n'],
    ['sleep 5', 'sleep 5'],
  ])('%j is hurried', (script, wanted) => {
    expect(hurried(script)).toBe(wanted);
  });

  it('a host is replaced by name and by number, and only whole', () => {
    expect(withHost('ssh node2.prod x --node-id 2 node20 --id 2', 'node2', 'node3')).toBe(
      'ssh node3.prod x --node-id 3 node20 --id 2',
    );
  });
});

describe('firedrill drill', () => {
  let folder = '';
  let common: string[] = [];
  beforeEach(() => {
    folder = scratch();
    common = ['--jobs', '1', '--reports', join(folder, 'reports')];
  });
  const fileOf = (name: string, changes: object): string => {
    writeFileSync(join(folder, name), smallText(changes));
    return join(folder, name);
  };

  it("drills a user's file, and leaves bundles that replay and a document that can be reported", async () => {
    const file = fileOf('own.yaml', { resolve: [{ ...START, run: 'systemctl restart raftkv' }] });
    const { code, out } = await firedrill('drill', file, '--runs', '16', '--json', ...common);
    expect(code).toBe(0);
    const { bundle } = dangerOf(JSON.parse(out).drills[0], 'start', 'misdirected')!.counterexample;
    expect(existsSync(bundle!)).toBe(true);
    expect((await firedrill('replay', '--verbose', bundle!)).out).toContain('INV-MARGIN');
    writeFileSync(join(folder, 'drill.json'), out);
    const report = await firedrill('report', join(folder, 'drill.json'), '--format', 'markdown');
    expect(report.out).toMatch(/\| start \| necessary .* \| misdirected \|/);
  }, 60_000);

  it('exits 1 and varies nothing where the procedure itself fails', async () => {
    const { code, out } = await firedrill(
      'drill',
      fileOf('bad.yaml', { resolve: [{ id: 'no', run: 'true' }] }),
      ...common,
    );
    expect([code, out.includes('Nothing was varied')]).toEqual([1, true]);
  }, 60_000);

  it.each([
    [[], 'drill needs a scenario'],
    [['swarm'], 'has no procedure to drill'],
    [['scn1-a-systemd', '--for', '0s'], 'leaves no time'],
  ])('rejects %j', async (words, message) => {
    const { code, err } = await firedrill('drill', ...words);
    expect([code, err.includes(message)], err).toEqual([64, true]);
  });
});
