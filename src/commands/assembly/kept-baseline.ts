/** Keeps what the run without faults of a Linux cluster has shown, and its saved disks, for as long as all that it read is unchanged. */

import { randomUUID } from 'node:crypto';
import { whenRepeated } from '../../campaign/settle/first-run.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { isDebugged } from '../../plan/debugged.ts';
import { withFormerNames } from '../../plan/former-names/wanted.ts';
import { clusterWords } from '../../plan/run-name.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import { mayChangeOuterState } from '../../programs/node/loading/outer-state.ts';
import { requireLoadableAdapter } from '../../replicated/adapters/load-check.ts';
import { certainNeedOf, demandRealNode } from '../../replicated/adapters/runtime.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { chosenOf } from '../../system/definition/settings.ts';
import { blamingCertificates } from '../../system/prepare/certificates.ts';
import { isData } from '../../system/prepare/config-calls.ts';
import { readEncrypted, writeEncrypted } from '../../system/prepare/encrypted-cache.ts';
import { Build, type Inputs, settingsOf } from '../../system/prepare/inputs.ts';
import { hasDisks, keepDisks, keyOfCommand, lastingKey } from '../../system/prepare/kept-disks.ts';
import { type LearnedOfPrograms, learnedOfPrograms, type Parts, runnableOf } from '../../system/prepare/prepare.ts';
import { canSaveDisks, type SavedDisks } from '../../system/prepare/saved-disks.ts';
import { canSkipFirstRun } from './known.ts';

/** A run either teaches something, or shows that the adapter uses something that only the real Node has. */
type Shown = LearnedOfPrograms | { readonly adapterUses: string };

interface Kept {
  readonly shown: Shown;
  readonly inputs: Inputs;
  /** Only if disks were kept with it. It goes into their key. */
  readonly disksId?: string | undefined;
}

/** The run calls the functions of `definition` in place of those of `parts`. */
async function runAnew(
  parts: Parts,
  definition: SystemDefinition,
  disks: SavedDisks,
): Promise<{ shown: Shown; isRepeatable: boolean }> {
  if (definition.workload !== undefined && canSkipFirstRun(definition))
    announceWait(`${parts.name} first runs once without faults${clusterWords({ cluster: chosenOf(definition) })}`);
  await requireLoadableAdapter(parts);
  try {
    const runnable = runnableOf({ ...parts, definition }, REPLICATION);
    const run = await withFormerNames(() =>
      blamingCertificates(parts.hosts.flat(), disks.saving(runnable, definition)),
    );
    // A run without a verdict may have met a limit of the real machine. The build of SQLite is read past the sources.
    const hasVerdict = run.result.verdict !== 'inconclusive' && run.result.leftOpen === undefined;
    const isRepeatable = hasVerdict && run.subject.realServers.embedded.size === 0;
    const learned = learnedOfPrograms(parts, run);
    if (await disks.pay(runnable, definition, run)) Object.assign(run.firstRun, { disksPay: true });
    return { shown: learned, isRepeatable };
  } catch (error) {
    const adapterUses = certainNeedOf(definition, error);
    if (adapterUses === undefined) throw error;
    return { shown: { adapterUses }, isRepeatable: true };
  }
}

export async function baselineOf(parts: Parts, use: 'fresh' | 'kept', disks: SavedDisks): Promise<LearnedOfPrograms> {
  const { definition } = parts;
  const records =
    (use === 'kept' || canSaveDisks(definition)) &&
    !parts.outside &&
    canSkipFirstRun(definition) &&
    isData(settingsOf(definition)) &&
    !isDebugged() &&
    // A test may collect what `atEnd` sees, and must not get a call too many.
    !mayChangeOuterState(definition.atEnd);
  const shown = records ? await keptOrNew(parts, use, disks) : (await runAnew(parts, definition, disks)).shown;
  return 'adapterUses' in shown ? demandRealNode(definition, shown.adapterUses) : shown;
}

async function keptOrNew(parts: Parts, use: 'fresh' | 'kept', disks: SavedDisks): Promise<Shown> {
  const build = new Build(parts);
  const kept = use === 'kept' ? readEncrypted<Kept>('baselines', build.key) : undefined;
  if (kept && build.adopt(kept.inputs)) {
    if (kept.disksId === undefined) return kept.shown;
    const key = lastingKey(build, kept.inputs, kept.disksId);
    if (hasDisks(key)) {
      disks.openWith(key, build);
      return kept.shown;
    }
  }
  const { result, inputs } = await build.record((recording) => runAnew(parts, recording, disks));
  const { shown, isRepeatable } = result;
  if (!isRepeatable || inputs === undefined) return shown;
  const lasts = use === 'kept' && !build.hasOtherSecrets(shown, inputs);
  const disksId = disks.usual && randomUUID();
  if (disks.usual !== undefined) {
    disks.key = lasts ? lastingKey(build, inputs, disksId!) : keyOfCommand();
    keepDisks(disks.key, build, inputs, disks.usual);
  }
  return lasts ? keep(build.key, { shown, inputs, disksId }) : shown;
}

/** A failed run is kept when this command repeats it, or when the next one has the same. */
function keep(key: string, kept: Kept): Shown {
  if ('adapterUses' in kept.shown) {
    writeEncrypted('baselines', key, kept);
    return kept.shown;
  }
  const learned = { ...kept.shown, shown: { ...kept.shown.shown, baselineId: randomUUID() } };
  const { firstRun } = learned.shown;
  const repeated = firstRun?.failure && { firstRun: { ...firstRun, isRepeated: true as const } };
  const write = (): void =>
    writeEncrypted('baselines', key, {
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
