import { describe, expect, it } from 'vitest';
import { HOST } from '../../../src/cluster/offload/layout.ts';
import { JOB_MARKS } from '../../../src/cluster/offload/pipeline/job.ts';
import { drawPlan } from '../../../src/cluster/offload/random.ts';
import { MUTANTS } from '../../../src/cluster/offload/rules.ts';
import { OFFLOAD } from '../../../src/cluster/offload/system.ts';
import { failsAsNamed } from '../../../src/commands/selfcheck/hunt.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { nameMistakes } from '../../../src/scenarios/format/plan-names.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { MINUTE } from '../../../src/sim/time.ts';
import { RECORD } from '../../../src/sim/trace.ts';
import { deployed, fault, outcome, rehearsal, run } from './kit.ts';

describe('the pipeline as it is deployed', () => {
  it.each(JOB_MARKS)('a crash of Spark at %s duplicates only between commit and watermark', async (mark) => {
    const wanted = mark === 'snapshot-committed' ? 'INV-NO-DUP' : 'passed';
    expect(await outcome(deployed([fault('process.crash', HOST.spark, mark)]))).toBe(wanted);
  });

  const spike = { durationUs: 10 * MINUTE, params: { percent: 20_000 } };
  it.each([
    ['cold-cursor', 'INV-NO-DUP', fault('process.crash', HOST.database, 'snapshot-committed')],
    ['table-lock', 'INV-ONE-JOB', fault('spark.stall', HOST.spark, 'batch-read', { durationUs: 20 * MINUTE })],
    ['one-scheduler', 'INV-ONE-SCHED', fault('operator.run-cycle', HOST.terminal, 'batch-read')],
    ['bounded-window', 'INV-RECOVERS', fault('market.volume', HOST.feed, 'batch-read', spike)],
  ])('%s alone prevents %s', async (guard, property, blow) => {
    expect(await outcome(deployed([blow]))).toBe(property);
    expect(await outcome(deployed([blow], guard))).toBe('passed');
  });

  it('lets a slow job put the watermark back, unless the update is checked (amb-stale-writer)', async () => {
    const slow = fault('spark.stall', HOST.spark, 'snapshot-committed', { durationUs: 20 * MINUTE });
    const goesBack = async (guard: string, schema: string): Promise<boolean> => {
      const plan = { ...deployed([slow], guard), settings: { schema } };
      const { result } = await runPlan(plan, { recording: false, recordOnly: true });
      return result.findings.some(({ property }) => property === 'INV-WM-MONO');
    };
    for (const schema of ['deployed', 'history']) {
      expect([await goesBack('', schema), await goesBack('checked-update', schema)]).toEqual([true, false]);
    }
  });

  it('takes rows that are late within its buffer, and loses later ones as a known limit (amb-late-data)', async () => {
    const late = (lateUs: number) =>
      run({ ...deployed([fault('market.late', HOST.feed, 'batch-read', { params: { lateUs } })]), guardsOff: [] });
    expect((await late(4 * MINUTE)).verdict).toBe('passed');
    expect((await late(20 * MINUTE)).findings[0]).toMatchObject({
      property: 'INV-WM-COVER',
      site: 'known-limit-late-rows',
    });
  });

  it("repeats a lost executor's task within the job, and commits one of its two files", async () => {
    const lost = fault('spark.executor-lost', HOST.spark, 'file-begun');
    const plan = { ...deployed([lost]), settings: { executors: 1 } };
    const { result, records } = await runPlan(plan, { recording: true });
    const logged = records.flatMap(({ kind, text }) => (kind === RECORD.log ? [text] : [])).join('\n');
    expect(logged).toMatch(/Lost task 0.0 in stage 1.0: ExecutorLostFailure\n(.*\/data\/.*\n){1,3}.*\/metadata\//);
    expect(result.verdict).toBe('passed');
  });
});

describe('drawn plans', () => {
  it('are valid, and the same run whether recorded or not', async () => {
    for (let seed = 1; seed <= 50; seed++) expect(nameMistakes(drawPlan(seed, 'literal'))).toEqual([]);
    const plan = drawPlan(2, 'safe');
    expect((await runPlan(plan, { recording: true })).result.traceHash).toBe((await run(plan)).traceHash);
  });

  it('tell a failure as a story', async () => {
    const plan = deployed([fault('process.crash', HOST.spark, 'snapshot-committed')]);
    const explained = explainRun(OFFLOAD, await runPlan(plan, { recording: true }));
    const steps = explained?.steps.map(({ text }) => text).join('\n');
    expect(steps).toMatch(/(from the watermark .{19}).*commits a snapshot.*fault process\.crash.*\1/s);
  });

  it('refuse settings that mean nothing', () => {
    expect(nameMistakes({ ...drawPlan(1, 'safe'), settings: { scheduler: 'cron', tables: 11 } })).toMatchObject([
      { path: 'settings.scheduler', remedy: 'use systemd or prefect' },
      { path: 'settings.tables', remedy: 'give 1 to 10' },
    ]);
  });
});

describe('planted bugs', () => {
  /** Where the search for a kill begins. */
  const FIRST_SEED: Partial<Record<string, number>> = {
    'offload-error-swallowed': 3,
    'offload-retry-without-key': 3,
    'offload-every-attempt': 8,
    'offload-lock-ignored': 6,
    'offload-failure-resets': 3,
    'offload-warehouse-unsynced': 3,
    'offload-repair-from-warm': 4,
    'offload-loop-ends': 3,
    'offload-young-orphans': 28,
    'offload-rename-overwrites': 185,
    'offload-insert-unsynced': 10,
  };

  it('cover every property', () => {
    expect(MUTANTS.map(({ property }) => property)).toEqual(expect.arrayContaining(Object.keys(OFFLOAD.meanings)));
  });

  it.each(MUTANTS)('$id is killed by $property', async (mutant) => {
    const first = FIRST_SEED[mutant.id] ?? 1;
    for (let seed = first; seed < first + 400; seed++) {
      const plan = 'scenario' in mutant ? rehearsal(mutant.scenario) : drawPlan(seed, 'safe');
      if (failsAsNamed(await run({ ...plan, mutant: mutant.id }), mutant))
        return expect(await outcome(plan)).toBe('passed');
    }
    expect.unreachable('it survives');
  });
});
