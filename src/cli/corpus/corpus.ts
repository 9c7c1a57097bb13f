import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type CorpusEntry,
  entrySignature,
  keepEntry,
  keptAs,
  needsOf,
  readCorpus,
  storedFailure,
} from '../../campaign/known-failures/corpus.ts';
import { siteOf } from '../../campaign/known-failures/signature.ts';
import { plannedRuns } from '../../campaign/reduce/retest/experiments.ts';
import { measure } from '../../campaign/reduce/retest/measure.ts';
import { isRetested, retest } from '../../campaign/reduce/retest/retest.ts';
import { endOf, type RetestLimits, type Setting } from '../../campaign/reduce/retest/setting.ts';
import { soughtFinding, soughtIn } from '../../campaign/reduce/retest/sought.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import { type BundleContent, readBundle } from '../../campaign/storage/bundles/bundle.ts';
import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { plantedBugs } from '../../cluster/registry/registry.ts';
import { withKnownRuns } from '../../commands/runner/beside-bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { withWorkers } from '../../commands/runner/retest-workers.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { versionForNames } from '../../plan/former-names/wanted.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { refusePlanted } from '../../plan/planted.ts';
import type { RunResult } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import { faultsInAccount } from '../../report/account.ts';
import { plainText } from '../../report/plain-text.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { type CorpusRunOptions, runEntries } from './run.ts';

export interface CorpusOptions extends RetestLimits, CorpusRunOptions {
  readonly action: 'add' | 'list' | 'run';
  /** Only for `add`. */
  readonly bundle: string | null;
  readonly note: string | null;
  readonly database: string | null;
  /** null: as many as there are cores. */
  readonly jobs: number | null;
}

/**
 * Keeps, lists or replays plans. `run` returns 1 when an entry ended otherwise than it says, 2 when a retest is
 * inconclusive and 70 when a run was lost;
 * `add` and `list` return 0. An empty corpus proves nothing and is bad input for `run`.
 */
export async function corpus(options: CorpusOptions, out: CommandOutput, engine: Engine): Promise<number> {
  if (options.action === 'list') return list(options, out);
  const { jobs, runs, forMs, resume, nearby } = options;
  const setting = {
    width: jobs ?? defaultJobs(),
    runs,
    forMs,
    resume,
    nearby,
    say: (text: string) => out.stderr(`corpus: ${text}\n`),
  };
  return withWorkers(setting, engine, ({ keeping, ...runner }) =>
    options.action === 'add'
      ? add(options, out, runner, engine)
      : runEntries(options, out, { ...runner, keeping }, engine),
  );
}

/** For a bug that is fixed already. Returns undefined unless the bundle's pack has other programs, and the plan fails on them. */
async function entryFromPack(bundle: BundleContent, options: CorpusOptions, runner: Setting, engine: Engine) {
  const { onProgramsOfPack } = await import('../../commands/runner/pack-programs.ts');
  const tell = (text: string): void => runner.say?.(plainText(text));
  return onProgramsOfPack(options.bundle!, bundle, tell, async () => {
    // Workers would load the programs of this machine.
    const onPack = { ...runner, execute: new Runner(await engine.runPlan()).execute, width: 1 };
    const result = (await onPack.execute([bundle.plan]))[0]!;
    if (soughtFinding(result, soughtIn(bundle))) return measuredEntry(bundle, result, options, onPack);
    tell('the plan does not have the failure on the programs of the pack either');
    return undefined;
  });
}

/** The entry of a bundle, with a measurement if this build has the failure. */
async function measuredEntry(bundle: BundleContent, result: RunResult, options: CorpusOptions, runner: Setting) {
  const entry = entryOf(bundle, result, options);
  const { plan, property } = entry;
  if (entry.expect === 'fails' || !isRetested(plan) || keptAs(options.folder, entry)?.entry.measured) return entry;
  const sought = result.verdict === 'failed' ? { property } : soughtIn(bundle);
  const endsAtMs = endOf(runner);
  const { failure, isOutOfTime } = await retest({ plan, sought }, runner, result);
  if (isOutOfTime) throw new UserError('the time ended before a variation of the plan failed', 'raise --for');
  if (failure === undefined) return entry;
  const { measurement } = await measure(failure.result, sought, runner, endsAtMs, faultsInAccount(bundle.account));
  return { ...entry, measured: measurement };
}

export function costLine(entry: CorpusEntry): string {
  const runs = plannedRuns(storedFailure(entry));
  return `so a retest needs about ${countText(runs, 'run')} to prove a fix, also in each gate`;
}

function stateLines(entry: CorpusEntry, { verdict, reason }: RunResult): string[] {
  const { expect, measured } = entry;
  if (expect === 'fails') return [];
  const stillFails = 'it still fails: firedrill corpus run exits with 1 until the bug is fixed';
  if (measured !== undefined) {
    const { failing, runs } = measured;
    return [
      verdict === 'failed' ? stillFails : 'the plan itself does not fail in this build, but a variation of it does',
      `${failing.length} of ${countText(runs, 'variation')} fail in this build`,
      failing.length === 0 ? TOO_RARE : costLine(entry),
    ];
  }
  if (verdict === 'failed') return [stillFails];
  if (verdict === 'passed')
    return ['the plan does not fail in this build, so nothing shows that this corpus file can find the bug'];
  return [`it proves nothing (${reason}), so firedrill corpus run may reject it: keep a plan that passes`];
}

function packLines(entry: CorpusEntry): string[] {
  if (entry.measured === undefined) return [];
  const { failing, runs } = entry.measured;
  return [
    `${failing.length} of ${countText(runs, 'variation')} fail on the programs of the bundle's pack`,
    failing.length === 0 ? TOO_RARE : costLine(entry),
    'one run of this build does not show a fix: firedrill corpus run retests it',
  ];
}

const TOO_RARE =
  'so a pass in another build will be inconclusive: delete the corpus file, and add a shrunk bundle or raise --runs';

async function add(options: CorpusOptions, out: CommandOutput, runner: Setting, engine: Engine): Promise<number> {
  const bundle = readBundle(options.bundle!);
  refusePlanted(bundle.plan, options.bundle!);
  const result = await withKnownRuns(options.bundle!, bundle.plan, engine, async (runs) => {
    const own = runs.known(bundle.plan) ?? (await runner.execute([bundle.plan]))[0]!;
    runs.keep(bundle.plan, own);
    return own;
  });
  const mayBeFixed = result.verdict !== 'failed' && bundle.files !== undefined && isRetested(bundle.plan);
  const fromPack = mayBeFixed ? await entryFromPack(bundle, options, runner, engine) : undefined;
  const entry = fromPack ?? (await measuredEntry(bundle, result, options, runner));
  if (options.database !== null) markKnown(options.database, entry);
  const { name, isNew } = keepEntry(options.folder, entry);
  const path = join(options.folder, name);
  const { expect, note, needs, measured } = entry;
  if (options.json) {
    const document = {
      path,
      added: isNew,
      expect,
      signature: entrySignature(entry),
      note,
      needs,
      verdict: result.verdict,
      measured: rateOf(measured),
      ...(fromPack?.measured && { measuredOnPack: true }),
    };
    out.stdout(`${JSON.stringify(document, null, 2)}\n`);
    return EXIT.expected;
  }
  out.stdout(
    `${isNew ? 'kept' : 'already kept, unchanged'}: ${path} (${expect === 'passes' ? 'a regression test for' : 'must fail by'} ${entrySignature(entry)})\n`,
  );
  for (const line of fromPack ? packLines(entry) : stateLines(entry, result)) out.stdout(`${line}\n`);
  if (!isNew) out.stdout('To keep a new measurement, delete that file and add the bundle again.\n');
  return EXIT.expected;
}

const rateOf = (measured: CorpusEntry['measured']) =>
  measured && { runs: measured.runs, failed: measured.failing.length };

/** A database that is not there is no place for triage: opening would create an empty one. */
function markKnown(path: string, entry: CorpusEntry): void {
  if (!existsSync(path)) throw new UserError(`there is no database ${path}`, 'name the --db of the campaign');
  const store = CampaignStore.open(path);
  try {
    const own = entrySignature(entry);
    // An entry has no circumstance, so it stands for those that were met so far.
    const narrower = store.signatures(null).filter(({ signature }) => signature.startsWith(`${own}: `));
    for (const { signature } of [{ signature: own }, ...narrower]) store.setKnown(signature, entry.note);
  } finally {
    store.close();
  }
}

/** The entry of a bundle whose plan has just been replayed: the replay knows the site, the bundle only the property. */
function entryOf({ plan, expected }: BundleContent, result: RunResult, options: CorpusOptions): CorpusEntry {
  const needs = needsOf(plan);
  const planted = plantedBugs(plan.system).find(({ id }) => id === plan.mutant);
  const failed = planted !== undefined && siteIn(result, planted.property) !== '' ? planted.property : result.property;
  const property = result.verdict === 'failed' ? failed : expected.property;
  if (property === '' || (needs.length > 0 && result.verdict !== 'failed')) {
    throw new UserError(
      `${options.bundle}: ${needs.length > 0 ? `with ${needs.join(', ')} it does not fail any more` : 'nothing failed in it'}`,
      'keep the bundle of a failure, written by this version of the code',
    );
  }
  const note = (options.note ?? (planted === undefined ? '' : `mutant: ${planted.what}`)).trim();
  if (note === '' || note.includes('\n')) {
    throw new UserError(
      'corpus add: the note is missing or longer than a line',
      'say what went wrong with --note TEXT',
    );
  }
  const expect = needs.length > 0 ? 'fails' : 'passes';
  return { version: versionForNames(), expect, note, property, site: siteIn(result, property), needs, plan };
}

function siteIn({ findings }: RunResult, property: string): string {
  return siteOf({ property, findings });
}

function list({ folder, json }: CorpusOptions, out: CommandOutput): number {
  const kept = readCorpus(folder);
  if (json) {
    const rows = kept.map(({ name, entry: { plan, measured, version: _version, ...words } }) => ({
      name,
      ...words,
      ...sizeOf(plan),
      measured: rateOf(measured),
    }));
    out.stdout(`${JSON.stringify(rows, null, 2)}\n`);
    return EXIT.expected;
  }
  for (const { name, entry } of kept) {
    const needs = entry.needs.length === 0 ? '' : ` with ${entry.needs.join(', ')}`;
    out.stdout(
      `${name}\n  must ${entry.expect === 'passes' ? 'pass' : 'fail'}${needs}: ${entrySignature(entry)}\n  ${entry.note}\n`,
    );
  }
  out.stdout(`${kept.length} ${kept.length === 1 ? 'file' : 'files'} in ${folder}\n`);
  return EXIT.expected;
}

function sizeOf({ scenario, variant, seed, faults }: RunPlan): object {
  return { scenario, variant, seed, faults: faults.length };
}
