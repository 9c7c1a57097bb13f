/** Lets a command work on the programs that had a bundle's failure, although this machine has a later build. */
import { activeConfig } from '../../campaign/active-config.ts';
import { chosenSystems } from '../../campaign/config.ts';
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import type { System } from '../../engine/system.ts';
import { addedSystems, register } from '../../engine/systems/known.ts';
import { isUserError } from '../../plan/user-error.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import { preparePrograms } from '../assembly/prepare.ts';
import { MachineFiles } from './machine-files.ts';

type Tell = (text: string) => void;

async function systemOnPack(path: string, bundle: BundleContent, tell: Tell): Promise<System | undefined> {
  const defined = (await chosenSystems(bundle.plan.system))[0]!;
  const files = new MachineFiles();
  await files.compare(path, bundle, defined, { prefersOwn: false });
  if (!files.isOnPack || !files.hasOtherPrograms) return undefined;
  for (const line of files.notice(false)) tell(line);
  return files.around(() => preparePrograms(defined.name, definitionOf(defined, bundle.plan)!, 'kept'));
}

/** Returns undefined if the pack has no other programs, or if they cannot run. Only runs in this process use them. */
export async function onProgramsOfPack<Value>(
  path: string,
  bundle: BundleContent,
  tell: Tell,
  work: () => Promise<Value>,
): Promise<Value | undefined> {
  if (activeConfig() === undefined) return undefined;
  const system = await systemOnPack(path, bundle, tell).catch((error: unknown) => {
    if (!isUserError(error)) throw error;
    tell(`the programs of the pack cannot run: ${error.message}`);
  });
  if (!system) return undefined;
  const own = addedSystems();
  register(system);
  try {
    return await work();
  } finally {
    register(...own);
  }
}
