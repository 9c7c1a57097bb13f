import { fileInStack } from '../../engine/systems/defined.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import type { DefinedSystem } from '../../system/definition/definition.ts';
import type { Explored, ExploreOptions, Replayed } from '../../system/results.ts';
import type { CorpusTestOptions, TestedEntry } from './test-corpus.ts';

/** The simulator is loaded when it is used: services import `sometimes` from the same entry in production. */

/**
 * Runs the failures that the project's corpus keeps, then seed after seed. Rejects with a shrunk `RunFailure` at the
 * first failure that is not accepted, and also when nothing was proved. The URL of a config stands for the first system that it exports.
 */
export async function explore(system: DefinedSystem | URL, options?: ExploreOptions): Promise<Explored> {
  const test = fileInStack(/\.(?:test|spec)\.[cm]?[jt]sx?/);
  return (await import('./exploration.ts'))
    .exploreSeeds(await definedAt(system), options ?? {}, { test })
    .then(maskedData, throwPrintable);
}

/** Runs one seed as `explore` did, unshrunk. It resolves whatever the verdict is. */
export async function replay(system: DefinedSystem | URL, seed: number): Promise<Replayed> {
  return (await import('./seeds.ts')).replaySeed(await definedAt(system), seed).catch(throwPrintable);
}

/**
 * Runs the quick forms of the fixed bugs in the config's corpus, as `firedrill corpus run --quick` does. That is no full
 * retest. Rejects if a corpus file fails or is inconclusive, and if there is none.
 */
export async function testCorpus(system: DefinedSystem | URL, options?: CorpusTestOptions): Promise<TestedEntry[]> {
  return (await import('./test-corpus.ts')).testEntries(system, options ?? {}).catch(throwPrintable);
}

/** A test runner prints the stack and the fields of an error, and in CI that is published. */
async function throwPrintable(error: unknown): Promise<never> {
  if (!(error instanceof Error)) throw error;
  const { printableError } = await import('../../plan/publishing/errors.ts');
  throw printableError(error);
}

async function definedAt(system: DefinedSystem | URL): Promise<DefinedSystem> {
  if (!(system instanceof URL)) return system;
  const { fileURLToPath } = await import('node:url');
  return (await (await import('../../campaign/config.ts')).readConfig(fileURLToPath(system)))[0]!;
}
