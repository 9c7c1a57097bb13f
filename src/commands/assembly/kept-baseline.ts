/** Keeps what the run without faults of a Linux cluster has shown, for as long as all that it read is unchanged. */
import { randomUUID } from 'node:crypto';
import { whenRepeated } from '../../campaign/settle/first-run.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { RealTree } from '../../programs/linux/files/real-tree.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import { mayChangeOuterState } from '../../programs/node/loading/outer-state.ts';
import { requireLoadableAdapter } from '../../replicated/adapters/load-check.ts';
import { certainNeedOf, demandRealNode } from '../../replicated/adapters/runtime.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import { classesOf } from '../../system/code/jacoco.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { blamingCertificates } from '../../system/prepare/certificates.ts';
import { type LearnedOfPrograms, learnedOfPrograms, type Parts, runnableOf } from '../../system/prepare/prepare.ts';
import { areUnchanged, keyOfRun, type Reading, sourcesOf, withReadings } from '../../system/programs/readings.ts';
import { answerOf, pathIn, questionsTo } from '../../system/programs/tree-answers.ts';
import { isDebugged } from '../../system/run/evidence.ts';
import { CallRecorder, type ConfigCall, isData, repeatsCalls, textsIn, withFunctions } from './config-calls.ts';
import { canSkipFirstRun } from './known.ts';

/** A run either teaches something, or shows that the adapter uses something that only the real Node has. */
type Shown = LearnedOfPrograms | { readonly adapterUses: string };

/** It has the real path too, because the digests of contents are kept by that. */
type Answer = readonly [question: string, answer: string];

const answerWithPath = (tree: Commands['tree'], question: string): string =>
  `${answerOf(tree, question)} ${tree.entry(pathIn(question))?.real}`;

interface Kept {
  readonly shown: Shown;
  readonly calls: readonly ConfigCall[];
  readonly readings: readonly Reading[];
  readonly trees: readonly (Pick<RealTree, 'loaded' | 'opened'> & { readonly answers: readonly Answer[] })[];
  /** By real path, the digests of the files whose contents Linux programs have read. */
  readonly digests: ReadonlyMap<string, string>;
}

/** The run calls the functions of `definition` in place of those of `parts`. */
async function runAnew(parts: Parts, definition: SystemDefinition): Promise<{ shown: Shown; isRepeatable: boolean }> {
  if (definition.workload !== undefined && canSkipFirstRun(definition))
    announceWait(`${parts.name} first runs once without faults`);
  await requireLoadableAdapter(parts);
  try {
    const run = await blamingCertificates(parts.hosts.flat(), runnableOf({ ...parts, definition }, REPLICATION));
    // A run without a verdict may have met a limit of the real machine. The build of SQLite is read past the sources.
    const hasVerdict = run.result.verdict !== 'inconclusive' && run.result.leftOpen === undefined;
    const isRepeatable = hasVerdict && run.subject.realServers.embedded.size === 0;
    return { shown: learnedOfPrograms(parts, run), isRepeatable };
  } catch (error) {
    const adapterUses = certainNeedOf(definition, error);
    if (adapterUses === undefined) throw error;
    return { shown: { adapterUses }, isRepeatable: true };
  }
}

export async function baselineOf(parts: Parts, use: 'fresh' | 'kept'): Promise<LearnedOfPrograms> {
  const { definition } = parts;
  // Only scenarios use `operations`.
  const settings = { ...withFunctions(definition, (_key, _bound, text) => text), operations: null };
  const mayKeep =
    use === 'kept' &&
    !parts.outside &&
    canSkipFirstRun(definition) &&
    isData(settings) &&
    !isDebugged() &&
    // A test may collect what `atEnd` sees, and must not get a call too many.
    !mayChangeOuterState(definition.atEnd);
  const shown = mayKeep ? await keptOrNew(parts, settings) : (await runAnew(parts, definition)).shown;
  return 'adapterUses' in shown ? demandRealNode(definition, shown.adapterUses) : shown;
}

async function keptOrNew(parts: Parts, settings: unknown): Promise<Shown> {
  const { digestOf, digestsOfRead } = await import('../../system/programs/digests.ts');
  const programs = parts.hosts.flat();
  const commands = programs.flatMap(({ image }) => image.commands ?? []);
  // Programs with the same root share their sources.
  const sources = [...new Map(programs.flatMap(({ image }) => sourcesOf(image)))];
  const key = keyOfRun(programs, [parts.name, settings]);
  const kept = readCached<Kept>('baselines', key);
  if (
    kept &&
    [...kept.digests].every(([path, digest]) => digestOf(path) === digest) &&
    commands.every(({ tree }, at) =>
      kept.trees[at]!.answers.every(([asked, was]) => answerWithPath(tree, asked) === was),
    ) &&
    areUnchanged(kept.readings, sources) &&
    repeatsCalls(parts.definition, kept.calls)
  ) {
    // Bundles and coverage list these files.
    for (const [at, { tree }] of commands.entries())
      for (const how of ['loaded', 'opened'] as const)
        for (const [path, real] of kept.trees[at]![how]) tree[how].set(path, real);
    return kept.shown;
  }
  const beganMs = Date.now();
  const recorder = new CallRecorder();
  const recording = withFunctions(parts.definition, (name, bound) => recorder.recording(name, bound));
  const { result, readings } = await withReadings(sources, () => runAnew(parts, recording));
  const { shown, isRepeatable } = result;
  const { calls } = recorder;
  const trees = commands.map(({ tree }) => ({
    loaded: tree.loaded,
    opened: tree.opened,
    answers: questionsTo(tree).map((asked): Answer => [asked, answerWithPath(tree, asked)]),
  }));
  const digests = digestsOfRead(trees, beganMs);
  const asked = [...readings.flatMap(({ args }) => args), ...trees.flatMap(({ answers }) => answers.flat())];
  const texts = [JSON.stringify(shown), ...new Set(textsIn(calls)), ...asked];
  const holdsSecret = texts.some((text) => masked(text) !== text);
  // Only a run shows how a JVM with a coverage agent is started.
  const hasAgent = commands.some((each) => classesOf(each, commands).length > 0);
  if (!isRepeatable || !calls || !digests || holdsSecret || hasAgent) return shown;
  return keep(key, { shown, calls, readings, trees, digests });
}

/** A failed run is kept when this command repeats it, or when the next one has the same. */
function keep(key: string, kept: Kept): Shown {
  if ('adapterUses' in kept.shown) {
    writeCached('baselines', key, kept);
    return kept.shown;
  }
  const learned = { ...kept.shown, shown: { ...kept.shown.shown, baselineId: randomUUID() } };
  const { firstRun } = learned.shown;
  const repeated = firstRun?.failure && { firstRun: { ...firstRun, isRepeated: true as const } };
  const write = (): void =>
    writeCached('baselines', key, {
      ...kept,
      shown: { ...learned, shown: { ...learned.shown, ...repeated } },
    } satisfies Kept);
  const traceHash = firstRun?.failure?.traceHash;
  if (traceHash === undefined || readCached<string>('failed-baselines', key) === traceHash) write();
  else {
    writeCached('failed-baselines', key, traceHash);
    whenRepeated(traceHash, write);
  }
  return learned;
}
