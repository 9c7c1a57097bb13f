/** Which failure a bundle stands for. */

import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import {
  accepts,
  FAILURE_KEY,
  type FailureKey,
  failuresOf,
  type KeyedFailure,
  type Matched,
  matchedOf,
  withSignatureRead,
} from '../../campaign/known-failures/failure-key.ts';
import type { Runner } from '../../campaign/reduce/runner.ts';
import { type BundleContent, readBundle, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { withNeededFiles } from '../../commands/investigate/causes/needed-files.ts';
import { withoutNeedlessHits } from '../../commands/investigate/causes/needed-hits.ts';
import { withKnownRuns } from '../../commands/runner/beside-bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { refusePlanted } from '../../plan/planted.ts';
import type { RunResult } from '../../plan/result.ts';
import { ignoreUserError, UserError } from '../../plan/user-error.ts';

export interface Chosen {
  readonly failure: Matched;
  /** The run and its failure, if it has been made again. */
  readonly replayed?: { readonly result: RunResult; readonly failure: KeyedFailure };
  /** How many further failures of the run are not accepted. */
  readonly others: number;
  /** How many faults have taken effect, if the run has been made again. */
  readonly faults?: number;
  readonly hasNeedlessHits?: boolean;
}

/** For these, a replay may show more than a bundle says. */
const REPLAYED = ['INV-WORKLOAD', 'INV-ALWAYS', 'INV-NO-EXCEPTION', 'INV-RECOVERS', 'INV-QUORUM-SERVES'];

/**
 * `explore` names the failure in its bundles, because the system of a test cannot be loaded by a command. Where a run has
 * several failures and its bundle names none, the first that is not accepted yet is meant.
 */
export async function failureIn(path: string, accepted: Accepted, engine: Engine): Promise<Chosen> {
  const { content } = readIntact(path);
  refusePlanted(Object(content['plan']), path);
  const { data: named } = FAILURE_KEY.safeParse(content['failure']);
  if (named === undefined) return replayed(path, accepted, engine);
  const isReplayed = REPLAYED.includes(withSignatureRead(named).property) && named.files === undefined;
  const again = isReplayed ? await replayed(path, accepted, engine, named).catch(ignoreUserError) : undefined;
  return again ?? { failure: matchedOf(named), others: 0 };
}

async function replayed(path: string, accepted: Accepted, engine: Engine, named?: FailureKey): Promise<Chosen> {
  const bundle = readBundle(path);
  return withKnownRuns(path, bundle.plan, engine, (runner) => chosenIn(path, bundle, accepted, runner, named));
}

async function chosenIn(
  path: string,
  bundle: BundleContent,
  accepted: Accepted,
  runner: Runner,
  named?: FailureKey,
): Promise<Chosen> {
  const { plan, expected, environment } = bundle;
  if (expected.verdict !== 'failed')
    throw new UserError(`${path}: nothing failed in this run`, 'name the bundle of a failure');
  if (environment !== undefined && runner.known(plan) === undefined)
    announceWait('running the bundle again, to find what distinguishes its failure');
  const { run } = runner;
  const { result } = await run(plan, { recording: false });
  const system = systemOf(plan);
  const isSame = result.verdict === 'failed' && result.property === expected.property;
  const failures = isSame ? failuresOf(system, result) : [];
  const open = failures.filter((each) => accepted.entryOf(each) === undefined);
  const isNamed = (each: KeyedFailure): boolean => accepts({ ...named!, needs: [] }, each);
  const meant =
    named === undefined
      ? (open[0] ?? failures[0])
      : (failures.find((each) => accepts(named, each)) ?? failures.find(isNamed));
  if (meant === undefined)
    throw new UserError(
      `${path}: the run no longer fails with ${expected.property}`,
      'search again, and accept the bundle of a failure that the present code has',
    );
  const withFiles = await withNeededFiles(result, meant.finding, run);
  const finding = await withoutNeedlessHits(result, withFiles, run);
  const [failure = meant] = finding === meant.finding ? [] : failuresOf(system, { ...result, findings: [finding] });
  const others = open.filter((each) => !accepts(failure.key, each)).length;
  return {
    failure,
    replayed: { result, failure },
    others,
    faults: result.faultsFired.length,
    hasNeedlessHits: finding !== withFiles,
  };
}
