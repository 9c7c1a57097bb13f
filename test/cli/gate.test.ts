import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'junit2json';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ownCommit } from '../../src/campaign/commit.ts';
import { Pool } from '../../src/campaign/workers/pool.ts';
import { type GateContext, type GateOptions, gate } from '../../src/cli/gate/gate.ts';
import { type Attestation, attestationText, readAttestation } from '../../src/commands/gate/attestation.ts';
import { readGateConfig } from '../../src/commands/gate/config.ts';
import { Estimate } from '../../src/commands/gate/estimate.ts';
import { withNews } from '../../src/commands/gate/news.ts';
import { gateSeed } from '../../src/commands/gate/runs.ts';
import type { ReportModel } from '../../src/report/model.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import type { ScenarioSource } from '../../src/scenarios/selection/scenario-source.ts';
import { inProcess } from '../support/in-process.ts';
import { progressOf } from '../support/progress.ts';
import { userProject } from '../support/user-project.ts';
import { fakeEngine, fakeSource, listen } from './kit.ts';

const PAGES = { ids: [], page: () => null };
const SURROUNDINGS: GateContext = {
  today: '2026-11-21',
  startedAt: '2026-11-21T00:00:00.000Z',
  commit: { commit: 'c0ffee', dirty: true },
};

/** The fake scenarios, and others by the names of what `fakeRunPlan` does with them. */
const source: ScenarioSource = {
  list: () => [...fakeSource.list(), ...['fake-broken', 'fake-crash'].map((id) => ({ ...fakeSource.list()[2]!, id }))],
  plan: fakeSource.plan,
};

interface Tried {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly folder: string;
}

async function tryGate(policy: string, changes: Partial<GateOptions> = {}): Promise<Tried> {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-gate-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, 'gate.yaml');
  writeFileSync(file, policy);
  const options: GateOptions = {
    policy: file,
    baseline: null,
    commit: null,
    configFrom: null,
    configSchema: false,
    out: join(folder, 'out'),
    jobs: 1,
    json: false,
    ...changes,
  };
  const heard = listen({ isVerbose: true });
  const code = await gate(options, heard, fakeEngine({ source }), PAGES, SURROUNDINGS);
  return { code, out: heard.out, err: heard.err, folder };
}

const HEAD = 'version: 1\nname: a test\nscenarios:\n  seeds: 2\n  names: ';

describe('firedrill gate', () => {
  it('opens, and attests what it tried', async () => {
    const { code, out, folder } = await tryGate(`${HEAD}[fake-loses, fake-raft]\n`);
    expect(code, out).toBe(0);
    expect(out).toMatch(/\ngate PASSED: .*"a test"\n$/);
    expect(out).toContain('not the shipped binary');
    const path = join(folder, 'out', 'attestation.json');
    const attestation = readAttestation(path);
    const from = gateSeed('c0ffee', 1_000_000);
    expect(attestation).toMatchObject({
      verdict: 'passed',
      ...ownCommit(),
      budget: 'restricted',
      profiles: ['intended'],
      seeds: { from, rehearsals: 2, drawn: 0 },
      totals: { runs: 6, passed: 4, failed: 2, unexpected: 0 },
    });
    expect(attestation.note).toContain('no signature');
    expect(attestation.plans.hashes).toHaveLength(6);
    writeFileSync(path, readFileSync(path, 'utf8').replace('"passed"', '"failed"'));
    expect(() => readAttestation(path)).toThrow('the hash does not match');
  });

  it('stays shut with its reasons in the report, in JUnit and in the exit code', async () => {
    const { code, out, folder } = await tryGate(`${HEAD}[fake-broken, fake-loses]\n`);
    expect(code).toBe(1);
    expect(out).toMatch(
      /unexpected-failure: scenario fake-broken: INV-DURABLE-ACK @ [\s\S]*npx firedrill replay.*\ngate FAILED/,
    );
    const junit = await parse(readFileSync(join(folder, 'out', 'junit.xml'), 'utf8'));
    expect(junit).toMatchObject({ failures: 2 });
    expect(readFileSync(join(folder, 'out', 'annotations.txt'), 'utf8')).toMatch(
      /^::error title=gate%3A unexpected-failure/,
    );
    expect(readFileSync(join(folder, 'out', 'summary.md'), 'utf8')).toContain('## Gate: failed');
  });

  it('prints a failure once when it is found, and repeats only a sample of its later runs', async () => {
    const runs = vi.spyOn(Pool.prototype, 'runOne');
    onTestFinished(() => runs.mockRestore());
    const { err } = await tryGate(`${HEAD.replace('seeds: 2', 'seeds: 20')}[fake-broken]\n`);
    expect(err.match(/^failure in scenario fake-broken, .*\n {2}replay: /gm)).toHaveLength(1);
    // The first failure, and two of the other nineteen.
    expect(runs).toHaveBeenCalledTimes(20 + 1 + 2);
  });

  it('says which failures the last gate did not have', async () => {
    const first = await tryGate(`${HEAD}[fake-broken]\n`);
    const out = join(first.folder, 'out');
    expect(first.out).toContain('    new (there is no earlier gate to compare with)\n');
    expect((await tryGate(`${HEAD}[fake-broken]\n`, { out })).out).toContain('    known: the last gate failed');
    expect((await tryGate(`${HEAD}[fake-loses]\n`, { out })).code).toBe(0);
    expect((await tryGate(`${HEAD}[fake-broken]\n`, { out })).out).toContain('    new\n');
    expect(readFileSync(join(out, 'summary.md'), 'utf8')).toContain('**unexpected** new');
  });

  it('tells unused waivers, and what is new beside the baseline', async () => {
    const unused = await tryGate(
      `${HEAD}[fake-broken]\nwaivers:\n  - {scenario: fake-broken, signature: INV-DURABLE-ACK @ x, owner: o, reason: r, expires: 2027-01-01}\n`,
    );
    expect(unused.out).toContain('waiver-unused');
    const first = await tryGate(`${HEAD}[fake-raft]\n`);
    const baseline = join(first.folder, 'out', 'attestation.json');
    const second = await tryGate(`${HEAD}[fake-raft, fake-loses]\nbaseline: {}\n`, { baseline });
    expect(second.out).toContain('new-failure: fake-loses: INV-DURABLE-ACK');
    expect(second.code).toBe(1);
  });

  it('compares with a baseline only where the policy says how, and only with one that passed', async () => {
    const passed = await tryGate(`${HEAD}[fake-raft]\n`);
    const failed = await tryGate(`${HEAD}[fake-broken]\n`);
    const attestation = ({ folder }: Tried): string => join(folder, 'out', 'attestation.json');
    await expect(tryGate(`${HEAD}[fake-raft]\n`, { baseline: attestation(passed) })).rejects.toThrow(
      /no key baseline[\s\S]*add baseline: \{\}/,
    );
    const policy = `${HEAD}[fake-raft]\nbaseline: {}\n`;
    await expect(tryGate(policy, { baseline: attestation(failed) })).rejects.toThrow('did not pass');
    const path = join(passed.folder, 'bare.json');
    const { baseline: _, ...bare } = readAttestation(attestation(passed));
    writeFileSync(path, attestationText(bare as Attestation));
    await expect(tryGate(policy, { baseline: path })).rejects.toThrow('no baseline');
    expect((await tryGate(policy, { baseline: attestation(passed) })).code).toBe(0);
  });

  it('says before it runs anything that its folder cannot be written', async () => {
    const out = join(mkdtempSync(join(tmpdir(), 'firedrill-gate-')), 'a-file');
    onTestFinished(() => rmSync(dirname(out), { recursive: true, force: true }));
    writeFileSync(out, 'mine');
    await expect(tryGate(`${HEAD}[fake-crash]\n`, { out })).rejects.toThrow(/cannot write into .*a-file.*not a folder/);
    expect(readFileSync(out, 'utf8')).toBe('mine');
  });

  it('keeps its verdict when a report cannot be written, and then writes no attestation', async () => {
    const out = mkdtempSync(join(tmpdir(), 'firedrill-gate-'));
    onTestFinished(() => rmSync(out, { recursive: true, force: true }));
    mkdirSync(join(out, 'summary.md'));
    const { code, out: said, err } = await tryGate(`${HEAD}[fake-broken]\n`, { out, json: true });
    expect(code).toBe(64);
    expect(JSON.parse(said)).toMatchObject({ verdict: 'failed', exitCode: 1 });
    expect(err).toContain('cannot write');
    const left = readdirSync(out).filter((name) => name !== 'runs');
    expect(left.sort()).toEqual(['junit.xml', 'report.json', 'summary.md']);
  });

  it('shows a drawn run again by a line that does, or by none', async () => {
    const { folder } = await tryGate('version: 1\nname: a\nrandom: {seeds: 3, strategies: [uniform, portfolio]}\n');
    const { runs } = JSON.parse(readFileSync(join(folder, 'out', 'report.json'), 'utf8')) as ReportModel;
    const lines = runs.map(({ replay }) => replay.replace(/\d+$/, 'N'));
    expect(lines.filter((line) => line === 'npx firedrill run swarm --seed N')).toHaveLength(3);
    const others = lines.filter((line) => !line.startsWith('npx firedrill run'));
    expect(others).toHaveLength(3);
    expect(others.filter((line) => line !== '')).toEqual([expect.stringMatching(/^npx firedrill replay \S+\.json$/)]);
  });

  it('asks for a name of what it tried where there is no commit', async () => {
    const { out } = await tryGate(`${HEAD}[fake-raft]\n`, { commit: 'unknown' });
    expect(out).toContain('--commit NAME');
  });

  it('a canary that nothing finds keeps it shut', async () => {
    const { code, out } = await tryGate(`${HEAD}[fake-raft]\ncanaries: {mutants: [ack-before-sync], seeds_max: 1}\n`);
    expect(out).toContain('canary-survived: the mutant ack-before-sync was not found');
    expect(code).toBe(1);
  });

  it('exits 70 where a run was lost', async () => {
    const { code, out } = await tryGate(`${HEAD}[fake-crash]\n`);
    expect(out).toContain('lost-run: scenario fake-crash, seed');
    expect(code).toBe(70);
  });

  it('seeds derive from the commit', () => {
    expect(gateSeed('a', 1_000)).toBe(gateSeed('a', 1_000));
    expect(gateSeed('a', 1_000)).not.toBe(gateSeed('b', 1_000));
  });
});

describe('a configuration fails by what happens', () => {
  /** What the first probe says that does not pass; '' when the first four do. */
  async function probed(text: string): Promise<string> {
    const config = readGateConfig(text, 'c.yaml');
    for (const probe of config.probes(1).slice(0, 4)) {
      const { run } = await probe(runPlan);
      if (run.verdict !== 'passed') return `${run.scenario}: ${run.verdict} ${run.property}`;
    }
    return '';
  }

  it.each([1, 2])(
    '%i replicas do not survive one',
    async (size) => {
      expect(await probed(`cluster-size: ${size}\n`)).toBe('config-minus-one: failed INV-AVAILABLE-MINUS-ONE');
    },
    60_000,
  );

  it('a probe whose fault did not strike proves nothing, however many were answered', async () => {
    const [, minusOne] = readGateConfig('cluster-size: 3\n', 'c.yaml').probes(1);
    const { run } = await minusOne!(async (plan, options) => runPlan({ ...plan, faults: [] }, options));
    expect(run).toMatchObject({ verdict: 'inconclusive', reason: 'vacuous' });
  });

  it('an election timeout below the round trip leaves no primary alone', async () => {
    const text = 'election-timeout-ms: 100\nheartbeat-interval-ms: 50\nnetwork: {rtt-ms: 300}\n';
    expect(await probed(text)).toMatch(/^config-/);
  });

  it('without fsync acknowledged operations are not durable', async () => {
    expect(await probed('fsync: false\n')).toBe('config-steady: failed INV-DURABLE-ACK');
  });

  it("the product's defaults pass", async () => {
    expect(
      await probed('heartbeat-interval-ms: 100\nelection-timeout-ms: 1000\nfsync: true\nnetwork: {rtt-ms: 1}\n'),
    ).toBe('');
  });
});

it('estimates its runs, its retests and its explanations', () => {
  const estimate = new Estimate({ runs: 11, retests: [10, 20], jobs: 2, searchMs: 0 });
  estimate.addRun('search', 6_000);
  estimate.addPlannedRun();
  expect(estimate.announcement(0)).toBe(
    'at the pace of the first 1 of 11 runs, the gate needs about 30 s for the other runs, 1 min 30 s to retest 2 corpus files, 11 s to explain failures, if it finds any',
  );
  expect([estimate.announcement(0), estimate.leftText(0)]).toEqual([undefined, 'about 2 min left']);
  // The short runs of a retest have a pace of their own.
  estimate.addRun('retest', 2_000);
  estimate.endRetest();
  expect(estimate.leftText(0)).toBe('about 50 s left');
  estimate.addFailure('INV-X @ y');
  expect(estimate.leftText(0)).toBe('about 50 s and 1 explanation left');
  estimate.addRun('explanation', 9_000);
  expect(estimate.leftText(0)).toBe('about 50 s left');
  estimate.addFailure('INV-X @ z');
  estimate.endRetest();
  for (let run = 1; run < 11; run++) estimate.addPlannedRun();
  expect(estimate.leftText(0)).toBe('1 explanation left');
});

it('calls the signature of a corpus entry the same only if its line is', () => {
  const corpus = [{ name: 'kept.json', entry: { expect: 'passes', property: 'INV-X', site: 'crash at a.rs:469' } }];
  const noteOf = (place) => withNews({ signature: `INV-X @ crash at ${place}` }, corpus, null).note;
  expect(noteOf('a.rs:469')).toContain('kept.json has the same signature');
  expect(noteOf('a.rs:702')).toContain('kept.json has this signature with another line');
  expect(noteOf('b.rs:469')).toMatch(/^new/);
});

it("finds the project's policy, and says when there is none", async () => {
  const folder = userProject();
  expect(await inProcess(folder, 'gate')).toMatchObject({
    code: 64,
    err: expect.stringContaining('examples/ci/gate.yaml is one to start from'),
  });
  writeFileSync(join(folder, 'firedrill.gate.yaml'), 'version: 1\nname: found\nrandom: {seeds: 1}\n');
  expect((await inProcess(folder, 'gate', '--verbose', '--jobs', '1')).out).toContain('found (firedrill.gate.yaml)');
});

it('does not count the second run of a plan as progress', async () => {
  const policy = 'version: 1\nname: two\nscenarios: {names: [scn1-a-systemd], variants: [safe]}\nrandom: {seeds: 1}\n';
  const cwd = userProject({ 'firedrill.gate.yaml': policy });
  const shown = await progressOf(() => inProcess(cwd, 'gate', '--jobs', '1'));
  expect([...new Set(shown.match(/(?<=runs [12]\/2(?: \(.*?\))?: )[^,]+/g))].sort()).toEqual([
    'random faults',
    'scenario scn1-a-systemd',
  ]);
  // The same gate also shows that its report has the course of a scenario, and none of a run with random faults.
  const { incidents } = JSON.parse(readFileSync(join(cwd, 'reports/gate/report.json'), 'utf8'));
  expect(incidents.map(({ run, events }) => [run.scenario, events.some(({ kind }) => kind === 'recovered')])).toEqual([
    ['scn1-a-systemd', true],
  ]);
});
