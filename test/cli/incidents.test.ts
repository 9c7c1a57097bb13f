import { beforeAll, describe, expect, it } from 'vitest';
import { answerOf, readAnswer } from '../../src/campaign/workers/bullmq/job.ts';
import { runEnding } from '../../src/cli/run/ending.ts';
import { scenarioNamed } from '../../src/plan/incident-names.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { painter } from '../../src/report/paint.ts';
import { runCourse } from '../../src/report/run-course.ts';
import { runVerdicts } from '../../src/report/run-table.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { type Job, selectJobs } from '../../src/scenarios/selection/select.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { scenarioRemedy } from '../../src/scenarios/selection/topics.ts';
import { firedrill } from '../support/firedrill.ts';

function jobsOf(name: string): Job[] {
  const seeds = { kind: 'range', from: 1, to: 1 } as const;
  const source = ownScenarios(readShelf({ named: [name], only: true }, () => {}));
  return selectJobs({ scenarios: [name], system: null, variant: null, without: null, seeds }, seeds, source);
}

describe('names and topics', { timeout: 120_000 }, () => {
  it.each([
    ['quorum-loss', 'view-started'],
    ['clock-skew', 'clock-epoch-expired'],
    ['torn-writes', 'torn-append-found'],
    ['disk-full', 'checkpoint-no-space'],
  ])('%s is one run of Kimberlite that must reach %s', (name, point) => {
    const plan = { system: 'kimberlite', variant: 'safe', mustReach: expect.arrayContaining([point]) };
    expect(jobsOf(name)).toMatchObject([{ plan }]);
  });

  it("a user's scenario keeps the name of an incident", () => {
    expect(scenarioNamed('disk-full', ['disk-full'])).toBe('disk-full');
  });

  it('an unknown name suggests an incident, or scenarios on its topic', () => {
    const entries = [
      { id: 'one', system: 'log', title: 'A disk is slow' },
      { id: 'two', system: 'log', title: 'A certificate has expired' },
    ];
    expect(scenarioRemedy('torn-write', entries)).toContain('did you mean torn-writes?');
    expect(scenarioRemedy('old-certificates', entries)).toMatch(/topic:\n +two \(log\): A certificate has expired$/);
  });

  it('list keeps the scenarios that have all words', async () => {
    const { out } = await firedrill('list', 'Torn', 'writes', 'kimberlite', '--json');
    expect(JSON.parse(out)).toMatchObject([{ id: 'ts6-cause2-torn-write' }]);
  });
});

describe('the course of a run', () => {
  let result: RunResult;
  beforeAll(async () => {
    ({ result } = await runPlan(jobsOf('quorum-loss')[0]!.plan, { recording: false }));
  }, 120_000);
  const shown = (changes: Partial<RunResult> = {}): string =>
    runCourse({ ...result, ...changes }, result.course!, '', 80);

  it('goes from the fault to the invariants', () => {
    expect(shown()).toMatch(
      /Kimberlite.*crash on node2.*QuorumLost.*node2\$ systemctl start.*recovered.*commit_number ≤ op_number/s,
    );
  });

  it('is the screen of a passed run, without the ids of properties', async () => {
    const runs = [{ result, expected: true, wallMs: 0, bundle: null, again: '' }];
    const ending = runEnding(runs, new Map(), { exitCode: 0, isOnlyBlock: false }, { colour: false });
    const screen = `${shown()}\n\n${runVerdicts(runs, painter(false), 80, () => true)}${ending}`;
    expect(screen).not.toContain('INV-');
    await expect(screen).toMatchFileSnapshot('../report/screens/snapshots/run-passed.txt');
  });

  it('claims nothing that the run did not show', () => {
    expect(shown({ verdict: 'failed', alertToRecoveryUs: -1 })).not.toMatch(/held|recovered/);
    const course = { ...result.course!, checked: ['INV-ONE-LEADER'] };
    const verbose = runCourse(result, course, '', 80, true);
    expect(verbose).toContain('INV-ONE-LEADER');
    expect(verbose).not.toContain('INV-COMMIT-LE-OP');
  });

  it('fits a screen, however many steps there are', () => {
    const text = shown({ commands: Array.from({ length: 10 }, () => result.commands).flat() });
    expect(text).toContain('more left out');
    expect(text.split('\n').length).toBeLessThanOrEqual(30);
    expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
  });

  it('comes back whole from a worker on another machine', () => {
    const answer = answerOf([{ result, wallMs: 1 }], { firedrill: '1', build: 'a' });
    const { course, firstFaultUs } = result;
    expect(readAnswer(answer)).toMatchObject({ runs: [{ result: { course, firstFaultUs } }] });
  });
});
