import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { type Commit, commitAround } from '../../campaign/commit.ts';
import { projectFolders } from '../../campaign/config.ts';
import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { type Attestation, attestationText, readBaseline } from '../../commands/gate/attestation.ts';
import { buildsOf } from '../../commands/gate/builds.ts';
import { GateCampaign } from '../../commands/gate/campaign.ts';
import { type GateInputs, readGateInputs } from '../../commands/gate/inputs.ts';
import { type Judgement, type Judging, judge, judgeShard } from '../../commands/gate/judgement.ts';
import { lastGateIn } from '../../commands/gate/news.ts';
import { emptyRecords, type GateRecords } from '../../commands/gate/records.ts';
import { withTrend, writeGateReports } from '../../commands/gate/report.ts';
import { identityOf, readShards, writeShard } from '../../commands/gate/shard-file.ts';
import { verify } from '../../commands/gate/verify.ts';
import { withdrawAttestation } from '../../commands/gate/withdraw.ts';
import { workOf } from '../../commands/gate/work.ts';
import { reportContext } from '../../commands/report/context.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { InterruptedFailures } from '../../commands/runner/interrupted-failures.ts';
import { startWorkers } from '../../commands/runner/workers.ts';
import { withdrawShard } from '../../commands/totals/shard-file.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { checkFolder } from '../../plan/input/write-file.ts';
import { type Shard, shardText, WHOLE } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ScenarioPages } from '../../report/scenarios/pages.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { progressOn } from '../terminal/progress.ts';
import { tellStrength } from './strength.ts';
import { gateText, shardLines } from './text.ts';

export interface GateOptions {
  /** File of the policy; '' for the project's own. */
  readonly policy: string;
  /** An attestation to check against the present build, in the place of running a policy. */
  readonly verify?: string;
  readonly baseline: string | null;
  /** The last gate in `out`, if its attestation has been removed already. */
  readonly last?: Attestation | null;
  /** What is tried; null: firedrill's own commit, with seeds from HEAD of the working directory. */
  readonly commit: string | null;
  readonly configFrom: string | null;
  readonly configSchema: boolean;
  /** Folder of what is written. */
  readonly out: string;
  /** Null: as many workers as the machine has room for. */
  readonly jobs: number | null;
  readonly json: boolean;
  /** Makes only this part of the runs, and writes their records instead of a verdict. */
  readonly shard?: Shard;
  /** Folders or files of shards, whose records are judged in the place of making runs. */
  readonly merge?: readonly string[];
  /** The Redis behind which workers make the runs. Without it they run on this machine. */
  readonly redis?: string;
  /** Reports which single syncs the policy would miss, instead of a verdict. */
  readonly strength?: boolean;
}

/** What a gate takes from its surroundings, handed in by tests. */
export interface GateContext {
  /** `YYYY-MM-DD` in UTC. */
  readonly today: string;
  readonly startedAt: string;
  /** Of the working directory. */
  readonly commit: Commit;
}

function ownContext(): GateContext {
  const startedAt = new Date().toISOString();
  return { today: startedAt.slice(0, 10), startedAt, commit: commitAround('.') };
}

/** Tries what a policy requires and says whether the gate opens. Returns the exit code of R31. */
export async function gate(
  options: GateOptions,
  out: CommandOutput,
  engine: Engine,
  pages: ScenarioPages,
  surroundings: GateContext = ownContext(),
): Promise<number> {
  if (options.configSchema) {
    const { configJsonSchema } = await import('../../commands/gate/policy/config.ts');
    out.stdout(`${JSON.stringify(configJsonSchema(), null, 2)}\n`);
    return EXIT.expected;
  }
  if (options.verify !== undefined) return verify(options.verify, options.json, out, engine);
  const found = { ...options, policy: options.policy || findPolicy(options) };
  const judging = await prepare(found, engine, pages, surroundings);
  const { work, builds } = judging;
  if (options.strength)
    return withWorkers(options, engine, out, (workers) => tellStrength(judging, workers, options.json, out));
  if (options.merge !== undefined)
    return tell(
      judge(judging, await readShards(options.merge, identityOf(work, builds, engine.versions), builds)),
      options,
      out,
    );
  const identity = options.shard && identityOf(work, builds, engine.versions);
  const records = emptyRecords(options.shard ?? WHOLE, surroundings.startedAt, surroundings.commit.dirty);
  const failures = new InterruptedFailures(out, options.out, engine.versions);
  try {
    await makeRuns(judging, records, options, out, failures);
    if (identity === undefined) return await tell(judge(judging, [records]), options, out);
    return tellShard(judging, records, writeShard(options.out, identity, records), options, out);
  } finally {
    failures.release();
  }
}

/** It is looked for as the config is, and then beside the config. */
function findPolicy({ out, baseline }: GateOptions): string {
  const folders = [...projectFolders(resolve()), dirname(activeConfig()?.file ?? '.')];
  const file = folders.map((folder) => relative('.', join(folder, 'firedrill.gate.yaml'))).find(existsSync);
  if (file !== undefined) return file;
  withdrawAttestation(out, baseline);
  throw new UserError(
    'a gate needs a policy, and this project has no firedrill.gate.yaml',
    'write --policy FILE; firedrill init writes one, and examples/ci/gate.yaml is one to start from',
  );
}

async function withWorkers<Value>(
  { redis, jobs }: GateOptions,
  engine: Engine,
  out: CommandOutput,
  use: (workers: CampaignEngine) => Promise<Value>,
): Promise<Value> {
  const workers = await startWorkers(redis ?? null, jobs, engine, out);
  // Ctrl-C must leave no worker computing, and no run in a queue.
  const close = (): Promise<void> => workers.close();
  const end = (signal: NodeJS.Signals): unknown => close().then(() => process.exit(signal === 'SIGINT' ? 130 : 143));
  process.on('SIGINT', end).on('SIGTERM', end).on('exit', close);
  try {
    return await use(workers);
  } finally {
    process.off('SIGINT', end).off('SIGTERM', end).off('exit', close);
    await close();
  }
}

async function makeRuns(
  { work, builds, context }: Judging,
  records: GateRecords,
  options: GateOptions,
  out: CommandOutput,
  failures: InterruptedFailures,
): Promise<void> {
  const progress = progressOn(out, options.json);
  const run = (workers: CampaignEngine): Promise<void> =>
    new GateCampaign({
      work,
      records,
      builds,
      workers,
      own: context.engine,
      out,
      onFailure: (result) => failures.add(result),
      onProgress: (state) => progress.show({ label: 'gate: runs', ...state }),
    }).run();
  await withWorkers(options, context.engine, out, run).finally(() => progress.end());
}

/** Reads all input. Whether or not that works, no attestation of an earlier gate is left in the folder. */
async function prepare(
  options: GateOptions,
  engine: Engine,
  pages: ScenarioPages,
  { today, commit }: GateContext,
): Promise<Judging> {
  try {
    const context = await reportContext(engine, pages, options.out);
    const inputs = await readGateInputs(options, context);
    const baseline = baselineIn(options, inputs);
    // What cannot be written must be known before hours of runs.
    checkFolder(options.out);
    const last = options.last ?? lastGateIn(options.out) ?? baseline;
    if (options.shard) withdrawShard('gate', options.out, options.shard);
    const builds = await buildsOf(inputs.upgrade, engine);
    const work = workOf(inputs, options.commit ?? commit.commit);
    return { work, context, builds, today, baseline, last, isCommitNamed: options.commit !== null };
  } finally {
    if (!options.strength) withdrawAttestation(options.out, options.baseline);
  }
}

function tellShard(
  judging: Judging,
  records: GateRecords,
  file: string,
  { json }: GateOptions,
  out: CommandOutput,
): number {
  const { totals, reasons, exitCode } = judgeShard(judging, records);
  const document = { version: 1, shard: shardText(records.shard), file, totals, reasons, exitCode };
  out.stdout(
    `${json ? JSON.stringify(document, null, 2) : shardLines(records.shard, totals, reasons, file).join('\n')}\n`,
  );
  return exitCode;
}

/** Writes the reports and prints the verdict, which is printed even where they cannot be written. */
async function tell(
  { attestation, code, warnings, report }: Judgement,
  { out: folder, json }: GateOptions,
  out: CommandOutput,
): Promise<number> {
  for (const line of warnings) out.stderr(`${line}\n`);
  const { binaries, lcov } = code;
  const model = { ...(await withTrend(await report(), folder)), ...(binaries.length > 0 && { binaries }) };
  const text = attestationText(attestation);
  const { written, problem } = writeGateReports(folder, model, text, lcov);
  if (json) out.stdout(text);
  else out.stdout(gateText({ attestation, model, written }, out), 'painted');
  if (problem === null) return attestation.exitCode;
  out.stderr(`firedrill: ${problem.message}\n`);
  return worstExit([attestation.exitCode, EXIT.usage]);
}

/** The baseline, when one is named. Throws a `UserError` where the policy would not look at it. */
function baselineIn({ baseline, policy: file }: GateOptions, { policy }: GateInputs): Attestation | null {
  if (baseline === null) return null;
  if (policy.baseline !== undefined) return readBaseline(baseline);
  throw new UserError(
    `${file} has no key baseline, so nothing would be compared with ${baseline}`,
    'add baseline: {} to the policy (docs/reference/policy.md says what it may hold), or leave out --baseline',
  );
}
