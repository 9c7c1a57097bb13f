import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { ownCommit } from '../../campaign/commit.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { readCorpus, usualCorpus } from '../../campaign/known-failures/corpus.ts';
import { startedAs } from '../../campaign/started-as.ts';
import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { campaignOf, type OpenCampaign } from '../../commands/fuzz/campaign.ts';
import { mergeShards } from '../../commands/fuzz/merge.ts';
import type { FuzzProgress } from '../../commands/fuzz/meter.ts';
import type { FuzzOptions } from '../../commands/fuzz/options.ts';
import { pruneToFit } from '../../commands/fuzz/pruning.ts';
import type { FuzzReport } from '../../commands/fuzz/report.ts';
import { runSession } from '../../commands/fuzz/session.ts';
import { readShards, writeShard } from '../../commands/fuzz/shard-files.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { startWorkers } from '../../commands/runner/workers.ts';
import { withdrawShard } from '../../commands/totals/shard-file.ts';
import { attempt } from '../../plan/attempt.ts';
import { makeFolder } from '../../plan/input/write-file.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { errorLines } from '../../report/first-run.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { type Interrupt, interruptOfProcess } from '../interrupt.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import type { CodeCoverage } from './code-coverage.ts';
import { CoverageFolder, coverageText } from './code-coverage.ts';
import { extentText, markLines, strategyText } from './details.ts';
import { keepReport } from './keep.ts';
import { fuzzProgressOn } from './progress.ts';
import { fuzzText, withEntries } from './text.ts';

/**
 * Wall time after which a run of a campaign is killed, to be repeated with ten times as much. Its limit of events
 * ends an honest run after some seconds; a campaign cannot wait for minutes at each one that is not.
 */
const WATCHDOG_MS_MAX = 20_000;

/** Runs a campaign to its end, its time or Ctrl-C, reports what it shows, and returns the exit code. */
export async function fuzz(
  options: FuzzOptions,
  out: CommandOutput,
  given: Engine,
  interrupt: Interrupt = interruptOfProcess(),
): Promise<number> {
  const engine = { ...given, watchdogMs: Math.min(given.watchdogMs, WATCHDOG_MS_MAX) };
  // Read first: an entry that is broken is told before anything runs.
  const kept = readCorpus(options.corpus ?? usualCorpus(), options.corpus === null);
  const accepted = await Accepted.read(activeConfig()?.file);
  const context = { options, out, engine, kept, accepted };
  let workers: CampaignEngine | undefined;
  let counting: CoverageFolder | undefined;
  let store: CampaignStore | undefined;
  // A command that is mistaken, or that has no Redis, leaves no campaign behind: a later --resume would take it.
  try {
    if (options.merge !== undefined) {
      const shards = await readShards(options.merge, context);
      store = openStore(options);
      const { report: merged } = await mergeShards(shards, { ...context, store });
      const code = print(merged, { ...context, store });
      prune(store, merged.campaign.id, options, out);
      return code;
    }
    const begin = await campaignOf(options, engine);
    const jobs = options.jobs ?? defaultJobs();
    workers = await startWorkers(options.redis, jobs, engine, out);
    store = openStore(options);
    const campaign = begin(store);
    const { id, spec } = campaign.record;
    if (options.coverage === true) counting = new CoverageFolder(systemOf(spec.system));
    announce(campaign, options, out);
    if (spec.shard !== undefined) withdrawShard('fuzz', options.reports, campaign.order.shard);
    const beginProgress = (): FuzzProgress => fuzzProgressOn(out, options.json);
    const filesRead = spec.shard === undefined ? undefined : {};
    const concluded = await runSession(campaign, workers, {
      ...context,
      store,
      jobs,
      signal: interrupt.signal,
      beginProgress,
      filesRead,
    });
    const codeCoverage = counting?.write(join(options.reports, 'lcov.info'));
    if (codeCoverage?.binaries) store.setBinaries(id, codeCoverage.binaries);
    const code = print(concluded.report, { ...context, store }, codeCoverage);
    writeShard(campaign.record, concluded, { ...context, store }, filesRead);
    prune(store, id, options, out);
    return code;
  } finally {
    interrupt.release();
    // Before the store: no result may come after it is closed.
    await workers?.close();
    store?.close();
    counting?.close();
  }
}

interface PrintContext {
  readonly options: FuzzOptions;
  readonly out: CommandOutput;
  readonly store: CampaignStore;
}

function print(report: FuzzReport, { options, out, store }: PrintContext, codeCoverage?: CodeCoverage): number {
  if (codeCoverage !== undefined && !options.json) out.stdout(`${coverageText(codeCoverage)}\n`);
  if (options.rare && !options.json) for (const line of markLines(report, columnsOf(out))) out.stdout(`${line}\n`);
  const uses = new UnsupportedUses().addRun({ facts: report.summary.notices }).addNotices(report.summary.jvms);
  for (const line of uses.warning()) out.stderr(`${line}\n`);
  try {
    if (options.keep !== null)
      out.stderr(`kept: ${keepReport(report, options.reports, options.keep, commandText(), ownCommit()).join(', ')}\n`);
  } finally {
    // The verdict comes last, and also if the report cannot be kept.
    if (options.json)
      out.stdout(`${JSON.stringify({ ...report, signatures: withEntries(report), codeCoverage }, null, 2)}\n`);
    else out.stdout(fuzzText(report, out, store.campaigns().at(-1)?.id === report.campaign.id), 'painted');
  }
  return report.exitCode;
}

/** A database that stays too large must not cost the verdict. */
function prune(store: CampaignStore, id: number, { db, dbMegabytesMax }: FuzzOptions, out: CommandOutput): void {
  if (dbMegabytesMax === undefined) return;
  const cause = `${db} had more than ${dbMegabytesMax} MB (--db-max)`;
  try {
    const ids = pruneToFit(store, id, dbMegabytesMax * 1e6);
    if (ids.length > 0)
      out.stderr(`firedrill: ${cause}, so it keeps only the new failures of these campaigns: ${ids.join(', ')}\n`);
  } catch (error) {
    if (!isUserError(error)) throw error;
    out.stderr(`firedrill: warning: ${cause}, and pruning it failed: ${error.message}\n`);
  }
}

/** Opening makes a database where there is none, and there a campaign to resume cannot be. */
function openStore({ db, reports, resume }: FuzzOptions): CampaignStore {
  if (resume && !existsSync(db)) {
    throw new UserError(
      `there is no database ${db}, so there is no campaign to resume`,
      'name the database of the campaign with --db FILE, or leave out --resume to begin one',
    );
  }
  // Where the folder of the reports cannot be made, opening the database says why.
  if (db.startsWith(`${reports}/`)) attempt(() => makeFolder(dirname(db)), undefined);
  return CampaignStore.open(db);
}

/** What runs, before anything does: a random range must be known even if the process is killed. */
function announce({ record }: OpenCampaign, { json, resume }: FuzzOptions, out: CommandOutput): void {
  const { system, scenarios, variants } = record.spec;
  const names = new Set(scenarios.map((scenario, index) => (variants[index] === 'swarm' ? system : scenario)));
  const text = `campaign ${record.id}${resume ? ' resumed' : ''}: ${extentText(record.spec)} of ${[...names].join(', ')} (${strategyText(record.spec)})\n`;
  if (json) out.stderr(text);
  else out.stdout(text);
  for (const line of errorLines(systemOf(system).firstRun?.errors)) out.stderr(`${line}\n`);
}

function commandText(): string {
  return `${startedAs()} ${process.argv.slice(2).join(' ')}`;
}
