import { describe, expect, it } from 'vitest';
import { serialisedPlan } from '../../src/campaign/settle/second-run.ts';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import { untriedCrashPoints } from '../../src/commands/gate/rules/rules.ts';
import type { System } from '../../src/engine/system.ts';
import { validateFault } from '../../src/faults/kinds.ts';
import { defineSystem, explore } from '../../src/library/node.ts';
import { CrashPointSum } from '../../src/plan/crash-point-sum.ts';
import { isAtSite, pointsOf, SWEEP } from '../../src/plan/crash-points.ts';
import { fromStoredMarks } from '../../src/plan/facts/stored.ts';
import { presentPlan } from '../../src/plan/older-files/plans.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { countsAsTried } from '../../src/plan/tried.ts';
import { crashPointLines } from '../../src/report/crash-points.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { mixString } from '../../src/sim/mix.ts';
import { plainName } from '../../src/system/code/callers.ts';
import type { Outcome } from '../../src/system/definition/definition.ts';
import { kindOfFile, withoutDispatch } from '../../src/system/faults/crash-points/sites.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { alone, handOn } from '../campaign/searches.ts';
import { logWith } from '../fixtures/linux/storage/system.mjs';
import { compiled } from '../programs/linux/kit.ts';
import { program } from '../programs/node/programs.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const timeout = 600_000;
const resultOf = async (system: System, plan: RunPlan) => (await runOn(system, plan, { recording: false })).result;

function planWith(system: System, params: FaultPlan['params'], kind = SWEEP): RunPlan {
  const place = { trigger: { kind: 'at', atUs: 0 }, target: { kind: 'hosts', hosts: [0] }, durationUs: 0 } as const;
  return { ...system.draw(1), faults: [{ ...place, label: 'points', kind, params }] };
}

/** It replaces a file in four asynchronous calls. */
const SAVER = `import fs from 'node:fs/promises';
  for (;;) {
    await fs.writeFile('new', '1', { flush: true }).then(() => fs.rename('new', 'count')).catch(({ code }) => console.log(code));
    await new Promise((done) => setTimeout(done, 200));
  }`;
const saver = (more: object) =>
  preparePrograms('saver', { services: { s: program(SAVER) }, durationMs: 500, faultMsMax: 100, ...more });

it.each([
  ['/data/wal/0000000000000001-00000000000000af.wal', '/data/wal/*.wal'],
  ['/data/log.ff', '/data/log.*'],
  ['/data/north/snap/db', '/data/*/snap/db'],
  ['/data/tmpqzkwxy', '/data/tmp*'],
  ['/data/currentEpoch.tmp', '/data/currentEpoch.tmp'],
  ['/data/obs/xKTbqWzR/', '/data/obs/*'],
])('%s is a file of the kind %s', (path, kind) => {
  expect(kindOfFile(path, new Set(['north']))).toBe(kind);
});

it.each([
  ['save.constprop.0.isra.0', 'save'],
  ['main.(*Log).Save.func2.1', 'main.(*Log).Save'],
  ['_ZN7rocksdb3log6Writer9AddRecordERKNS_5SliceE', 'rocksdb::log::Writer::AddRecord'],
  ['_ZN5store3Log4save17h0123456789abcdefE', 'store::Log::save'],
  ['_RNvNtCs1a2B3c_5store3log4save', 'store::log::save'],
])('the symbol %s has the name %s in every build', (symbol, name) => {
  expect(plainName(symbol)).toBe(name);
});

it('a handler is one site, whichever loop of its type has called it', () => {
  const stackIn = (loop: string) => [
    'db.(*Tx).Commit',
    ...['saveVote', 'onVote', loop, 'run'].map((name) => `raft.(*Node).${name}`),
  ];
  expect(withoutDispatch(stackIn('follow'))).toEqual(stackIn('lead').toSpliced(3, 1));
  const functions = ['sync_path', 'replace', 'compact', 'main'];
  expect(withoutDispatch(functions)).toEqual(functions);
});

describe('the crash points of a small log', { timeout }, () => {
  const root = compiled({ log: ['-O1', '../storage/log.c'] });
  const rebuilt = compiled({ log: ['-O1', '-falign-functions=256', '-no-pie', '../storage/log.c'] });

  it('are written into the plan, which gives the same run, also after a rebuild', async () => {
    const system = await preparePrograms('log', logWith('', { root }));
    const first = await resultOf(system, planWith(system, { hits: 20, within: 32 }));
    const hits = first.plan.faults.filter(isAtSite);
    expect([first.verdict, hits.length]).toEqual(['passed', 20]);
    expect([...pointsOf(first).sites.values()]).toContain('fsync of snap in sync_path < recover < main');
    const again = await resultOf(system, serialisedPlan(first.plan));
    expect([again.traceHash, again.plan]).toEqual([first.traceHash, first.plan]);
    const other = await resultOf(await preparePrograms('log', logWith('', { root: rebuilt })), first.plan);
    expect(other.faultsFired).toEqual(first.faultsFired);
  });

  it('shrink to the one that matters, and the failure names its function', async () => {
    const system = defineSystem(logWith('overwrite-in-place', { root }));
    const { message } = await explore(system, { shrinkRuns: 30, shrinkMs: timeout, reports: false }).catch(
      (error) => error,
    );
    expect(message).toMatch(/Shrunk from \d+ faults to 1\b/);
    expect(message).toMatch(/is lost [\w ]+ the \w+ of snap\/\w+ in .*compact/);
  });
});

describe('the crash points of a Node program', { timeout }, () => {
  it('give the same run from the plan, also if the sweep has waited for a node with its role', async () => {
    const server = `import http from 'node:http';
      let role = 'follower';
      setTimeout(() => (role = 'leader'), 900);
      http.createServer((_, response) => response.end(role)).listen(80);`;
    const state = { port: 80, path: '/', read: ({ text }: { text: string }) => ({ role: text }) };
    const services = { s: program(server + SAVER) };
    const system = await saver({ faults: ['process.crash'], services, state, durationMs: 2_000 });
    const plan = planWith(system, { hits: 1, within: 1 });
    const target = { kind: 'role', role: 'primary', index: 0 } as const;
    const first = await resultOf(system, { ...plan, faults: [{ ...plan.faults[0]!, target }] });
    expect(first.plan.faults.filter(isAtSite)).toMatchObject([{ params: { armedAt: expect.any(String) } }]);
    expect((await resultOf(system, serialisedPlan(first.plan))).traceHash).toBe(first.traceHash);
  });

  it('are told apart by the call before, and keep to the faults of the definition', async () => {
    const system = await saver({ faults: ['process.crash'] });
    const result = await resultOf(system, planWith(system, { hits: 8, within: 4 }));
    expect([...pointsOf(result).sites.values()]).toContain('fsync of new, after the write of new');
    expect(new Set(result.plan.faults.filter(isAtSite).map(({ kind }) => kind))).toEqual(
      new Set(['process.crash-in-call']),
    );
  });

  it.each([
    ['disk.full', 'ENOSPC'],
    ['disk.write-error', 'EIO'],
    ['disk.fsync-error', 'EIO'],
  ])('aim %s at a call that then fails', async (kind, code) => {
    const system = await saver({ faults: [kind] });
    const { subject } = await runOn(system, planWith(system, { within: 1 }), { recording: false });
    expect(subject.evidence.logs(0)).toEqual([code]);
  });

  it('go on in recoveries after the other faults, and each gets the whole timeout', async () => {
    const system = await saver({ faults: ['process.crash'], timeoutMs: 300 });
    const result = await resultOf(system, planWith(system, { hits: 25, within: 2 }));
    expect([result.verdict, result.faultsFired.length]).toEqual(['passed', 25]);
  });

  it('follow a kill before a sync with a power loss before the next sync of that file', async () => {
    const system = await saver({ faults: ['process.crash', 'host.power-loss'] });
    const { plan } = await resultOf(system, planWith(system, { hits: 2, within: 1, only: 'unfinished-sync' }));
    expect(plan.faults.filter(isAtSite)).toMatchObject([
      { kind: 'process.crash-in-call', params: { call: 'fsync', when: 'before' } },
      { kind: 'host.power-loss-in-call', params: { call: 'fsync', when: 'before', state: 'all-lost', nth: 1 } },
    ]);
  });

  it.each([
    ['xfs', false, [1, 'has ""']],
    ['xfs', true, [0, 'has "new"']],
    ['ext4', false, [1, `has ${JSON.stringify('\0\0\0')}`]],
  ])('keep a rename without its data on %s, where a sync before it is %s', async (fileSystem, flush, expected) => {
    const source = `import fs from 'node:fs';
      if (!fs.existsSync('data')) {
        fs.writeFileSync('data', 'old', { flush: true });
        fs.fsyncSync(fs.openSync('.'));
        await new Promise((done) => setTimeout(done, 200));
        fs.writeFileSync('next', 'new', { flush: ${flush} });
        fs.renameSync('next', 'data');
      }
      console.log('has', JSON.stringify(fs.readFileSync('data', 'utf8')));
      setInterval(() => {}, 1000);`;
    const system = await saver({ services: { s: program(source) }, fileSystem });
    const crashTable = {
      label: 'points',
      from: '',
      open: {},
      tries: {},
      usualTries: 0,
      takesUnseen: false,
      revisits: 0,
    };
    const { plan } = await resultOf(system, { ...planWith(system, { hits: 1 }), crashTable });
    const { subject } = await runOn(system, serialisedPlan(plan), { recording: false });
    expect([plan.faults.filter(isAtSite).length, subject.evidence.logs(0)[0]]).toEqual(expected);
  });

  it('undo a rename that a later sync of another file has left unsynced', async () => {
    const source = `import fs from 'node:fs';
      if (fs.existsSync('done')) console.log(fs.readFileSync('done', 'utf8'), fs.existsSync('data'));
      else {
        await new Promise((done) => setTimeout(done, 200));
        for (const name of ['new', 'done']) fs.writeFileSync(name, 'no', { flush: true });
        fs.fsyncSync(fs.openSync('.'));
        fs.renameSync('new', 'data');
        fs.writeFileSync('done', 'ok', { flag: 'r+', flush: true });
      }
      setInterval(() => {}, 1000);`;
    const system = await saver({ services: { s: program(source) }, fileSystem: 'posix' });
    const crashTable = {
      label: 'points',
      from: '',
      open: {},
      tries: {},
      usualTries: 0,
      takesUnseen: false,
      revisits: 0,
    };
    const { plan } = await resultOf(system, { ...planWith(system, { hits: 2 }), crashTable });
    const { subject } = await runOn(system, serialisedPlan(plan), { recording: false });
    expect([plan.faults.filter(isAtSite).length, subject.evidence.logs(0)[0]]).toEqual([1, 'ok false']);
  });

  it.each([
    ['host.power-loss-at-sync', 'is lost before a sync of /app/new'],
    ['process.crash-in-write', 'is lost in the middle of a write to /app/new'],
  ])('leave the stored plans with %s working', async (kind, line) => {
    const source = `import fs from 'node:fs';
      setInterval(() => fs.writeFileSync('new', 'x'.repeat(10000), { flush: true }), 200);`;
    const system = await saver({ services: { s: program(source) } });
    const plan = presentPlan(planWith(system, { file: mixString(0, '/app/new') >>> 1, nth: 2 }, kind));
    const { result, records } = await runOn(system, plan, { recording: true });
    expect(result.faultsFired).toEqual(['points']);
    expect(records.map(({ text }) => text).join('\n')).toContain(line);
  });

  it('leave the first boot alone if the definition says so', async () => {
    const firstOpen = async (more: object) => {
      const system = await saver({ faults: ['process.crash'], ...more });
      const { plan } = await resultOf(system, planWith(system, { within: 1 }));
      return Number(plan.faults[0]!.params['time']);
    };
    expect(await firstOpen({})).toBeLessThan(150_000);
    expect(await firstOpen({ bootMs: 150 })).toBeGreaterThan(150_000);
  });

  it('prove nothing without a hit, and need a site for a chosen state', async () => {
    const system = await saver({});
    expect((await resultOf(system, planWith(system, { hits: 0 }))).reason).toBe('vacuous');
    const [fault] = planWith(system, { state: 'torn' }, 'host.power-loss-in-call').faults;
    expect(validateFault(fault!, system.faults)).toContain('needs a site');
  });
});

describe('the table', () => {
  const reached = [
    ['work:site a fsync of log in save', 9],
    ['work:point a kill', 9],
    ['work:point a power-after', 9],
    ['work:tried a kill', 1],
    ['work:tried a kill power-after', 1],
  ] as const;
  const aimOf = (table, name: string) => table.derive(name)?.crashTable?.from;

  it('goes for the open point, also in the next campaign, and gives up one that is gone', async () => {
    const system = await saver({ faults: ['process.crash'] });
    const newTable = () => alone(system.generators!.find(({ name }) => name === 'crash-points')!.derivers!()[0]!);
    const lesson = { verdict: 'passed', reason: '', property: '', derived: undefined, plan: () => system.draw(1) };
    const first = newTable();
    first.learn({ ...lesson, ...fromStoredMarks(reached) });
    const next = newTable();
    handOn(first.targets, next.targets);
    expect([aimOf(first, 'crash-1'), aimOf(first, 'crash-2')]).toEqual(['a power-after', undefined]);
    const aims = ['crash-1', 'crash-2', 'crash-3'].map((derived) => {
      const aim = aimOf(next, derived);
      next.learn({ ...lesson, derived, reached: [] });
      return aim;
    });
    expect(aims).toEqual(['a power-after', 'a power-after', 'a kill']);
  });

  it('returns to the hits of a run that an accepted failure has cut short, with fewer hits', async () => {
    const system = await saver({ faults: ['process.crash'] });
    const table = alone(system.generators!.find(({ name }) => name === 'crash-points')!.derivers!()[0]!);
    const lesson = { verdict: 'failed', reason: '', property: 'INV-NO-EXCEPTION', plan: () => system.draw(1) };
    const hitsOf = (name: string) => table.derive(name)?.faults.at(-1)?.params['hits'];
    const all = fromStoredMarks([...reached, ['work:tried a power-after', 9]]);
    table.learn({ ...lesson, derived: undefined, ...all, isAccepted: true });
    expect(hitsOf('crash-1')).toBeGreaterThan(5);
    table.learn({ ...lesson, derived: 'crash-1', ...all, isAccepted: true });
    expect(hitsOf('crash-2')).toBe(5);
    table.learn({ ...lesson, derived: 'crash-2', ...all });
    expect(hitsOf('crash-3')).toBeUndefined();
  });

  it.each([
    ['an accepted failure', { verdict: 'failed', isAccepted: true }, [], 0],
    ['an accepted failure after the last reads', { verdict: 'failed', isAccepted: true }, ['3 of 3'], 1],
    ['a failure that is not accepted', { verdict: 'failed' }, [], 1],
    ['a pass in which no member was read back', { verdict: 'passed' }, ['0 of 3'], 0],
  ])('counts the hits and overlaps of %s', (_, ending, counts, tried) => {
    const readBack = counts.map((count) => [`work:total read back ${count}`, 1] as const);
    const marks = [...reached, ...readBack, ['work:overlap election process.crash leader', 1] as const];
    const { crashPoints, overlaps } = new ExerciseSum()
      .add({ ...ending, ...fromStoredMarks(marks), acknowledged: 1 })
      .result();
    expect([crashPoints?.tried, overlaps?.pairs ?? 0]).toEqual([tried, tried]);
  });

  it.each([
    ['calls fail', true, ({ fail }: Outcome) => fail('known')],
    ['calls fail later', true, async ({ fail }: Outcome) => fail(await 'known')],
    ['throws', false, () => expect.unreachable()],
    ['rejects', false, async () => expect.unreachable()],
  ])('an accepted run whose atEnd %s counts as tried: %s', async (_, isTried, atEnd) => {
    const system = await saver({ atEnd });
    const result = await resultOf(system, { ...system.draw(1), faults: [] });
    expect([result.property, countsAsTried({ ...result, isAccepted: true })]).toEqual(['INV-AT-END', isTried]);
  });

  it('is reported with what is left, and a policy can demand a share', () => {
    const sum = new CrashPointSum();
    sum.add({ ...fromStoredMarks(reached), verdict: 'passed' });
    sum.add({ ...fromStoredMarks([...reached, ['work:tried a power-after', 1]]), verdict: 'inconclusive' });
    expect(crashPointLines(sum.result(), 3)).toEqual([
      'Files: 1 of 2 crash points tried, at the one file call (site) that some run reached, and one sequence of two faults on one host',
      'Not tried: fsync of log in save: a power loss after it',
    ]);
    const system = { id: 'log', runs: 2, faultsFired: 2, isRandom: true, noWork: '', crashPoints: sum.result() };
    expect(untriedCrashPoints(0.5, [system])).toEqual([]);
    expect(untriedCrashPoints(0.6, [system])[0]).toContain(
      'log: 1 of 2 crash points tried, and the policy demands 60%',
    );
    expect(untriedCrashPoints(0.5, [{ ...system, crashPoints: undefined }])[0]).toContain('no run reached');
  });
});

describe('the commands', { timeout }, () => {
  const project = () =>
    userProject({
      'saver.js': SAVER,
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
        export default defineSystem({ name: 'saver', services: { s: new URL('saver.js', import.meta.url) },
          faults: ['process.crash', 'host.power-loss'], durationMs: 500 });`,
      'firedrill.gate.yaml': `{version: 1, name: test, inconclusive_max: 50%, random: {seeds: 6}, coverage: {crash_points: 70%}}`,
    });

  it('run crash-points ends when all are tried', async () => {
    const { code, out, err } = await inProcess(
      project(),
      'run',
      '--verbose',
      'crash-points',
      '--seeds',
      '1..2',
      '--jobs',
      '1',
    );
    expect(out, err).toMatch(/Files: (\d\d) of \1 crash points tried/);
    expect(code).toBe(0);
  });

  it('a gate makes the same runs with any number of jobs', REPETITION, () => {
    const folder = project();
    const exercisedWith = (jobs: string) => {
      const { code, out, err } = firedrillIn(folder, 'gate', '--commit', 'a'.repeat(40), '--jobs', jobs, '--json');
      expect(code, out + err).toBe(0);
      return JSON.parse(out).exercised;
    };
    const alone = exercisedWith('1');
    expect(alone.runs).toBeGreaterThan(6);
    expect(exercisedWith('2')).toEqual(alone);
  });
});
