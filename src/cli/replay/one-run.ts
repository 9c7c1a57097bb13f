/** The replay of a Linux cluster puts the run without faults off. It needs that run only to say why it differs from its bundle. */
import { type BundleContent, readIntact } from '../../campaign/bundles/bundle.ts';
import { addSystems } from '../../campaign/config.ts';
import type { System } from '../../engine/system.ts';
import type { Defined } from '../../engine/systems/defined.ts';
import { register } from '../../engine/systems/known.ts';
import { isUserError } from '../../plan/user-error.ts';
import { definitionOf } from '../../system/definition/defined.ts';
import { bundleOrNewest } from '../bundles/newest-bundle.ts';

const unfinished = new WeakMap<System, Defined>();

/** A path such as /app/lib/libstore.so exists only on the simulated hosts. There is no digest if they disagree. */
function digestOnHosts({ own }: System, path: string): string | undefined {
  if (own === undefined) return undefined;
  const asked = Object.fromEntries(Object.keys(own.filesRead('')).map((host) => [host, { [path]: '' }]));
  const digests = new Set(Object.values(own.filesRead('', asked)).map((files) => files[path]));
  digests.delete('missing');
  return digests.size === 1 ? [...digests][0] : undefined;
}

async function withoutFirstRun(systems: readonly Defined[], bundle: string): Promise<System | undefined> {
  const path = bundleOrNewest(bundle, 'reports', { stderr() {} });
  const { plan, environment } = readIntact(path).content as Partial<BundleContent>;
  const defined = systems.find(({ name }) => name === plan?.system);
  const definition = defined && definitionOf(defined);
  if (!environment || definition === undefined) return undefined;
  if (!(await import('../../assembly/known.ts')).canSkipFirstRun(definition)) return undefined;
  const { preparePrograms } = await import('../../assembly/prepare.ts');
  const { digestOf } = await import('../../system/programs/commands.ts');
  const system = await preparePrograms(defined!.name, definition, 'none', {
    hasRealAdapter: Object.hasOwn(environment, process.execPath),
  });
  // Only the executables are known so far. The libraries are looked for where the bundle's run has found them.
  const isSame = (name: string): boolean =>
    environment[name] === (system.environment?.[name] ?? digestOnHosts(system, name) ?? digestOf(name));
  if (!Object.keys({ ...environment, ...system.environment }).every(isSame)) return undefined;
  const unchanged = { ...system, environment };
  unfinished.set(unchanged, defined!);
  return unchanged;
}

export function adderFor(bundle: string): typeof addSystems {
  return async (systems) => {
    // The usual way reports the same error in its place.
    const system = await withoutFirstRun(systems, bundle).catch((error) => {
      if (!isUserError(error)) throw error;
    });
    if (system === undefined) await addSystems(systems);
    else register(system);
  };
}

export const lacksFirstRun = (system: System): boolean => unfinished.has(system);

export async function addWithFirstRun(system: System): Promise<void> {
  register();
  await addSystems([unfinished.get(system)!]);
}
