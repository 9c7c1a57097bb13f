/**
 * The results of the further runs about a failure, in a private file or beside its bundle. It is only a cache, so a file that does
 * not fit or cannot be written is ignored.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { findSystem } from '../../../engine/systems/known.ts';
import { attempt } from '../../../plan/attempt.ts';
import { writeUnmasked } from '../../../plan/input/write-file.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { learnFrom } from '../../../plan/publishing/data.ts';
import { withholdsText } from '../../../plan/publishing/mode.ts';
import { privatePath } from '../../../plan/publishing/private.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import type { KnownRuns } from '../../reduce/runner.ts';
import { ownBuild } from '../../workers/bullmq/build.ts';
import { writeIfRoom } from '../spare-room.ts';

interface Stored {
  readonly build: string;
  /** By real path, the digests of the files that the programs have read. A run with faults may read more than the first. */
  readonly files: Readonly<Record<string, string>>;
  readonly runs: KnownRuns;
}

/** Not `.json`, so that nothing takes it for a bundle. */
function knownRunsPath(bundle: string): string {
  const beside = `${bundle.replace(/\.json$/, '')}.runs`;
  return withholdsText() ? privatePath(basename(beside), resolve(bundle)) : beside;
}

const digestOf = (path: string): string =>
  attempt(() => createHash('sha256').update(readFileSync(path)).digest('hex'), '');

/** Undefined unless the system's run without faults is kept. Only then is every change of its config or programs noticed. */
function buildOf(plan: RunPlan): string | undefined {
  const id = findSystem(plan)?.baselineId;
  return id && `${ownBuild('').build} ${process.version} ${id}`;
}

function stored(bundle: string, plan: RunPlan): Stored | undefined {
  const build = buildOf(plan);
  const read = (): Stored | undefined => {
    const found = JSON.parse(gunzipSync(readFileSync(knownRunsPath(bundle))).toString()) as Stored;
    const fits = found.build === build && Object.entries(found.files).every(([path, was]) => digestOf(path) === was);
    learnFrom(found.runs);
    return fits ? { ...found, runs: [...new Map(found.runs)] } : undefined;
  };
  return build === undefined ? undefined : attempt(read, undefined);
}

export const knownRunsBeside = (bundle: string, plan: RunPlan): KnownRuns => stored(bundle, plan)?.runs ?? [];

export function keepKnownRuns(bundle: string, plan: RunPlan, all: KnownRuns): void {
  const build = buildOf(plan);
  // What an operator's commands have printed may be the text of a file.
  const runs = all.filter(([, { commands }]) => commands.length === 0);
  if (build === undefined || runs.length === 0) return;
  const read = [...(findSystem(plan)?.realFiles?.contents().values() ?? [])];
  const files = {
    ...stored(bundle, plan)?.files,
    ...Object.fromEntries(read.map(({ real }) => [real, digestOf(real)])),
  };
  const text = JSON.stringify({ build, files, runs } satisfies Stored);
  if (masked(text) !== text) return;
  const [path, bytes] = [knownRunsPath(bundle), gzipSync(text)];
  attempt(
    () => writeIfRoom('recording', [{ path, bytes: bytes.length, write: () => writeUnmasked(path, bytes) }]),
    undefined,
  );
}
