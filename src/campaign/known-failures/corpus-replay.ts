import { allSitesOf } from '../../plan/former-names/findings.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import type { RetestRunner } from '../reduce/retest/progress.ts';
import { isRetested, retest, retestDocument } from '../reduce/retest/retest.ts';
import type { Execute } from '../reduce/runner.ts';
import { entrySignature, type KeptEntry, storedFailure } from './corpus.ts';
import { covers, signatureOf } from './signature.ts';

/** What became of an entry. `kept`: as it says. `broken`: not so. `lost`: the run crashed or hung and says nothing. */
export interface CorpusVerdict {
  readonly name: string;
  readonly expect: 'passes' | 'fails';
  readonly signature: string;
  readonly outcome: 'kept' | 'broken' | 'lost' | 'inconclusive';
  /** What happened instead, in one line; '' for a kept entry. */
  readonly instead: string;
  readonly retest?: ReturnType<typeof retestDocument>;
  /** The bundle of a retest's run that has failed. */
  readonly bundle?: string | undefined;
}

interface Hooks {
  /** Writes the bundle of a failure, and returns its path. */
  save(result: RunResult): string | undefined;
  /** Gets each verdict as soon as there is one. */
  hear?(verdict: CorpusVerdict): void;
  /** Gets the quick form of an entry whose fix is proved for the first time. */
  onProof?(name: string, variations: readonly number[]): void;
}

/** Retests the entries that call for it, and replays the others once. With `isQuick`, a quick form replaces the retest. */
export async function runCorpus(
  kept: readonly KeptEntry[],
  runner: RetestRunner,
  { save, hear, onProof }: Hooks,
  isQuick = false,
): Promise<CorpusVerdict[]> {
  const retested = kept.filter(({ entry }) => entry.expect === 'passes' && isRetested(entry.plan));
  const replayed = kept.filter((each) => !retested.includes(each));
  const verdicts: CorpusVerdict[] = [];
  const add = (verdict: CorpusVerdict): void => {
    verdicts.push(verdict);
    hear?.(verdict);
  };
  await Promise.all(replayed.map(async (each) => add((await replayCorpus([each], runner.execute))[0]!)));
  for (const { name, entry } of retested) {
    const quick = isQuick && entry.measured ? entry.quick : undefined;
    if (isQuick && quick === undefined)
      runner.say?.(
        `${name} gets a full retest, because ${entry.measured ? 'none has proved its fix yet' : 'it has no measurement'}`,
      );
    const tested = await retest({ ...storedFailure(entry), quick }, runner);
    const other = tested.others.find(({ verdict }) => verdict === 'failed');
    const document = retestDocument(tested);
    // The entry's own plan must not fail in any way.
    const own = [other, tested.failure?.result].find((run) => run?.plan.seed === entry.plan.seed);
    const failed = tested.failure?.result ?? own;
    let outcome: CorpusVerdict['outcome'] = tested.answer === 'passes' ? 'kept' : 'inconclusive';
    if (failed !== undefined) outcome = 'broken';
    if (tested.others.some(isLost)) outcome = 'lost';
    const instead = own !== undefined && failed === own ? insteadOfPassing(own) : document.text;
    if (outcome === 'kept' && entry.quick === undefined && tested.quickForm.length > 0)
      onProof?.(name, tested.quickForm);
    const shown = failed ?? tested.open ?? tested.undecided[0] ?? other;
    add({
      name,
      expect: entry.expect,
      signature: entrySignature(entry),
      outcome,
      instead: outcome === 'kept' ? '' : instead,
      retest: document,
      bundle: shown && save(shown),
    });
  }
  return verdicts.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/**
 * Replays entries. A `passes` entry must pass. A `fails` entry must fail with its property at its site; where a mutant
 * is planted, the same plan without it must not fail, or the property would prove nothing about the mutant.
 */
export async function replayCorpus(kept: readonly KeptEntry[], execute: Execute): Promise<CorpusVerdict[]> {
  const plans = kept.map(({ entry }) => entry.plan);
  const planted = kept.filter(({ entry }) => entry.expect === 'fails' && entry.plan.mutant !== null);
  const results = await execute([...plans, ...planted.map(({ entry }) => ({ ...entry.plan, mutant: null }))]);
  return kept.map(({ name, entry }, index) => {
    const without = planted.findIndex((other) => other.name === name);
    const runs = [results[index]!, ...(without < 0 ? [] : [results[kept.length + without]!])];
    const { expect } = entry;
    const signature = entrySignature(entry);
    const lost = runs.find(isLost);
    if (lost !== undefined) return { name, expect, signature, outcome: 'lost', instead: signatureOf(lost) };
    const instead = expect === 'passes' ? insteadOfPassing(runs[0]!) : insteadOfFailing(entry, runs);
    return { name, expect, signature, outcome: instead === '' ? 'kept' : 'broken', instead };
  });
}

function insteadOfPassing(result: RunResult): string {
  return result.verdict === 'passed' ? '' : `it ${ending(result)}`;
}

function insteadOfFailing(
  { property, site }: Pick<KeptEntry['entry'], 'property' | 'site'>,
  [result, honest]: readonly RunResult[],
): string {
  const isFound = result!.findings.some(
    (each) => each.property === property && (site === '' || allSitesOf(each).some((found) => covers(site, found))),
  );
  if (!isFound) return `it ${ending(result!)}`;
  const isOpen = honest?.verdict === 'failed' || honest?.reason === 'undecided' || honest?.reason === 'out-of-budget';
  return isOpen ? `without the mutant it ${ending(honest)}` : '';
}

function ending(result: RunResult): string {
  switch (result.verdict) {
    case 'passed':
      return 'passed';
    case 'failed':
      return `failed with ${signatureOf(result)}`;
    case 'inconclusive':
      return `proved nothing: ${result.reason}${result.reason === 'vacuous' || result.pending === '' ? '' : ` (${result.pending})`}`;
  }
}
