/** Keeps what the run without faults of a Linux cluster has shown, for as long as all that it read is unchanged. */
import { announceWait } from '../campaign/run-progress.ts';
import type { RealTree } from '../linux/files/real-tree.ts';
import { readCached, writeCached } from '../node/cache-file.ts';
import { masked } from '../plan/secrets/masking.ts';
import { requireLoadableAdapter } from '../replicated/adapters/load-check.ts';
import { REPLICATION } from '../replicated/replication.ts';
import { answerOf } from '../replicated/status-requests.ts';
import { classesOf } from '../system/code/jacoco.ts';
import type { SystemDefinition } from '../system/definition/programs.ts';
import { blamingCertificates } from '../system/prepare/certificates.ts';
import { type LearnedOfPrograms, learnedOfPrograms, type Parts, runnableOf } from '../system/prepare/prepare.ts';
import {
  areUnchanged,
  keyOfRun,
  type Reading,
  type Source,
  sourcesOf,
  withReadings,
} from '../system/programs/readings.ts';
import { isDebugged } from '../system/run/evidence.ts';
import { canSkipFirstRun } from './known.ts';

interface Kept {
  readonly learned: LearnedOfPrograms;
  readonly readings: readonly Reading[];
  readonly trees: readonly Pick<RealTree, 'loaded' | 'opened'>[];
  /** By real path, the digests of the files whose contents Linux programs have read. */
  readonly digests: ReadonlyMap<string, string>;
}

/** Nobody can tell what a function of the config depends on, so a definition with one is not kept. */
function isData(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function';
  if ([URL, RegExp, Date, Uint8Array].some((kind) => value instanceof kind)) return true;
  return (Array.isArray(value) || value.constructor === Object) && Object.values(value).every(isData);
}

/** `state.read` is the exception. It gets only texts, so it can be asked again like a file. */
function withReaderAsSource(given: SystemDefinition) {
  const { state } = given;
  if (typeof state !== 'object') return { definition: given, data: given, sources: [] };
  const reader = { read: (node: string, text: string) => state.read(answerOf(node, text)) };
  const definition: SystemDefinition = {
    ...given,
    state: { ...state, read: ({ node, text }) => reader.read(node, text) },
  };
  return { definition, data: { ...given, state: { ...state, read: null } }, sources: [[reader, ['read']] as Source] };
}

async function runAnew(parts: Parts) {
  if (parts.definition.workload !== undefined && canSkipFirstRun(parts.definition))
    announceWait(`${parts.name} first runs once without faults`);
  await requireLoadableAdapter(parts);
  const run = await blamingCertificates(parts.hosts.flat(), runnableOf(parts, REPLICATION));
  // A run that does not pass may have met a limit of real time. The build of SQLite is read past the sources.
  const isRepeatable = run.result.verdict === 'passed' && run.subject.realServers.embedded.size === 0;
  return { learned: learnedOfPrograms(parts, run), isRepeatable };
}

export async function baselineOf(parts: Parts, use: 'fresh' | 'kept'): Promise<LearnedOfPrograms> {
  const { definition, data, sources: ofConfig } = withReaderAsSource(parts.definition);
  // Only scenarios use `operations`.
  const settings = { ...data, operations: null };
  if (use === 'fresh' || parts.outside || !canSkipFirstRun(definition) || !isData(settings) || isDebugged())
    return (await runAnew(parts)).learned;
  const { digestOf, digestsOfRead } = await import('../system/programs/digests.ts');
  const programs = parts.hosts.flat();
  const commands = programs.flatMap(({ image }) => image.commands ?? []);
  const sources = [
    // Programs with the same root share their sources.
    ...new Map(programs.flatMap(({ image }) => sourcesOf(image))),
    ...commands.map(({ tree }): Source => [tree, ['entry', 'names']]),
    ...ofConfig,
  ];
  const key = keyOfRun(programs, [parts.name, settings]);
  const kept = readCached<Kept>('baselines', key);
  if (
    kept &&
    [...kept.digests].every(([path, digest]) => digestOf(path) === digest) &&
    areUnchanged(kept.readings, sources)
  ) {
    // Bundles and coverage list these files.
    for (const [at, { tree }] of commands.entries())
      for (const how of ['loaded', 'opened'] as const)
        for (const [path, real] of kept.trees[at]![how]) tree[how].set(path, real);
    return kept.learned;
  }
  const beganMs = Date.now();
  const { result, readings } = await withReadings(sources, () => runAnew({ ...parts, definition }));
  const { learned, isRepeatable } = result;
  const trees = commands.map(({ tree: { loaded, opened } }) => ({ loaded, opened }));
  const digests = digestsOfRead(trees, beganMs);
  const texts = [JSON.stringify(learned), ...readings.flatMap(({ args }) => args)];
  const holdsSecret = texts.some((text) => masked(text) !== text);
  // Only a run shows how a JVM with a coverage agent is started.
  const hasAgent = commands.some((each) => classesOf(each, commands).length > 0);
  if (isRepeatable && digests && !holdsSecret && !hasAgent)
    writeCached('baselines', key, { learned, readings, trees, digests } satisfies Kept);
  return learned;
}
