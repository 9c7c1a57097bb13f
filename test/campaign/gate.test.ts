import { describe, expect, it } from 'vitest';
import { matchedOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { swarmPlan } from '../../src/cluster/kimberlite/random/swarm.ts';
import { configJsonSchema, productRefusals, readConfig, withConfig } from '../../src/commands/gate/policy/config.ts';
import type { GatePolicy } from '../../src/commands/gate/policy/policy.ts';
import { readPolicy } from '../../src/commands/gate/policy/read-policy.ts';
import type { GateEvidence, GateRun } from '../../src/commands/gate/rules/evidence.ts';
import { baselineOf, gateVerdict } from '../../src/commands/gate/rules/rules.ts';
import { RunTotals } from '../../src/commands/totals/totals.ts';
import { RULE_NAMES } from '../../src/commands/verdict/rules.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { passedRow } from './store/rows.ts';

const NAMES = {
  systems: ['kimberlite', 'raftkv'],
  written: [
    { id: 'raft', system: 'raftkv', variants: ['safe'] },
    { id: 'scn1', system: 'kimberlite', variants: ['safe', 'literal'] },
    { id: 'scn2', system: 'kimberlite', variants: ['safe'] },
  ],
  scenarios: ['scn1', 'scn2', 'swarm'],
  marks: ['view-started'],
  mutants: ['ack-before-sync'],
  severities: ['P0', 'P1'],
};

function policy(rest = '', what = 'scenarios:\n  names: [scn1]\n'): GatePolicy {
  return readPolicy(`version: 1\nname: a test\n${what}${rest}`, 'gate.yaml', NAMES);
}

const gateReasons = (given: GatePolicy, found: GateEvidence) => gateVerdict(given, found).reasons;

function run(changes: Partial<GateRun> = {}): GateRun {
  return {
    scenario: 'scn1',
    variant: 'safe',
    profile: 'intended',
    seed: 7,
    verdict: 'passed',
    reason: '',
    property: '',
    signature: '',
    expected: true,
    recoveryUs: 30_000_000,
    alerts: [{ id: 'ALERT-A', severity: 'P0', afterUs: 20_000_000 }],
    again: 'npx firedrill run scn1 --variant safe --seed 7',
    ...changes,
  };
}

const RARE = withSignatureRead({
  scenario: 'scn1',
  signature: 'INV-RECOVERS @ no-progress',
  witness: ['a node keeps printing: again'],
  rate: { failed: 1, runs: 100 },
  reason: 'a loop',
});
const known = run({ verdict: 'failed', expected: false, signature: RARE.signature, failures: [matchedOf(RARE)] });

const failure = run({
  verdict: 'failed',
  expected: false,
  property: 'INV-A',
  signature: 'INV-A @ here',
  recoveryUs: -1,
});
const vague = (reason: string, seed = 8): GateRun => run({ verdict: 'inconclusive', reason, expected: false, seed });

const partlyRead = run({
  readBack: {
    proved: 2,
    members: 3,
    excused: [
      { node: 'n3', item: 'data', excuse: 'damaged' },
      { node: 'n4', item: 'data', excuse: 'spare' },
    ],
  },
});

it('a gate that lacks members says that their dumps were empty', () => {
  const excused = [
    { node: 'n2', item: 'data', excuse: 'leader-only' },
    { node: 'n2', item: 'dump', excuse: 'blind-dump' },
  ] as const;
  const runs = [run({ readBack: { proved: 1, members: 2, excused } })];
  expect(gateReasons(policy('read_back: all\n'), evidence(runs))[0]!.text).toMatch(
    /n2 gave a dump that was empty.*leader-only/,
  );
});

function evidence(runs: readonly GateRun[] = [run()], changes: Partial<GateEvidence> = {}): GateEvidence {
  return {
    today: '2026-11-21',
    required: [{ scenario: 'scn1', variant: 'safe', profile: 'intended' }],
    runs,
    severities: new Map([['scn1', 'P0']]),
    features: 1_000,
    marks: new Map([['view-started', 3]]),
    canaries: [],
    baseline: null,
    ...changes,
  };
}

const WAIVER =
  'waivers:\n  - {scenario: scn1, signature: INV-A @ here, owner: ops, reason: mended next week, expires: ';
const DRAWN = 'random:\n  seeds: 10\n';
const baseline = { failures: [], features: 1_000, recoveries: [{ scenario: 'scn1', medianUs: 30_000_000 }] };

describe('policies that open the gate', () => {
  it.each<[string, GatePolicy, GateEvidence]>([
    ['rehearsals alone', policy(), evidence([run()], { features: -1 })],
    [
      'a declared failure, and bounds that hold',
      policy('bounds:\n  - {severity: P0, alert: 30s, recovery: 1m}\n'),
      evidence([run(), run({ variant: 'literal', verdict: 'failed', signature: 'INV-A @ here', recoveryUs: -1 })]),
    ],
    [
      'drawn plans with coverage, marks and a canary that was found',
      policy('coverage: {features: 900, marks: [view-started]}\ncanaries: {mutants: [ack-before-sync]}\n', DRAWN),
      evidence([run()], { canaries: [{ id: 'ack-before-sync', killed: true, status: 'killed' }] }),
    ],
    ['a waived failure that still fails', policy(`${WAIVER}2026-11-21}\n`), evidence([run(), failure])],
    [
      'some inconclusive runs, and no worse than the baseline',
      policy('inconclusive_max: 50%\nallow: [vacuous]\nbaseline: {recovery_slower_max: 10%}\n'),
      evidence([run(), vague('vacuous')], { baseline }),
    ],
  ])('%s', (_name, given, found) => {
    expect(gateReasons(given, found)).toEqual([]);
  });
});

describe('policies that keep it shut, each rule once', () => {
  const ACCEPTED = 'baseline: {recovery_slower_max: 10%, coverage_loss_max: 5%}\n';
  const system = (id: string, faultsFired: number) => {
    const totals = new RunTotals();
    totals.add({ ...passedRow(0), faultsFired, isAccepted: false });
    return { id, totals, isRandom: true, noWork: '' };
  };
  const cases: [string, GatePolicy, GateEvidence][] = [
    ['nondeterminism', policy(), evidence([run(), vague('nondeterminism')])],
    ['lost-run', policy(), evidence([run(), vague('hung')])],
    ['unexpected-failure', policy(), evidence([run(), failure, { ...failure, seed: 9 }])],
    ['unexpected-pass', policy(), evidence([run(), run({ variant: 'literal', expected: false, recoveryUs: -1 })])],
    ['build-changed', policy(), evidence([run()], { changed: ['/app/kv'] })],
    ['out-of-time', policy('time_max: 1m\n'), evidence([], { late: [{ index: 0, count: 1 }] })],
    [
      'no-work',
      policy('', DRAWN),
      evidence([], { required: [], systems: [{ id: 'a', totals: new RunTotals(), noWork: 'a cause' }] }),
    ],
    ['required-run-missing', policy('inconclusive_max: 100%\n'), evidence([vague('excused')])],
    ['no-fault', policy(), evidence([run()], { systems: [system('a', 1), system('b', 0)] })],
    ['not-read-back', policy('read_back: all\n'), evidence([partlyRead])],
    [
      'canary-survived',
      policy('canaries: {mutants: [ack-before-sync]}\n'),
      evidence([run()], { canaries: [{ id: 'ack-before-sync', killed: false, status: 'survived' }] }),
    ],
    ['waiver-expired', policy(`${WAIVER}2026-11-20}\n`), evidence([run(), failure])],
    ['waiver-unused', policy(`${WAIVER}2026-12-31}\n`), evidence()],
    ['too-many-waived', policy(`${WAIVER}2026-12-31}\n`), evidence([run(), failure, failure, failure, failure])],
    [
      'known-too-frequent',
      policy('waived_max: 100%\n'),
      evidence([run(), known, known, known], { acceptedFile: [RARE] }),
    ],
    ['verdict-not-allowed', policy('allow: [vacuous]\ninconclusive_max: 50%\n'), evidence([run(), vague('excused')])],
    [
      'too-many-inconclusive',
      policy('inconclusive_max: 30%\n'),
      evidence([run(), run(), vague('vacuous'), vague('excused')]),
    ],
    ['recovery-too-slow', policy('bounds: [{severity: P0, recovery: 29s}]\n'), evidence()],
    ['alert-too-late', policy('bounds: [{severity: P0, alert: 19s}]\n'), evidence()],
    ['mark-not-reached', policy('coverage: {marks: [view-started]}\n'), evidence([run()], { marks: new Map() })],
    ['coverage-too-low', policy('coverage: {features: 1001}\n', DRAWN), evidence()],
    [
      'new-failure',
      policy(ACCEPTED),
      evidence([run(), run({ ...failure, variant: 'literal', expected: true })], { baseline }),
    ],
    ['coverage-lost', policy(ACCEPTED), evidence([run()], { baseline, features: 949 })],
    ['recovery-slower', policy(ACCEPTED), evidence([run({ recoveryUs: 33_000_001 })], { baseline })],
  ];

  it.each(cases)('%s', (rule, given, found) => {
    expect(gateReasons(given, found).map((each) => each.rule)).toEqual([rule]);
  });

  it.each([
    ['2', partlyRead, ''],
    ['"2"', partlyRead, ''],
    ['{except: [damaged]}', partlyRead, ''],
    ['3', partlyRead, 'read back from 2 of 3 members; n3 had a damaged disk (damaged)'],
    ['{members: all, except: [passive]}', partlyRead, 'did not read back from all members'],
    ['all', run(), 'no run of a system with a workload has passed'],
  ])('read_back: %s', (demand, given, text) => {
    const texts = gateReasons(policy(`read_back: ${demand}\n`), evidence([given])).map((each) => each.text);
    expect(texts).toEqual(text === '' ? [] : [expect.stringContaining(text)]);
  });

  it('read_back takes no other word', () => {
    expect(() => policy('read_back: most\n')).toThrow(/gate.yaml:5.*is neither all nor a number/s);
  });

  it('nothing ran', () => {
    const found = gateReasons(policy('', DRAWN), evidence([], { required: [] }));
    expect(found).toEqual([{ rule: 'required-run-missing', text: 'nothing ran', replay: null }]);
  });

  it('every rule has a case, and the weightiest reason is told first', () => {
    const ofAllCommands = ['incomplete', 'no-verdict', 'not-checked', 'never-held'];
    const elsewhere = [...ofAllCommands, 'repair-not-needed', 'repair-not-shown', 'cluster-not-tested'];
    expect(cases.map(([rule]) => rule)).toEqual(RULE_NAMES.filter((rule) => !elsewhere.includes(rule)));
    const found = evidence([vague('vacuous'), vague('hung'), failure], { marks: new Map() });
    const rules = gateReasons(policy('coverage: {marks: [view-started]}\n'), found).map((each) => each.rule);
    expect(rules).toEqual(['lost-run', 'unexpected-failure', 'too-many-inconclusive', 'mark-not-reached']);
  });

  it('a waiver does not stand for the same property elsewhere', () => {
    const elsewhere = { ...failure, signature: 'INV-A @ there' };
    const rules = gateReasons(policy(`${WAIVER}2026-12-31}\n`), evidence([run(), elsewhere])).map((each) => each.rule);
    expect(rules).toEqual(['unexpected-failure', 'waiver-unused']);
  });

  it('a baseline is what the next gate compares with', () => {
    const base = baselineOf({ runs: [run(), run({ recoveryUs: 50_000_000 }), failure], features: 12 });
    expect(base).toEqual({
      failures: [{ scenario: 'scn1', signature: 'INV-A @ here' }],
      features: 12,
      recoveries: [{ scenario: 'scn1', medianUs: 30_000_000 }],
    });
  });
});

describe('a policy with a mistake is refused with its place', () => {
  const wrong = (text: string): string => {
    try {
      readPolicy(text, 'gate.yaml', NAMES);
    } catch (error) {
      return (error as Error).message;
    }
    return 'was read';
  };
  const HEAD = 'version: 1\nname: a test\nscenarios:\n  names: [scn1]\n';

  it.each([
    [
      `${HEAD}canarys:\n  mutants: [x]\n`,
      'gate.yaml:5:1: canarys: key canarys is not known here; did you mean canaries?',
    ],
    [
      'version: 1\nname: a\nscenarios:\n  names: [scm1]\n',
      'gate.yaml:4:11: scenarios.names[0]: there is no scenario scm1; did you mean scn1?',
    ],
    [
      'version: 1\nname: a\nscenarios:\n  names: [scn1, swarm]\n',
      'gate.yaml:4:17: scenarios.names[1]: swarm stands for runs with random faults and is not a scenario; leave it out and add',
    ],
    [
      'version: 1\nname: a\nscenarios:\n  names: [scn1, scn2]\n  variants: [literal]\n',
      'gate.yaml:4:17: scenarios.names[1]: scn2 has no variant literal; it has safe',
    ],
    [
      'version: 1\nname: a\nscenarios:\n  systems: [raftkv]\n  variants: [literal]\n',
      'gate.yaml:4:13: scenarios.systems[0]: no scenario of raftkv has a variant literal; correct variants',
    ],
    ['version: 1\nname: a\nrandom: {time: 0s}\n', 'gate.yaml:3:16: random.time: is shorter than a second'],
    [`${HEAD}${WAIVER}2026-02-30}\n`, 'gate.yaml:6:94: waivers[0].expires: is not a date such as 2027-03-31'],
    [`${HEAD}inconclusive_max: 5\n`, 'gate.yaml:5:19: inconclusive_max: is not a share such as 5% or 0.1%'],
    ['version: 1\nname: a\n', 'gate.yaml:1:1: requires nothing to run'],
    [`${HEAD}canaries: {mutants: [ack-before-synk]}\n`, 'did you mean ack-before-sync?'],
    [`${HEAD}bounds: [{severity: P9, recovery: 1m}]\n`, 'there is no severity P9'],
    [
      `${HEAD}random: {seeds: 5, time: 1m}\n`,
      'gate.yaml:5:9: random: is without a size, or has two: give one of runs, seeds and time',
    ],
    [
      `${HEAD}waivers:\n  - {scenario: scn1, signature: INV-A, owner: o, reason: r, expires: 2027-01-01}\n`,
      'is not a signature',
    ],
    ['version: 2\nname: a\n', 'gate.yaml:1:10: version: '],
    ['version: 1\n  name: x\n', 'the YAML is broken'],
  ])('%#', (text, said) => {
    expect(wrong(text)).toContain(said);
  });
});

describe('a configuration', () => {
  it('is laid over a drawn plan, which stays a plan that can be read', () => {
    const config = readConfig(
      'cluster-size: 5\nheartbeat-interval-ms: 20\nelection-timeout-ms: 400\nclock-tolerance-ms: 250\nfsync: false\n' +
        'network: {rtt-ms: 2, loss: 1%}\ndisk: {fsync-latency-ms: 8, queue-depth: 4}\n',
      'c.yaml',
    );
    const plan = withConfig(swarmPlan(3, { replicaCount: 5 }), config);
    expect(plan.cluster).toMatchObject({ heartbeatUs: 20_000, electionTimeoutUs: 400_000, clockToleranceUs: 250_000 });
    expect(plan.network).toMatchObject({ latencyUsMin: 800, latencyUsMean: 1_000, lossPer65536: 655 });
    expect(plan.disk).toMatchObject({ fsyncLatencyUsMin: 4_000, fsyncLatencyUsMean: 8_000, queueDepth: 4 });
    expect(plan.guardsOff).toEqual(['fsync']);
    expect(readPlan(JSON.parse(JSON.stringify(plan)))).toMatchObject({ kind: 'plan' });
    expect(productRefusals(config)).toEqual(['fsync false: acknowledged operations need not be on stable storage']);
  });

  it('is refused by name where the model has no such setting, and by place where it is wrong', () => {
    const wrong = (text: string): string => {
      try {
        readConfig(text, 'c.yaml');
      } catch (error) {
        return (error as Error).message;
      }
      return 'was read';
    };
    expect(wrong('max-batch-size: 100\n')).toContain(
      'c.yaml:1:1: max-batch-size: the model does not implement the setting max-batch-size',
    );
    expect(wrong('election-timeout: 5\n')).toContain('did you mean election-timeout-ms?');
    expect(wrong('cluster-size: 0\n')).toContain('c.yaml:1:15: cluster-size: is below 1');
    expect(wrong('{}\n')).toContain('sets nothing');
    expect(wrong('disk: {}\n')).toContain(':1:7: disk: sets nothing; set a value');
    expect(wrong('cluster-size: 3\nnetwork: {}\n')).toContain(':2:10: network: sets nothing');
    expect(Object.keys((configJsonSchema() as { properties: object }).properties)).toContain('clock-tolerance-ms');
  });

  it('says what the product itself would reject', () => {
    expect(productRefusals({ 'cluster-size': 2 })).toEqual(['cluster-size 2: cluster size must be odd (2f+1)']);
    expect(
      productRefusals({ 'election-timeout-ms': 100, 'heartbeat-interval-ms': 50, network: { 'rtt-ms': 300 } }),
    ).toHaveLength(2);
    expect(productRefusals({ 'cluster-size': 3 })).toEqual([]);
  });
});

it('a derived run that misses its aim neither counts as inconclusive nor makes up for a seed that is', () => {
  const missed = Array(8).fill({ ...vague('vacuous'), derived: 'crash-4' });
  const rules = (...runs) =>
    gateReasons(policy('inconclusive_max: 10%\n'), evidence([run(), ...missed, ...runs])).map(({ rule }) => rule);
  expect([rules(), rules(vague('vacuous'))]).toEqual([[], ['too-many-inconclusive']]);
});

it('a run with a known failure is not the run that a gate requires of a scenario', () => {
  const reasons = gateReasons(policy('waived_max: 100%\n'), evidence([known], { acceptedFile: [RARE] }));
  expect(reasons).toMatchObject([{ rule: 'required-run-missing', text: expect.stringContaining('known failure') }]);
});
