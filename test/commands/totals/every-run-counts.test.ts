/**
 * Crosses every command with every kind of run and every outcome. Each cell has one such run among passing ones, and goes
 * through the command's own search, settling and verdict. Only the runs, and the explanations of failures, are scripted.
 */

import childProcess from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Accepted } from '../../../src/campaign/known-failures/accepted.ts';
import { CampaignOrder } from '../../../src/campaign/order.ts';
import { commitAfter } from '../../../src/campaign/reduce/bisect/users-step.ts';
import { retest, retestText } from '../../../src/campaign/reduce/retest/retest.ts';
import { Search } from '../../../src/campaign/search/search.ts';
import { certaintyLines, certaintyOf } from '../../../src/cli/bisect/users.ts';
import { runEntries } from '../../../src/cli/corpus/run.ts';
import { ended } from '../../../src/cli/explore/explore.ts';
import { fuzzText } from '../../../src/cli/fuzz/text.ts';
import { retestExit } from '../../../src/cli/replay/retest.ts';
import { exploreSeeds } from '../../../src/commands/explore/exploration.ts';
import { Findings } from '../../../src/commands/explore/findings.ts';
import { testEntries } from '../../../src/commands/explore/test-corpus.ts';
import { FuzzBundles } from '../../../src/commands/fuzz/bundles.ts';
import { conclude } from '../../../src/commands/fuzz/conclusion.ts';
import { buildsOf } from '../../../src/commands/gate/builds.ts';
import { GateCampaign } from '../../../src/commands/gate/campaign.ts';
import { readGateInputs } from '../../../src/commands/gate/inputs.ts';
import { type Judging, judge, judgeShard } from '../../../src/commands/gate/judgement.ts';
import { emptyRecords, type GateRecords } from '../../../src/commands/gate/records.ts';
import { readShards, writeShard } from '../../../src/commands/gate/shard-file.ts';
import { workOf } from '../../../src/commands/gate/work.ts';
import { reportContext } from '../../../src/commands/report/context.ts';
import { defined } from '../../../src/engine/systems/defined.ts';
import { register, systemOf } from '../../../src/engine/systems/known.ts';
import { worstExit } from '../../../src/plan/exit-codes.ts';
import { OutOfTime } from '../../../src/plan/out-of-time.ts';
import { OUTCOMES, outcomeOf } from '../../../src/plan/outcome.ts';
import { INCONCLUSIVE_REASONS } from '../../../src/plan/result.ts';
import { type Shard, WHOLE } from '../../../src/plan/shard.ts';
import { campaignIn, SPEC } from '../../campaign/coordinator-kit.ts';
import { fakeEngine, listen } from '../../cli/kit.ts';
import { sampleResult } from '../../support/sample-plan.ts';
import { scratch } from '../../support/scratch.ts';
import { draw, ENDS, type End, type Kind, KNOWN, Script, STORED, SYMPTOM, useToy, WHY } from './scripted.ts';

interface Ended {
  readonly code: number;
  readonly said: string;
}

const SEEDS = 5;
const accepted = (): Accepted => new Accepted('', [KNOWN, SYMPTOM], '2026-01-01');
const home = process.cwd();

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  process.chdir(home);
  register();
});

function writeCorpus(): void {
  const { plan, measured, sought } = STORED;
  const entry = {
    version: 1,
    expect: 'passes',
    note: 'x',
    ...sought,
    site: '',
    needs: [],
    plan,
    measured,
    quick: [1, 2],
  };
  mkdirSync('corpus');
  writeFileSync('corpus/entry.json', JSON.stringify(entry));
}

async function explored(script: Script): Promise<Ended> {
  script.onUnfinished = () => Promise.reject(new OutOfTime('a run'));
  writeCorpus();
  // This would shrink and explain a failure. Without it, the tally alone must keep the failed run from passing.
  vi.spyOn(Findings.prototype, 'add').mockResolvedValue();
  const caller = { run: script.run, variables: {}, watcher: { tell() {}, progress() {} } };
  const system = defined('toy', async () => systemOf('toy'));
  const { verdict, message } = await ended('toy', exploreSeeds(system, { seeds: SEEDS }, caller));
  return { code: verdict === 'passed' ? 0 : 2, said: message };
}

async function fuzzed(script: Script): Promise<Ended> {
  const { store, id, run } = campaignIn(':memory:', { ...SPEC, system: 'toy', scenarios: ['toy-swarm'] });
  const order = new CampaignOrder([{ scenario: 'toy-swarm', variant: 'swarm' }], 1, SEEDS);
  const search = new Search(order, draw, systemOf('toy').derivers!());
  const stop = new AbortController();
  let isOver = false;
  script.onUnfinished = () => {
    // The time limit waits for a run that is owed, so only an interrupt ends that.
    if (script.isBehind) stop.abort();
    isOver = true;
    return new Promise(() => {});
  };
  const task = { search, accepted: accepted(), endsMs: -Infinity, isOver: () => isOver, signal: stop.signal };
  const end = await run(script.workers, task);
  const engine = fakeEngine();
  const context = {
    options: { db: 'x', reports: 'out' },
    out: listen(),
    engine,
    store,
    kept: [],
    accepted: accepted(),
  };
  const session = { runs: 0, events: 0, virtualUs: 0, wallMs: 1 };
  const ending = { ...end, state: stop.signal.aborted ? 'interrupted' : 'finished', session };
  const again = { bundles: new FuzzBundles('out', engine.versions, []), engine: null, campaign: '', own: engine };
  const { report } = await conclude(store.campaign(id)!, context, ending, again);
  expect(Object.values(report.summary.outcomes).reduce((sum, runs) => sum + runs, 0)).toBe(report.summary.runs);
  store.close();
  return { code: report.exitCode, said: fuzzText(report, { colour: false }) };
}

async function judgingOf(script: Script, keys: object): Promise<Judging> {
  writeFileSync('gate.yaml', JSON.stringify({ version: 1, name: 'x', random: { seeds: SEEDS }, ...keys }));
  const context = await reportContext(fakeEngine(), { ids: [], page: () => null }, 'out');
  const inputs = await readGateInputs({ policy: 'gate.yaml', configFrom: null }, context);
  const builds = await buildsOf(null, context.engine);
  // A file cannot give less than a second.
  if (script.isUnfinished) Object.assign(inputs.policy, { time_max: 30_000 });
  const earlier = { accepted: null, last: null };
  return { work: workOf(inputs, 'a'), context, builds, today: '2026-01-01', isCommitNamed: true, ...earlier };
}

async function recordsOf({ workers }: Script, { work, builds, context }: Judging, shard: Shard): Promise<GateRecords> {
  const records = emptyRecords(shard, '', false);
  const quiet = { out: listen(), onFailure() {}, onProgress() {} };
  await new GateCampaign({ work, records, builds, workers, own: context.engine, ...quiet }).run();
  return records;
}

const endOf = ({ exitCode, reasons }: ReturnType<typeof judgeShard>): Ended => ({
  code: exitCode,
  said: JSON.stringify(reasons),
});

async function gated(script: Script, keys: object = {}): Promise<Ended> {
  const judging = await judgingOf(script, keys);
  return endOf(judge(judging, [await recordsOf(script, judging, WHOLE)]).attestation);
}

async function sharded(script: Script, merges: boolean): Promise<Ended> {
  const judging = await judgingOf(script, {});
  const shards: GateRecords[] = [];
  for (const index of [0, 1]) shards.push(await recordsOf(script, judging, { index, count: 2 }));
  if (merges) {
    const files = shards.map((records) => writeShard('.', {}, records));
    return endOf(judge(judging, await readShards(files, {}, judging.builds)).attestation);
  }
  const ends = shards.map((records) => endOf(judgeShard(judging, records)));
  return { code: worstExit(ends.map(({ code }) => code)), said: ends.map(({ said }) => said).join() };
}

/** The time of a retest ends in the unfinished run. */
function runnerOf(script: Script) {
  script.onUnfinished = async () => void vi.spyOn(Date, 'now').mockReturnValue(Infinity);
  return { execute: script.execute, width: 1 };
}

async function corpusRun(script: Script, quick: boolean, json = false): Promise<Ended> {
  writeCorpus();
  const heard = listen();
  const code = await runEntries({ folder: 'corpus', quick, json }, heard, runnerOf(script), fakeEngine());
  return { code, said: heard.out };
}

async function inTestRunner(script: Script): Promise<Ended> {
  vi.spyOn(childProcess, 'execFile').mockImplementation((_node, words, done) => {
    const running = corpusRun(script, words.includes('--quick'), words.includes('--json'));
    running.then(({ code, said }) => done(code === 0 ? null : new Error(), said, ''), done);
    return {};
  });
  syncBuiltinESMExports();
  return testEntries(new URL('file:///firedrill.config.js'), { full: true }).then(
    () => ({ code: 0, said: '' }),
    ({ message }) => ({ code: 1, said: message }),
  );
}

async function bisected(script: Script): Promise<Ended> {
  const bad = { commit: 'bad', outcome: 'fails', ...STORED.measured, passed: 0 } as const;
  const commit = { commit: 'next', ...commitAfter(await retest(STORED, runnerOf(script))) };
  const certainty = certaintyOf([bad, { ...bad, commit: 'good', outcome: 'passes', passed: 10 }, commit]);
  const said = [commit.doubt, ...certaintyLines(certainty)].join();
  return { code: commit.outcome === 'passes' && certainty.isSure ? 0 : 2, said };
}

async function replayed(script: Script): Promise<Ended> {
  const tested = await retest(STORED, runnerOf(script));
  return { code: retestExit(tested, sampleResult())!, said: retestText(tested) };
}

interface Judge {
  readonly kinds: readonly Kind[];
  readonly run: (script: Script) => Promise<Ended>;
  /** Whether it repeats a failure, and can so see that a run is nondeterministic. */
  readonly repeats?: boolean;
  /** The ends beside a pass and an accepted failure with which it may exit with 0. */
  readonly allows: (end: End, kind: Kind) => boolean;
}

const OF_SEARCH: Kind[] = ['seed', 'derived run', 'run behind'];
const OF_RETEST: Kind[] = ['variation', 'stored plan', 'neighbour', 'run behind'];
const missedAim = (end: End, kind: Kind): boolean => end === 'vacuous' && kind !== 'seed';
const search = { kinds: OF_SEARCH, repeats: true, allows: missedAim };
const retests = { kinds: OF_RETEST, allows: missedAim };
const allowing = (...ends: End[]) => ({
  ...search,
  allows: (end: End) => ['vacuous', 'excused', 'out-of-budget', ...ends].includes(end),
});

const JUDGES: Record<string, Judge> = {
  explore: {
    kinds: [...OF_SEARCH, 'stored plan'],
    run: explored,
    allows: (end) => end === 'vacuous' || end === 'unfinished',
  },
  fuzz: { ...search, run: fuzzed },
  gate: { ...search, run: gated },
  'a gate with inconclusive_max': { ...allowing(), run: (script) => gated(script, { inconclusive_max: '50%' }) },
  'a gate that allows doubts': {
    ...allowing('undecided', 'accepted with a doubt'),
    run: (script) =>
      gated(script, { inconclusive_max: '50%', allow: ['vacuous', 'excused', 'out-of-budget', 'undecided'] }),
  },
  'the shards of a gate': { ...search, run: (script) => sharded(script, false) },
  'the merge of shards': {
    ...search,
    run: (script) => sharded(script, true),
  },
  "a gate's retest": {
    ...retests,
    repeats: true,
    run: (script) => {
      writeCorpus();
      return gated(script, { corpus: 'corpus' });
    },
  },
  'corpus run': { ...retests, run: (script) => corpusRun(script, false) },
  'corpus run --quick': { ...retests, kinds: ['variation', 'run behind'], run: (script) => corpusRun(script, true) },
  testCorpus: { ...retests, run: inTestRunner },
  bisect: { ...retests, run: bisected },
  replay: { ...retests, run: replayed },
};

const DOUBTS: End[] = ['undecided', 'accepted with a doubt', 'excused', 'out-of-budget', 'out-of-model'];

describe.each(Object.entries(JUDGES))('%s', (name, { kinds, run, repeats, allows }) => {
  const ends = (Object.keys(ENDS) as End[]).filter((end) => repeats || end !== 'nondeterministic');

  it.each(kinds.flatMap((kind) => ends.map((end) => [kind, end] as const)))('one %s: %s', async (kind, end) => {
    process.chdir(scratch());
    vi.spyOn(Accepted, 'read').mockImplementation(async () => accepted());
    useToy();
    const script = new Script(kind, end, kinds[0]!);
    const { code, said } = await run(script);
    // The own plan of a corpus entry must not fail in any way.
    const isOwn = kind === 'stored plan' && (name === 'corpus run' || name === 'testCorpus');
    const mayPass = end === 'passed' || (end === 'accepted' && !isOwn) || allows(end, kind);
    // A gate's limit of time may end it before it comes to the run.
    if (end !== 'unfinished' || mayPass) expect(script.hits, 'the run was made').toBeGreaterThan(0);
    expect(code === 0, said).toBe(mayPass);
    expect([0, 1, 2, 3, 70]).toContain(code);
    if (!mayPass && DOUBTS.includes(end)) expect(said.replace(/\s+/g, ' ')).toContain(WHY);
    if (end === 'accepted by its symptom') expect(said.replace(/\s+/g, ' ')).toContain('names only a symptom');
    if (mayPass && end === 'unfinished') expect(said).toMatch(/when the time was over|cut off/);
  });
});

it('the cells have every reason, and every outcome but a failure that a scenario expects', () => {
  const results = Object.values(ENDS).map((end) => sampleResult(end));
  expect(results.map(({ reason }) => reason)).toEqual(expect.arrayContaining([...INCONCLUSIVE_REASONS]));
  const runs = [
    ...results.map((result) => ({
      ...result,
      expected: result.verdict === 'passed',
      isAccepted: ['INV-ALWAYS', 'INV-WORKLOAD'].includes(result.property),
      isIdentified: result.property === 'INV-ALWAYS',
    })),
    { verdict: 'inconclusive', reason: 'nondeterminism', expected: false },
    { verdict: 'inconclusive', reason: 'unfinished', expected: false },
  ];
  const outcomes = runs.flatMap((run) => [outcomeOf(run), outcomeOf({ ...run, derived: 'crash-1' })]);
  expect(OUTCOMES.filter((each) => !outcomes.includes(each))).toEqual(['expected']);
});
