import { describe, expect, it } from 'vitest';
import type { TriagedSignature } from '../../src/campaign/known-failures/triage.ts';
import { markLines } from '../../src/cli/fuzz/details.ts';
import { progressLine, progressLines, roundedText, sparkline } from '../../src/cli/fuzz/progress-text.ts';
import { fuzzText } from '../../src/cli/fuzz/text.ts';
import type { FuzzProgressState } from '../../src/commands/fuzz/meter.ts';
import { FuzzMeter } from '../../src/commands/fuzz/meter.ts';
import { fuzzReport, type ReportParts } from '../../src/commands/fuzz/report.ts';
import type { CampaignSummary } from '../../src/commands/totals/campaign-summary.ts';
import { SPEC } from '../campaign/coordinator-kit.ts';

const state: FuzzProgressState = {
  runs: 500,
  total: 2_000,
  runsPerSecond: 38.25,
  eventsPerSecond: 956_250,
  virtualPerSecond: 1_530,
  features: 4_512,
  curve: [0, 2_000, 4_000, 4_512],
  inconclusive: 3,
  signatures: [
    { signature: 'INV-PREFIX @ log', count: 2, firstIndex: 4, firstSeed: 5, known: false, note: '' },
    { signature: 'INV-RECOVERS @ not-converged', count: 1, firstIndex: 9, firstSeed: 10, known: true, note: 'old' },
  ],
  secondsLeft: 39.2,
};

describe('progress of a campaign', () => {
  it('counts slow runs by the minute', () => {
    expect(progressLine({ ...state, runsPerSecond: 0.02 })).toContain('1.2 runs/min');
  });

  it('says that a printed failure is not counted yet, also beside one that is', () => {
    const lineAfter = (printed: string) => progressLine({ ...state, printedSignatures: [printed] });
    expect(lineAfter('INV-OTHER')).toContain('another failure is being confirmed');
    expect(lineAfter(state.signatures[0]!.signature)).not.toContain('being confirmed');
  });

  it('does not call an accepted failure new', () => {
    const accepted = { ...state, signatures: [{ ...state.signatures[0]!, isAccepted: true }] };
    expect(progressLine(accepted)).toContain('0 new, 1 accepted');
    expect(progressLines(accepted).at(-1)).toMatch(/\(accepted\)$/);
  });

  it('has a total that covers the stored runs of a resumed search, which include derived ones', () => {
    const store = { throughputOf: () => [], totals: () => ({ runs: 7, inconclusive: 0 }) };
    const meter = new FuzzMeter(store, 1, { signatures: () => [] }, { seeds: 6, runsMax: Infinity, endsMs: 0 }, 0);
    expect(progressLines(meter.state(1))[0]).toBe(`fuzzing [${'#'.repeat(30)}] 7/7`);
    expect(progressLines({ ...state, runs: 7, total: 6 })[0]).toContain(`[${'#'.repeat(30)}]`);
  });

  it('is a line in a log', () => {
    expect(progressLine(state)).toBe(
      '500/2000 runs, 38.3 runs/s, 956.3k events/s, 25 min 30 s of simulated time a second, 4512 features, ' +
        '3 inconclusive, 3 failures by 2 signatures, 1 new, 39 s left',
    );
    expect(progressLine({ ...state, total: -1, features: 0, signatures: [], secondsLeft: -1 })).toBe(
      '500 runs, 38.3 runs/s, 956.3k events/s, 25 min 30 s of simulated time a second, 3 inconclusive, 0 failures',
    );
  });

  it('is drawn on a terminal, with the curve of coverage', () => {
    expect(progressLines(state)).toEqual([
      `fuzzing [${'#'.repeat(7)}${'.'.repeat(23)}] 500/2000, 39 s left`,
      '  38.3 runs/s, 956.3k events/s, 25 min 30 s of simulated time a second',
      '  coverage 4512 features ▁▄██',
      '  3 inconclusive, failures:',
      '    2 x INV-PREFIX @ log (new)',
      '    1 x INV-RECOVERS @ not-converged (known)',
    ]);
  });

  it('says large counts in few characters', () => {
    expect([0, 999, 1_000, 12_340, 1_250_000].map(roundedText)).toEqual(['0', '999', '1.0k', '12.3k', '1.25M']);
    expect(sparkline([])).toBe('');
    expect(sparkline([0, 0])).toBe('▁▁');
  });
});

const summary: CampaignSummary = {
  runs: 1_000,
  passed: 996,
  passedSeeds: 996,
  failed: 0,
  inconclusive: 4,
  unexpected: 0,
  byReason: { excused: 2, 'out-of-model': 1, vacuous: 1 },
  outcomes: { passed: 996, vacuous: 1, excused: 2, 'out-of-model': 1 },
  sizes: [
    { name: 'events', median: 25_180, min: 10_000, max: 40_000, within: true },
    { name: 'acknowledged', median: 90, min: 100, max: -1, within: false },
    { name: 'faults that took effect', median: 5, min: 1, max: -1, within: true },
  ],
  events: 25_000_000,
  virtualUs: 40_000_000_000,
  marks: [['ack', 1_000]],
  firstUnexpected: [],
  lost: [],
  nondeterministic: [],
};

const parts: ReportParts = {
  record: { id: 7, spec: SPEC, startedMs: 0, endedMs: 0, state: 'running' },
  db: 'reports/campaigns.db',
  state: 'finished',
  engine: 'local',
  jobs: 2,
  rows: [],
  reasons: [],
  exitCode: 0,
  summary,
  features: 0,
  signatures: [],
  lost: [],
  nondeterministic: [],
  session: { runs: 1_000, wallMs: 25_000, events: 25_000_000, virtualUs: 40_000_000_000 },
  scenarios: [],
  problems: [],
};

const odd = { index: 3, seed: 4, scenario: 'swarm', variant: 'swarm', reason: 'hung', detail: '{}' };
const with_ = (changes: Partial<CampaignSummary>): ReportParts => ({ ...parts, summary: { ...summary, ...changes } });

const VERBOSE = { colour: false, isVerbose: true };

describe('the report of a campaign', () => {
  it('begins with its subject and says what was found, in what proportion, and how fast', () => {
    const text = fuzzText(fuzzReport(parts), VERBOSE);
    expect(text).toMatch(/of the runs: \d+ \(--rare lists them\)\nNext: .*\nfuzz PASSED: no unexpected failure\n$/);
    expect(text.split('\n').slice(0, 8)).toEqual([
      "Subject: firedrill's model of Kimberlite, profile intended, at commit 221c1b3; not the shipped binary (scenarios/kimberlite/README.md)",
      '1000 runs: 996 passed, 0 failed, 4 inconclusive',
      'inconclusive: 2 excused = 0.2 % of at most 2.5 %; 1 out-of-model; 1 vacuous = 0.1 % of at most 0.5 %',
      '0 of 996 failed, so with 95 % confidence fewer than 3 in 996 such runs fail (only seeds with a verdict count)',
      'campaign 7 of reports/campaigns.db: finished; seeds 1..40 of kimberlite (swarm)',
      'median run: 25180 events, 90 acknowledged operations, 5 faults that took effect',
      'the median of acknowledged is 90, it should be at least 100',
      'this session: 1000 runs in 25 s with 2 workers, 40.0 runs/s, 1.00M events/s, 26 min 40 s of simulated time a second',
    ]);
    const rare = markLines(fuzzReport(parts), Infinity).join('\n');
    expect(rare).toContain('checkpoint-no-space');
    expect(rare).toMatch(/^\d+ coverage points belong to scenarios: runs with random faults cannot reach them/m);
    expect(fuzzText(fuzzReport({ ...parts, state: 'interrupted' }), VERBOSE)).toContain('PARTIAL, interrupted');
  });

  it("says where the time of a user's system has gone", () => {
    const session = { ...parts.session, spentMs: { start: 1_000, search: 16_000, further: 3_000 } };
    const report = fuzzReport({ ...parts, session });
    expect(fuzzText(report, VERBOSE)).not.toContain('\ntime: ');
    expect(fuzzText({ ...report, campaign: { ...report.campaign, system: 'own' } }, VERBOSE)).toContain(
      '\ntime: 80 % searching, 15 % repeating, recording and explaining, 5 % before the search\n',
    );
  });

  it('bounds nothing where something failed, and counts only runs with a verdict', () => {
    expect(fuzzReport(with_({ failed: 1, unexpected: 1 })).bound).toBeNull();
    expect(fuzzReport(with_({ runs: 0, passedSeeds: 0 })).bound).toBeNull();
    expect(fuzzReport(with_({ passedSeeds: 990 })).bound).toMatchObject({ runs: 990, probabilityMax: 3 / 990 });
  });

  it('exits 64 where a bundle could not be written', () => {
    const report = fuzzReport({ ...parts, problems: ['cannot write the bundle x'] });
    expect(report.exitCode).toBe(64);
    expect(fuzzText(report, { colour: false })).toContain('cannot write the bundle x');
  });

  it('lists failures with the lines that replay and shrink them', () => {
    const shown = { unexpected: true, bundle: 'b', replay: 'npx r b', shrink: 'npx s b' };
    const signature = { ...state.signatures[0]!, ...shown, triage: { seen: 'new' } } as const;
    const lost = [{ ...odd, again: 'npx firedrill run --plan p' }];
    const text = fuzzText(fuzzReport({ ...parts, signatures: [signature], lost }), VERBOSE);
    expect(text).toMatch(/│ 2 +│ INV-PREFIX @ log │ new +│ 5 +│/);
    expect(text).toContain('  replay: npx r b\n  shrink: npx s b');
    expect(text).toContain('  random faults, seed 4: hung {}\n    again: npx firedrill run --plan p');
  });

  it.each<[TriagedSignature['triage'], boolean, string]>([
    [{ seen: 'new' }, true, 'new'],
    [{ seen: 'new' }, false, 'expected'],
    [{ seen: 'corpus', entry: 'a.json', note: 'lost a vote' }, true, 'new, or a fixed bug is back: a.json'],
    [{ seen: 'noted', note: 'lost a vote' }, true, 'known: lost a vote'],
    [{ seen: 'earlier', campaign: 3 }, false, 'known from campaign 3'],
  ])('says of a signature that is %j (undeclared: %s): %s', (triage, unexpected, words) => {
    const shown = { unexpected, bundle: null, replay: null, shrink: null };
    const signature = { ...state.signatures[0]!, ...shown, triage };
    const text = fuzzText(fuzzReport({ ...parts, signatures: [signature] }), VERBOSE);
    expect(text).toMatch(new RegExp(`│ ${words} *│ 5 `));
    expect(text.includes('  a.json: lost a vote')).toBe(triage.seen === 'corpus');
  });

  it('does not print the corpus entry of an accepted failure below another failure', () => {
    const triage = { seen: 'corpus', entry: 'a.json', note: 'lost a vote' } as const;
    const accepted = { ...state.signatures[0]!, unexpected: false, bundle: null, replay: null, shrink: null, triage };
    expect(fuzzText(fuzzReport({ ...parts, signatures: [accepted] }), VERBOSE)).not.toContain('lost a vote');
  });
});
