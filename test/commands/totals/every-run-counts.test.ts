// @module-tag always

/**
 * Crosses every command with every kind of run and every outcome. Each cell has one such run among passing ones, and goes
 * through the command's own search, settling and verdict. Only the runs, and the explanations of failures, are scripted.
 * The rules about all runs together are crossed with the commands in the same way.
 */

import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Accepted } from '../../../src/campaign/known-failures/accepted.ts';
import { commitAfter } from '../../../src/campaign/reduce/bisect/users-step.ts';
import { retest, retestText } from '../../../src/campaign/reduce/retest/retest.ts';
import { certaintyLines, certaintyOf } from '../../../src/cli/bisect/users.ts';
import { runEntries } from '../../../src/cli/corpus/run.ts';
import { gateText } from '../../../src/cli/gate/text.ts';
import { retestExit } from '../../../src/cli/replay/retest.ts';
import { testEntries } from '../../../src/commands/explore/test-corpus.ts';
import { pageModel } from '../../../src/commands/report/page-model.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { OUTCOMES, outcomeOf } from '../../../src/plan/outcome.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { INCONCLUSIVE_REASONS } from '../../../src/plan/result.ts';
import { junitReport } from '../../../src/report/export/junit.ts';
import { markdownReport } from '../../../src/report/export/markdown.ts';
import { fakeEngine, listen } from '../../cli/kit.ts';
import { sampleResult } from '../../support/sample-plan.ts';
import { scratch } from '../../support/scratch.ts';
import {
  accepted,
  type Ended,
  explored,
  fuzzed,
  gated,
  merged,
  reported,
  resumed,
  sharded,
  writeCorpus,
} from './commands.ts';
import { ENDS, type End, type Kind, Script, STORED, useToy, WHY } from './scripted.ts';

const home = process.cwd();

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  process.chdir(home);
  register();
});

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
    allows: (end) => end === 'vacuous',
  },
  fuzz: { ...search, run: (script) => fuzzed(script) },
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

function useToyInScratch(more?: object): void {
  process.chdir(scratch());
  // The folder is no repository, and starting git to hear that would take half the time of a cell.
  vi.spyOn(childProcess, 'execFileSync').mockThrow(new Error('not a git repository'));
  syncBuiltinESMExports();
  vi.spyOn(Accepted, 'read').mockImplementation(async () => accepted());
  useToy(more);
}

describe.each(Object.entries(JUDGES))('%s', (name, { kinds, run, repeats, allows }) => {
  const ends = (Object.keys(ENDS) as End[]).filter((end) => repeats || end !== 'nondeterministic');

  it.each(kinds.flatMap((kind) => ends.map((end) => [kind, end] as const)))('one %s: %s', async (kind, end) => {
    useToyInScratch();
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

const COMMANDS: Record<string, (script: Script) => Promise<Ended>> = {
  explore: explored,
  fuzz: (script) => fuzzed(script),
  'a resumed fuzz': resumed,
  'the merge of fuzz': merged,
  'the report of fuzz': (script) => reported(script),
  gate: (script) => gated(script),
  'the merge of a gate': (script) => sharded(script, true),
};

const CHECK = { kind: 'rule', name: 'one leader', member: '', partition: '', operation: '', count: 1 } as const;
const DUE = { dueChecks: [{ ...CHECK, why: 'no node reports its role' }] };
const ASKED = ['asked:a second term', 1] as const;
const inOneSeed = (there: Partial<RunResult>, elsewhere: Partial<RunResult> = {}) => ({
  others: ({ seed, derived }: RunPlan) => (seed % 5 === 2 && derived === undefined ? there : elsewhere),
});
const everywhere = (changes: Partial<RunResult>) => ({ others: () => changes });

/** By rule: what breaks it and the words of its reason. Those without words are the controls, which must pass. */
const CASES: [rule: string, { others?: Script['others']; system?: object }, words?: string][] = [
  ['lost-run', inOneSeed(ENDS.hung), 'hung'],
  ['verdict-not-allowed', inOneSeed(ENDS.undecided), WHY],
  ['no-work', { system: { firstRun: { noWork: 'nobody came', errors: [], failedPlans: [] } } }, 'nobody came'],
  ['no-verdict', everywhere(ENDS.vacuous), ''],
  ['not-checked', everywhere({ facts: DUE }), 'one leader'],
  ['not-checked', inOneSeed({ facts: { ...DUE, comparisons: [CHECK] } }, { facts: DUE })],
  ['never-held', everywhere({ reached: [ASKED] }), 'a second term'],
  ['never-held', inOneSeed({ reached: [ASKED, ['sometimes:a second term', 1]] }, { reached: [ASKED] })],
];

/** No run is of its kind, so all are like the others. */
const plainScript = (): Script => new Script('variation', 'passed', 'seed');

describe.each(Object.entries(COMMANDS))('the rules of %s', (_name, run) => {
  it.each(CASES)('%s %#', async (rule, { others = () => ({}), system }, words) => {
    useToyInScratch(system);
    const { code, said, rules = [rule] } = await run(Object.assign(plainScript(), { others }));
    if (words === undefined) return expect(code, said).toBe(0);
    expect(code, said).not.toBe(0);
    expect(said.replace(/\s+/g, ' ')).toContain(words);
    // Only the preset of explore allows so many vacuous runs that this rule is asked.
    if (rule !== 'no-verdict' || run === explored) expect(rules).toContain(rule);
  });
});

it('an interrupted fuzz is inconclusive, and so is every form of its report', async () => {
  useToyInScratch();
  const { code, model, ofFuzz } = await reported(plainScript(), 2);
  expect([ofFuzz.code, ofFuzz.rules, code]).toEqual([2, ['incomplete'], 2]);
  expect(ofFuzz.said).toContain('fuzz INCONCLUSIVE');
  expect(junitReport(model)).toContain('errors="1"');
});

it('the report of a campaign knows that its time cut off a run that may hang', async () => {
  useToyInScratch();
  const { code, said } = await reported(new Script('derived run', 'unfinished', 'seed'));
  expect([code, said]).toEqual([2, expect.stringContaining('may hang')]);
});

it.each(['fuzz', 'gate'])('the terminal and all reports of %s have the same rows', async (command) => {
  useToyInScratch();
  const idleChecks = [{ ...CHECK, name: 'terms rise', why: 'no node reports a term' }];
  const script = Object.assign(plainScript(), everywhere({ facts: { comparisons: [CHECK], idleChecks } }));
  const ofGate = async () => {
    const { attestation, report } = (await gated(script)).judgement;
    const model = await report();
    return { model, rows: attestation.rows!, said: gateText({ attestation, model, written: [] }, { colour: false }) };
  };
  const { model, rows, said } = await (command === 'gate'
    ? ofGate()
    : reported(script).then((each) => ({ ...each.ofFuzz, model: each.model })));
  expect(rows.map(({ label }) => label)).toEqual(expect.arrayContaining(['Tested', 'Checked', 'Left out', 'Caveats']));
  expect(model.rows).toEqual(rows);
  const forms = [
    said,
    markdownReport(model),
    junitReport(model)
      .replaceAll('&quot;', '"')
      .replace(/&apos;|&#39;/g, "'"),
    pageModel(model).tested.join(),
  ];
  for (const form of forms)
    for (const item of rows.flatMap(({ items }) => items)) expect(form.replace(/\s+/g, ' ')).toContain(item);
});
