import { describe, expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { pointsOf } from '../../../src/plan/crash-points.ts';
import { fromStoredMarks } from '../../../src/plan/facts/stored.ts';
import { readPlan } from '../../../src/plan/plan-file.ts';
import { risksOf } from '../../../src/replicated/copies/risks.ts';
import { valuesIn } from '../../../src/replicated/copies/scan.ts';
import { RiskRuns } from '../../../src/replicated/search/risk-runs.ts';
import { ExerciseSum } from '../../../src/report/exercised.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { program } from '../node/programs.ts';
import { compiled } from './kit.ts';

it.each(['latin1', 'hex', 'base64'] as const)('values are found in %s, at any alignment', (encoding) => {
  for (const lead of ['', '.', '..']) {
    const bytes = Buffer.from(Buffer.from(`${lead}v101,v1147;v9 v099`).toString(encoding));
    expect(valuesIn(bytes, 200).map(({ value }) => value)).toEqual([101, 114]);
  }
});

const ADAPTER = `import { connect } from 'node:net';
  async function call({ signal }, line) {
    let text = '';
    for await (const part of connect({ host: 'a', port: 7000, signal }).end(line + '\\n')) text += part;
    if (!text.endsWith('\\0')) throw new Error('no answer');
    return text.split('\\n').slice(0, -1);
  }
  export const list = (request) => call(request, '');
  export const add = async (request) => void (await call(request, request.value));
  export const put = async (request) => void (await call(request, request.key + '=' + request.value));
  export const get = async (request) => (await list(request)).findLast((line) => line.startsWith(request.key + '='))?.split('=')[1] ?? null;`;

describe('a store in C', () => {
  const root = compiled({ store: ['late-store.c', '-g', '-O1', '-static'] });

  const storeOf = (mode: string, kind: string) =>
    systemOf(
      defineSystem({
        root,
        services: { a: { command: ['./store', mode] } },
        workload: {
          kind,
          ...(kind === 'key-value' && { cas: false }),
          clients: 1,
          everyMs: 100,
          adapter: program(ADAPTER),
        },
        faults: ['host.power-loss'],
        durationMs: 800,
      }),
    );

  /** A run without faults, and the plan that the search derives from it. */
  async function passedRun(mode: string, kind = 'set') {
    const system = await storeOf(mode, kind);
    const run = (plan, recording = false) => runOn(system, plan, { recording });
    const { result } = await run({ ...system.draw(1), faults: [] });
    expect(result.verdict).toBe('passed');
    const source = new RiskRuns(1e6);
    for (let count = 0; count < 5; count++) source.learn({ ...result, plan: () => result.plan });
    return { result, run, derived: Array.from({ length: 5 }, () => source.derive() ?? []).flat() };
  }

  it('that answers before it syncs its mapping loses a key in the derived run, and passes it when fixed', async () => {
    const { result, run, derived } = await passedRun('mapped', 'key-value');
    expect([risksOf(result), derived.length]).toEqual([[{ moment: 'answer', file: '' }], 3]);
    expect(readPlan(derived[0]).kind).toBe('plan');
    expect((await run(derived[0])).result.property).toBe('INV-WORKLOAD');

    const fixed = await passedRun('correct', 'key-value');
    expect(fixed.derived).toEqual([]);
    expect((await fixed.run(derived[0])).result).toMatchObject({ verdict: 'passed', faultsFired: ['at-risk-0'] });
  });

  it('gets one run for each crash point of a missing sync that no run has hit', async () => {
    const { result } = await passedRun('correct');
    const source = new RiskRuns(1e6);
    const learn = (...marks: string[]) =>
      source.learn({
        ...result,
        ...fromStoredMarks(marks.map((mark) => [`work:${mark}`, 1])),
        plan: () => result.plan,
      });
    const points = ['a power-keeps-rename', 'b power-undoes-rename', 'c kill'].map((point) => `point ${point}`);
    learn(...points);
    learn(...points, 'tried b power-undoes-rename');
    const plan = source.derive()!;
    expect([plan.crashTable?.from, readPlan(plan).kind, source.derive()]).toEqual([
      'a power-keeps-rename',
      'plan',
      null,
    ]);
  });

  it('that empties its file for a moment loses the values, and a recorded run says what removed them', async () => {
    const { result, run, derived } = await passedRun('emptied');
    expect(risksOf(result)).toContainEqual({ moment: 'removal', file: 'lines' });
    const failed = await run(derived[0], true);
    expect(failed.result.findings[0]!.site).toBe('lost');
    expect(failed.records.find(({ event }) => event?.type === 'value-life')!.event).toMatchObject({
      node: 'a',
      copies: [{ host: 0, path: '/app/lines', endedBy: 'truncation' }],
    });
    expect((await run(derived[0])).result.traceHash).toBe(failed.result.traceHash);
  });

  it('that never syncs its mapping shows no value, and is still known to have had the lost one on no disk', async () => {
    const system = await storeOf('never-synced', 'set');
    const recorded = await runOn(system, { ...system.draw(1), faults: [] }, { recording: true });
    const { facts } = explainRun(system, recorded)!.brief!;
    expect(facts[0]).toMatch(/^v\d+ was durable on 0 of 1 disk when it was acknowledged/);
  });

  it('whose values cannot be seen raises no suspicion, and the summary says so', async () => {
    const { result, derived } = await passedRun('scrambled');
    expect(derived).toEqual([]);
    expect(new ExerciseSum().add(result).result().lines.join('\n')).toMatch(/^Values: only 0 of \d+ acknowledged/m);
  });

  it('has a site for each inlined caller', async () => {
    const { result } = await passedRun('correct');
    const writesIn = (each) => [...pointsOf(each).sites.values()].filter((words) => words.startsWith('write')).sort();
    expect(writesIn(result)).toEqual([
      expect.stringMatching(/ save < compact < main$/),
      expect.stringMatching(/ save < main$/),
    ]);
  });
});
