/**
 * Keeps the runs of a retest for as long as the build is the same, so that one with `--resume` goes on from there.
 * No record of what runs have read is sure to be complete. So only the user can ask for them, and a gate never does.
 *
 * Only runs in which nothing was in question are kept: those that passed, and those whose faults did not come. Any other
 * run is made again. A kept run has only the counts and names by which a retest chooses its next runs.
 */
import { hash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { activeConfig } from '../../campaign/active-config.ts';
import { configFilesOf } from '../../campaign/config-files.ts';
import type { AcceptedFailure } from '../../campaign/known-failures/failure-key.ts';
import { possibleVariablesOf } from '../../campaign/project.ts';
import { placeOfMark } from '../../campaign/reduce/retest/code-places.ts';
import type { Keeping, KeptRuns } from '../../campaign/reduce/retest/progress.ts';
import { emptyResult, type PoolRun } from '../../campaign/workers/pool.ts';
import type { FilesRead, System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { CHANGED } from '../../plan/attested-keys.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import { isOwnOutput } from '../../programs/node/loading/own-output.ts';
import { installation } from '../../system/programs/cached-result.ts';

const KIND = 'retests';
/** Each stored failure has a file for each build. */
const FILES_MAX = 256;

/** Makes a run, and asks its worker for the files that it has read. */
type RunReading = (plan: RunPlan, endsAtMs?: number) => Promise<PoolRun>;

interface KeptRun {
  readonly result: Partial<RunResult>;
  readonly wallMs: number;
}

interface Kept {
  /** All that the runs have read or looked for. Some files are read only after a fault. */
  readonly files: FilesRead;
  /** By the hashes of their plans. */
  readonly runs: Map<string, KeptRun>;
}

const hashOf = (plan: RunPlan): string => hash('sha256', planText(plan));

function essenceOf(result: RunResult, asked: RunPlan): Partial<RunResult> {
  const { plan, verdict, reason, traceHash, events, virtualUs, faultsFired, reached } = result;
  const { sites = [], passedPoints = [], stepFaults } = result.facts ?? {};
  return {
    ...(!isDeepStrictEqual(plan, asked) && { plan }),
    ...{ verdict, reason, traceHash, events, virtualUs, faultsFired },
    reached: reached.filter(([mark]) => placeOfMark(mark)?.kind === 'line'),
    facts: { sites, passedPoints, ...(stepFaults && { stepFaults }) },
  };
}

function areUnchanged({ own }: System, files: FilesRead): boolean {
  const now = own!.filesRead('', files);
  return Object.entries(files).every(([host, digests]) =>
    Object.entries(digests).every(([path, digest]) => digest !== CHANGED && now[host]?.[path] === digest),
  );
}

/** The lookups of a run leave out those of these names that may be the output of a job. */
function namesBeside(config: string): string[] {
  const folder = dirname(config);
  return readdirSync(folder).filter((name) => name !== 'reports' && !isOwnOutput(resolve(folder, name)));
}

function keyOf(
  { digest, environment, own }: System,
  stem: RunPlan,
  acceptedFailures: readonly AcceptedFailure[],
): string {
  const { file, files } = activeConfig()!;
  const variables = possibleVariablesOf(file);
  // Which libraries a process knows depends on the runs that it has made. They are among the files that runs have read.
  const parts = Object.entries(own!.digests('')).filter(([name]) => !name.startsWith('/'));
  const isEmulated = process.env['FIREDRILL_EMULATE'];
  const build = [installation(), isEmulated, digest, environment, parts];
  return JSON.stringify([build, resolve(file), namesBeside(file), files, variables, acceptedFailures, hashOf(stem)]);
}

class RunsOfBuild implements KeptRuns {
  taken = 0;
  /** The hashes of the earlier runs that nobody has asked for yet. */
  private readonly earlier: Set<string>;
  private readonly key: string;
  private readonly kept: Kept;
  private readonly run: RunReading;

  constructor(key: string, kept: Kept, run: RunReading) {
    this.key = key;
    this.kept = kept;
    this.run = run;
    this.earlier = new Set(kept.runs.keys());
  }

  get unused(): number {
    return this.earlier.size;
  }

  get wallTimesMs(): number[] {
    return [...this.kept.runs.values()].map(({ wallMs }) => wallMs);
  }

  async resultOf(plan: RunPlan, endsAtMs = Infinity): Promise<RunResult> {
    const known = this.kept.runs.get(hashOf(plan));
    if (known !== undefined) {
      if (this.earlier.delete(hashOf(plan))) this.taken++;
      return { ...emptyResult(plan), ...known.result };
    }
    const run = await this.run(plan, endsAtMs === Infinity ? undefined : endsAtMs);
    const { verdict, reason } = run.result;
    if (verdict === 'passed' || (reason === 'vacuous' && Date.now() < endsAtMs)) this.keep(plan, run);
    return run.result;
  }

  private keep(plan: RunPlan, { result, wallMs, files }: PoolRun): void {
    const config = activeConfig()!;
    const essence = essenceOf(result, plan);
    const text = JSON.stringify([essence, files]);
    // A worker loads the config later than the command does.
    if (files === undefined || masked(text) !== text || !isDeepStrictEqual(configFilesOf(config.file), config.files))
      return;
    for (const [host, digests] of Object.entries(files)) {
      const known = (this.kept.files[host] ??= {});
      for (const [path, digest] of Object.entries(digests))
        if ((known[path] ??= digest) !== digest) known[path] = CHANGED;
    }
    this.kept.runs.set(hashOf(plan), { result: essence, wallMs });
    writeCached(KIND, this.key, this.kept, FILES_MAX);
  }
}

/** A worker lists those of one release, so a system with several keeps none. */
export function keepingRuns(run: RunReading, resumes: boolean): Keeping {
  return (stem, acceptedFailures) => {
    const system = systemOf(stem);
    const knowsConfig = Object.keys(activeConfig()?.files ?? {}).length > 0;
    if (!knowsConfig || system.own === undefined || system.own.releases.length > 1) return undefined;
    const key = keyOf(system, stem, acceptedFailures);
    const found = resumes ? readCached<Kept>(KIND, key) : undefined;
    const isValid = found !== undefined && areUnchanged(system, found.files);
    return new RunsOfBuild(key, isValid ? found : { files: {}, runs: new Map() }, run);
  };
}
