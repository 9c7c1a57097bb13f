import { activeConfig } from '../../campaign/active-config.ts';
import { ownCommit } from '../../campaign/commit.ts';
import { ownBuild } from '../../campaign/workers/bullmq/build.ts';
import { addedSystems } from '../../engine/systems/known.ts';
import type { RunResult } from '../../plan/result.ts';
import type { ReportModel } from '../../report/model.ts';
import { rowLines } from '../../report/rows.ts';
import type { ReportContext } from '../report/context.ts';
import type { Attestation, Attested } from './attestation.ts';
import { type Builds, changedIn, noticesOf } from './builds.ts';
import { canaryRows } from './canaries.ts';
import { coverageOf, type GateCoverage } from './code-coverage.ts';
import { compare } from './comparison.ts';
import { judgedCorpus } from './corpus.ts';
import { GateLedger } from './ledger.ts';
import { ownCode } from './own-code.ts';
import { type CanaryRow, distinctRuns, type GateRecords, unpackRuns } from './records.ts';
import { repairReasons } from './repair-controls.ts';
import { gateModel } from './report.ts';
import { gateRows } from './rows.ts';
import { isAccepted } from './rules/accepted-runs.ts';
import type { GateEvidence } from './rules/evidence.ts';
import { gateVerdict } from './rules/rules.ts';
import { windowOf } from './searches.ts';
import type { GateWork } from './work.ts';

export interface Judging {
  readonly work: GateWork;
  readonly context: ReportContext;
  readonly builds: Builds;
  /** `YYYY-MM-DD` in UTC. */
  readonly today: string;
  /** Without a config, `--commit` names the commit of a product that a built-in system models. */
  readonly isCommitNamed: boolean;
  /** The attestation to compare with, and that of the last gate. */
  readonly baseline: Attestation | null;
  readonly last: Attestation | null;
}

export interface Judgement {
  readonly attestation: Attested;
  readonly code: GateCoverage;
  readonly warnings: readonly string[];
  /** Makes the report, for which failed runs are repeated and explained. */
  report(): Promise<ReportModel>;
}

interface Sums {
  readonly ledger: GateLedger;
  readonly evidence: GateEvidence;
  /** The runs of scenarios, if they are compared with the last release. */
  readonly compared: readonly RunResult[];
  readonly repeated: number;
}

function sumsOf({ work, context, today, baseline }: Judging, shards: readonly GateRecords[]): Sums {
  const explained = Object.fromEntries(shards.flatMap((shard) => Object.entries(shard.explained)));
  const ledger = new GateLedger(context, work, longestMs(shards), explained);
  const { packed, repeated } = distinctRuns(shards);
  const compared: RunResult[] = [];
  for (const each of packed) {
    const runs = unpackRuns(each);
    for (const gated of runs) ledger.add(gated);
    if (work.upgrade !== null && runs[0]!.run.variant === 'safe') compared.push(runs[0]!.result);
  }
  if (packed.length === 0) {
    for (const { system, profile } of work.plans) ledger.assembly.concerns(system, profile);
    for (const { id } of work.searched) ledger.assembly.concerns(id, 'intended');
  }
  const evidence = {
    ...ledger.evidence(),
    today,
    required: work.required,
    canaries: [],
    late: shards.flatMap(({ shard, isOutOfTime }) => (isOutOfTime ? shard : [])),
    changed: changedIn(shards.flatMap(({ builds }) => builds)),
    baseline: baseline?.baseline ?? null,
    acceptedFile: work.acceptedFile.entries,
  };
  return { ledger, evidence, compared, repeated };
}

const longestMs = (shards: readonly GateRecords[]): number => Math.max(...shards.map(({ wallMs }) => wallMs));

/** What the runs of one shard show by themselves. */
export function judgeShard(judging: Judging, records: GateRecords): Pick<Attested, 'reasons' | 'exitCode' | 'totals'> {
  const { ledger, evidence } = sumsOf(judging, [records]);
  return { ...gateVerdict(judging.work.policy, evidence, [], true), totals: ledger.totals.counts.result() };
}

export function judge(judging: Judging, shards: readonly GateRecords[]): Judgement {
  const { work, context, builds } = judging;
  const { versions } = context.engine;
  const { ledger, evidence, compared, repeated } = sumsOf(judging, shards);
  const failed = evidence.runs.filter(
    (run) => run.verdict === 'failed' && !run.expected && !isAccepted(work.acceptedFailures, run),
  );
  const canaries = canaryRows(shards, new Set(failed.map(({ signature }) => signature)), context);
  const own = ownCode(ledger.judged, evidence.systems);
  const code = coverageOf(
    work.policy,
    shards.flatMap((each) => each.code),
  );
  const corpus = judgedCorpus(work, shards);
  const isWhole = evidence.late!.length === 0;
  const further = [...repairReasons(work.plans, shards), ...own.reasons, ...code.reasons, ...corpus.reasons];
  const { reasons, exitCode } = gateVerdict(work.policy, { ...evidence, canaries }, further);
  const races = shards.flatMap((each) => each.races);
  const twins = shards.flatMap((each) => each.twins);
  const isUsers =
    addedSystems().some(({ id }) => work.systems.has(id)) || (judging.isCommitNamed && activeConfig() === undefined);
  const notSimulated = noticesOf(ledger.judged);
  const facts: Attested = {
    subject: ledger.assembly.subject(),
    verdict: reasons.length === 0 ? 'passed' : 'failed',
    reasons,
    exitCode,
    ...(own.code.length > 0 && { code: own.code, builds: builds.of(ledger.judged) }),
    ...(work.upgrade && isWhole && { upgrade: compare(work.upgrade, compared, twins) }),
    ...(isUsers ? { commit: work.commit, dirty: shards.some(({ dirty }) => dirty) } : ownCommit()),
    versions: { ...versions, build: ownBuild(versions.firedrill).build },
    profiles: ledger.profiles(),
    budget: 'restricted',
    policy: work.cited,
    config: work.config?.cited ?? null,
    seeds: seedsOf(work, shards, repeated),
    ...ledger.attested(),
    ...(notSimulated.length > 0 && { notSimulated }),
    totals: ledger.totals.counts.result(),
    ...(corpus.lines.length > 0 && { corpus: corpus.lines }),
    ...ledger.restsOn(),
    ...(races.length > 0 && { races }),
    canaries: canaries.map(attestedCanary),
    ...ledger.acceptedSoFar(),
    startedAt: shards.map(({ startedAt }) => startedAt).sort()[0]!,
    wallSeconds: Math.round(longestMs(shards) / 100) / 10,
  };
  const checks = new Map([...ledger.bySystem].map(([id, totals]) => [id, totals.exercised.result().checks]));
  const rows = gateRows(facts, { work, runs: evidence.runs, checks });
  const attestation = { ...facts, rows, basis: rowLines(rows) };
  const warnings = [
    ...ledger.totals
      .unsupportedUses()
      .warning()
      .filter((line) => !notSimulated.includes(line)),
    ...(isWhole ? own.warnings : []).map((text) => `firedrill: warning: ${text}`),
  ];
  const report = (): Promise<ReportModel> => gateModel(work, attestation, ledger, canaries, judging.last);
  return { attestation, code, warnings, report };
}

function seedsOf(
  { policy, from, strategies, commit }: GateWork,
  shards: readonly GateRecords[],
  repeated: number,
): Attested['seeds'] {
  return {
    from,
    rehearsals: policy.scenarios?.seeds ?? 0,
    drawn: shards.reduce((sum, { seeds }) => sum + seeds, 0),
    strategies,
    ...(repeated > 0 && { repeated }),
    ...(policy.random && { window: windowOf(policy.random, shards.length) }),
    ...(shards.length > 1 && { shards: shards.length }),
    commit,
  };
}

function attestedCanary({
  id,
  system,
  killed,
  status,
  killingSeed,
  replay,
  foundBy,
  isUndecided,
}: CanaryRow): Attestation['canaries'][number] {
  return {
    id,
    system: system!,
    killed,
    status,
    seed: killingSeed,
    ...(replay !== undefined && { replay }),
    ...(foundBy && { foundBy }),
    ...(isUndecided && { isUndecided }),
  };
}
