/** The replay of a Linux cluster puts the run without faults off. It needs that run only to say why it differs from its bundle. */

import { addSystems } from '../../campaign/config.ts';
import { type BundleContent, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { DamagedPack } from '../../campaign/storage/pack/pack.ts';
import { hadRealAdapter, MachineFiles, type PackChoice } from '../../commands/runner/machine-files.ts';
import type { System } from '../../engine/system.ts';
import type { Defined } from '../../engine/systems/defined.ts';
import { addedSystemOf, register } from '../../engine/systems/known.ts';
import { preparedFor } from '../../engine/systems/of-plan.ts';
import { attempt } from '../../plan/attempt.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isUserError } from '../../plan/user-error.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import type { ReplayOptions } from './options.ts';
import { needsRun } from './recorded.ts';

interface Preparation {
  readonly systems: readonly Defined[];
  readonly bundle: Partial<BundleContent>;
  readonly files: MachineFiles;
}

let preparation: Preparation | undefined;
const unfinished = new WeakMap<System, Defined>();

/** A path such as /app/lib/libstore.so exists only on the simulated hosts. There is no digest if they disagree. */
function digestOnHosts({ own }: System, path: string): string | undefined {
  if (own === undefined) return undefined;
  const asked = Object.fromEntries(Object.keys(own.filesRead('')).map((host) => [host, { [path]: '' }]));
  const digests = new Set(Object.values(own.filesRead('', asked)).map((files) => files[path]));
  digests.delete('missing');
  return digests.size === 1 ? [...digests][0] : undefined;
}

async function withoutFirstRun(
  systems: readonly Defined[],
  { plan, environment }: Partial<BundleContent>,
): Promise<System | undefined> {
  const defined = systems.find(({ name }) => name === plan?.system);
  const definition = defined && definitionOf(defined, plan);
  if (!environment || definition === undefined) return undefined;
  if (!(await import('../../commands/assembly/known.ts')).canSkipFirstRun(definition)) return undefined;
  const { preparePrograms } = await import('../../commands/assembly/prepare.ts');
  const { digestOf } = await import('../../system/programs/digests.ts');
  const system = await preparePrograms(defined!.name, definition, 'none', {
    hasRealAdapter: hadRealAdapter(environment),
  });
  // Only the executables are known so far. The libraries are looked for where the bundle's run has found them.
  const isSame = (name: string): boolean =>
    environment[name] === (system.environment?.[name] ?? digestOnHosts(system, name) ?? digestOf(name));
  if (!Object.keys({ ...environment, ...system.environment }).every(isSame)) return undefined;
  const unchanged = { ...system, environment };
  unfinished.set(unchanged, defined!);
  return unchanged;
}

/** The usual way to prepare the system reports the same error in its place. */
function ignoreForNow(error: unknown): undefined {
  if (!isUserError(error) || error instanceof DamagedPack) throw error;
}

/** A system on a pack is prepared apart, because a definition remembers its system, and other commands must not get that one. */
async function addWhole(systems: readonly Defined[], plan: RunPlan | undefined): Promise<void> {
  const files = machineFiles();
  if (!files.isOnPack || plan === undefined) {
    await addSystems(systems);
    const own = plan && addedSystemOf(plan);
    if (own) await preparedFor(own, plan);
    return;
  }
  const { preparePrograms } = await import('../../commands/assembly/prepare.ts');
  const definition = definitionOf(systems.find(({ name }) => name === plan.system)!, plan)!;
  register(await files.around(() => preparePrograms(plan.system, definition, 'kept')));
}

async function add({ systems, bundle, files }: Preparation): Promise<void> {
  const system = await files.around(() => withoutFirstRun(systems, bundle).catch(ignoreForNow));
  if (system === undefined) await addWhole(systems, bundle.plan);
  else register(system);
}

async function compared(systems: readonly Defined[], named: string, choice: PackChoice): Promise<Preparation> {
  const path = attempt(() => bundleOrNewest(named, 'reports', { stderr() {} }), '');
  const bundle: Partial<BundleContent> = attempt(() => readIntact(path).content, {});
  const defined = systems.find(({ name }) => name === bundle.plan?.system);
  preparation = { systems, bundle, files: new MachineFiles() };
  if (defined !== undefined) await preparation.files.compare(path, bundle, defined, choice).catch(ignoreForNow);
  return preparation;
}

export function adderFor(options: ReplayOptions): typeof addSystems {
  preparation = undefined;
  // Somebody who looks into a run with a new build of their program wants to see that build. So does one who waits for an
  // answer. Only the whole document of `--json` has a place for the pack's run.
  const { record, logs, strace, raw, runs, untilUs, json } = options;
  const looksIn = needsRun(options) || logs || strace || raw || untilUs !== null;
  const prefersOwn = !record && Boolean(looksIn || runs === 1 || !json);
  return async (systems) => add(await compared(systems, options.bundle, { pack: options.pack, prefersOwn }));
}

/** An entry is about the code of this checkout, so another build on this machine goes before the pack. */
export function adderForAccept(path: string, tell: (text: string) => void): typeof addSystems {
  preparation = undefined;
  return async (systems) => {
    const { bundle, files } = await compared(systems, path, { prefersOwn: true });
    if (files.isOnPack) for (const line of files.notice(false)) tell(line);
    await addWhole(systems, bundle.plan);
  };
}

export const machineFiles = (): MachineFiles => preparation?.files ?? new MachineFiles();

/** Prepares the system anew, with the files of this machine. */
export async function leavePack(): Promise<void> {
  machineFiles().isOnPack = false;
  register();
  await add(preparation!);
}

export const lacksFirstRun = (system: System): boolean => unfinished.has(system);

export async function addWithFirstRun(system: System): Promise<void> {
  register();
  await addWhole([unfinished.get(system)!], preparation?.bundle.plan);
}
