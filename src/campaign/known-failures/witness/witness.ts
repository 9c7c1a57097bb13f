/** Finds the witness of a failure, or checks the one that the user names, and measures how often runs have both. */

import { systemOf } from '../../../engine/systems/known.ts';
import { preparedFor } from '../../../engine/systems/of-plan.ts';
import { countText } from '../../../plan/count-text.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import type { FailureRate } from '../../../plan/outcome.ts';
import { quoted } from '../../../plan/publishing/knowledge.ts';
import type { RunResult } from '../../../plan/result.ts';
import { digestedSign, readSign } from '../../../plan/signs.ts';
import { UserError } from '../../../plan/user-error.ts';
import { endOf, type Setting } from '../../reduce/retest/setting.ts';
import { soughtOf } from '../../reduce/retest/sought.ts';
import { accepts, type FailureKey, failuresOf, type KeyedFailure } from '../failure-key.ts';
import {
  candidatesAmong,
  chosenWitness,
  isOfFaults,
  NAMED_SHARE_MAX,
  namedWitness,
  PASSING_MIN,
  type RunSigns,
  runsWith,
} from './choice.ts';
import { FAILING_MIN, failingVariations, type Sampling, searchedRuns, variationsOf } from './samples.ts';

const SEARCH_RUNS = 20;
const LISTED_MAX = 8;

export interface Witnessed {
  /** Its witness has the texts of the programs. */
  readonly key: FailureKey;
  readonly rate: FailureRate;
  /** The failing variations, which all have the witness. A witness that the user names needs none. */
  readonly variations: number;
  readonly passing: { readonly runs: number; readonly withWitness: number };
  /** The measured runs that have the symptom, but do not match. */
  readonly unmatched: number;
}

export interface NoWitness {
  readonly why: string;
  /** The closest signs, of which the user may name one. */
  readonly candidates: readonly string[];
}

const failuresIn = (result: RunResult): KeyedFailure[] =>
  result.verdict === 'failed' ? failuresOf(systemOf(result.plan), result) : [];

const hasFailure = (key: FailureKey, result: RunResult): boolean =>
  failuresIn(result).some((failure) => accepts(key, failure));

const symptomOf = ({ scenario, signature }: FailureKey): FailureKey => ({ scenario, signature });

/** A line replaces the circumstances, which often differ between the runs of one bug. A fault alone says too little for that. */
const keyWith = (key: FailureKey, witness: string[]): FailureKey => ({
  ...(isOfFaults(witness) ? key : symptomOf(key)),
  witness,
});

function signsOf({ finding }: KeyedFailure): string[] {
  const { signs = [] } = readFacts(finding.args);
  for (const sign of signs) if (sign !== digestedSign(sign)) quoted(readSign(sign).what);
  return [...signs];
}

async function commonSigns(failed: RunResult, failure: KeyedFailure, sampling: Sampling) {
  const symptom = symptomOf(failure.key);
  sampling.runner.say?.('looking for a witness in variations of the failure');
  const failing = await failingVariations(
    failed,
    soughtOf(failure.finding),
    (each) => hasFailure(symptom, each),
    sampling,
  );
  const isCommon = (sign: string): boolean =>
    failing.every((each) => hasFailure({ ...symptom, witness: [sign] }, each));
  return { signs: signsOf(failure).filter(isCommon), variations: failing.length };
}

/** The search gives the passing runs. It also gives the rate, unless the failure is one of a scenario. */
async function measuredRuns({ plan }: RunResult, sampling: Sampling) {
  const runs = sampling.runner.runs ?? SEARCH_RUNS;
  sampling.runner.say?.(`making a search of ${countText(runs, 'run')}, to compare with the passing ones`);
  const searched = await searchedRuns(await preparedFor(systemOf(plan), plan), runs, sampling);
  const passing = searched
    .filter(({ verdict }) => verdict === 'passed')
    .map(({ facts }): RunSigns => new Set(facts?.signs?.map(({ signDigest }) => signDigest)));
  const measured = plan.variant === 'swarm' ? searched : await variationsOf(plan, sampling);
  return { passing, measured };
}

function named(signs: readonly string[], text: string): { signs: string[]; variations: number } {
  const witness = namedWitness(signs, text);
  if (witness.length > 0) return { signs: witness, variations: 0 };
  const listed = candidatesAmong(signs).slice(0, LISTED_MAX);
  throw new UserError(
    `--witness ${text}: this failure has no such sign`,
    listed.length === 0
      ? 'leave the option out, because it has no sign at all'
      : `name one of these:\n  ${listed.join('\n  ')}`,
  );
}

/** `failure` is one of the run `failed`, and `text` is what the user has named. */
export async function witnessOf(
  failed: RunResult,
  failure: KeyedFailure,
  text: string | undefined,
  runner: Setting,
): Promise<Witnessed | NoWitness> {
  const own = signsOf(failure);
  const none = (why: string, signs = own, remedy = 'name a rarer sign'): NoWitness => {
    if (text !== undefined) throw new UserError(`--witness ${text} was not accepted: ${why}`, remedy);
    return { why, candidates: candidatesAmong(signs).slice(0, LISTED_MAX) };
  };
  if (text === undefined && candidatesAmong(own).length === 0)
    return none('no line and no fault comes with the failure');
  const endsAtMs = endOf(runner);
  const halfTime = { runner, endsAtMs: (Date.now() + endsAtMs) / 2 };
  const { signs, variations } = text === undefined ? await commonSigns(failed, failure, halfTime) : named(own, text);
  if (text === undefined && variations < FAILING_MIN) return none('too few variations of the run have its failure');
  if (candidatesAmong(signs).length === 0) return none('its failing variations have no sign in common');
  const { passing, measured } = await measuredRuns(failed, { runner, endsAtMs });
  const tooFew = `the search had ${countText(passing.length, 'passing run')}, and a comparison needs ${PASSING_MIN}`;
  if (Date.now() >= endsAtMs && passing.length < PASSING_MIN)
    return none(`${tooFew}, but the time of --for has ended`, signs, 'raise --for');
  if (Date.now() >= endsAtMs && measured.length === 0)
    return none('the time of --for has ended before its rate was measured', signs, 'raise --for');
  if (passing.length < PASSING_MIN) return none(tooFew, signs, 'raise --runs, or fix the other failures first');
  const witness = text === undefined ? chosenWitness(signs, passing) : signs;
  if (witness.length === 0) return none('passing runs often have the signs of its failing variations too', signs);
  const withWitness = runsWith(witness, passing);
  if (withWitness > NAMED_SHARE_MAX * passing.length)
    return none(`${withWitness} of ${countText(passing.length, 'passing run')} have it too`);
  const key = keyWith(failure.key, witness);
  const unmatched = measured.filter((each) => !hasFailure(key, each) && hasFailure(symptomOf(key), each)).length;
  const rate = { failed: measured.filter((each) => hasFailure(key, each)).length, runs: measured.length };
  return { key, rate, variations, passing: { runs: passing.length, withWitness }, unmatched };
}
