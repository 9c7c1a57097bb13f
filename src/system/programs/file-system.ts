/** Which file system the hosts of a run have. The choice is in the plan's settings, so a bundle keeps it. */

import type { Engine } from '../../engine/engine.ts';
import { sharedBootOf } from '../../engine/shared-boot.ts';
import type { System } from '../../engine/system.ts';
import { listIn, SPARES, SPARES_DATA, SPARES_FROM_US } from '../../plan/losses.ts';
import { areOneName } from '../../plan/name-digest.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { type DiskRules, FILE_SYSTEMS } from '../../sim/disk/journal/file-systems.ts';
import { stream } from '../../sim/random.ts';
import type { World } from '../../sim/world.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { wholeKindOfFile } from '../faults/crash-points/file-kind.ts';

type Settings = NonNullable<RunPlan['settings']>;

const CHOICES: Readonly<Record<string, readonly string[]>> = {
  fileSystem: Object.keys(FILE_SYSTEMS),
  metadata: ['usual', 'ordered', 'unordered'],
  unsynced: ['random', 'lost', 'torn', 'kept'],
};

/** The settings that the definition fixes. */
function namedIn({ fileSystem, orderedMetadata, writeBack }: SystemDefinition): Settings {
  return {
    ...(fileSystem !== undefined && { fileSystem, keepsReservations: 1 }),
    ...(orderedMetadata !== undefined && { metadata: orderedMetadata ? 'ordered' : 'unordered' }),
    ...(writeBack === false && { writeBack: 0 }),
  };
}

/** These hold in the run without faults, in a shared boot, and in plans that were stored without such settings. */
function defaultsOf(definition: SystemDefinition): Settings {
  const usual = {
    fileSystem: 'xfs',
    metadata: 'usual',
    unsynced: 'random',
    keepsReservations: 0,
    writeBack: 1,
    outcome: 0,
    [SPARES]: '',
    [SPARES_DATA]: '',
    [SPARES_FROM_US]: 0,
  };
  return { ...usual, ...namedIn(definition) };
}

export function diskSettings(seed: number, definition: SystemDefinition): Settings {
  const draw = stream(seed, 'file-system');
  const fileSystem = draw.pick(['ext4', 'xfs']);
  // If each replica keeps a random part of its unsynced data, one of them nearly always has what the others have lost.
  const losesAll = definition.workload !== undefined && draw.chance(1, 2);
  return { fileSystem, ...(losesAll && { unsynced: 'lost' }), ...namedIn(definition) };
}

export function withDiskSettings(plan: RunPlan, definition: SystemDefinition): RunPlan {
  return { ...plan, settings: { ...diskSettings(plan.seed, definition), ...plan.settings } };
}

export function withFileSystem(system: System, definition: SystemDefinition): System {
  return {
    ...system,
    settings: { ...system.settings, ...defaultsOf(definition) },
    limits: (plan) => [
      ...(system.limits?.(plan) ?? []),
      ...Object.entries(CHOICES).flatMap(([name, values]) => {
        const value = plan.settings?.[name];
        if (value === undefined || values.includes(String(value))) return [];
        return [
          { path: `settings.${name}`, problem: `${value} is unknown`, remedy: `use one of ${values.join(', ')}` },
        ];
      }),
    ],
  };
}

function rulesOf({ fileSystem, metadata, unsynced, keepsReservations, writeBack, outcome }: Settings): DiskRules {
  return {
    ...FILE_SYSTEMS[fileSystem as keyof typeof FILE_SYSTEMS],
    ...(metadata === 'ordered' && { fileSync: 'all', folderSync: 'all' }),
    ...(metadata === 'unordered' && fileSystem !== 'posix' && { fileSync: 'own', folderSync: 'own' }),
    ...(writeBack === 0 && { commitUs: Infinity }),
    losesAll: unsynced === 'lost',
    keepsAll: unsynced === 'kept',
    prefersTears: unsynced === 'torn',
    keepsReservations: keepsReservations === 1,
    outcome: Number(outcome),
  };
}

function sparedBy(
  settings: Settings,
  { services }: SystemDefinition,
  world: World,
): Pick<DiskRules, 'spares' | 'sparesData'> {
  const [hostNames, none] = [new Set(Object.keys(services)), new Set<string>()];
  const [whole, data] = [listIn(settings[SPARES]), listIn(settings[SPARES_DATA])];
  // The name of a host stays in the kind of a file if the cluster has only one node.
  const among =
    (kinds: readonly string[]) =>
    (path: string): boolean =>
      world.nowUs >= Number(settings[SPARES_FROM_US]) &&
      [hostNames, none].some((names) => kinds.some((kind) => areOneName(kind, wholeKindOfFile(path, names))));
  return { ...(whole.length > 0 && { spares: among(whole) }), ...(data.length > 0 && { sparesData: among(data) }) };
}

/** For a host that belongs to no run. */
export const usualDiskRules = (): DiskRules => rulesOf(defaultsOf({ services: {} }));

export function writesBack(plan: RunPlan, definition: SystemDefinition): boolean {
  return { ...defaultsOf(definition), ...plan.settings }['writeBack'] !== 0;
}

export function formatDisks(engine: Engine, world: World, definition: SystemDefinition): void {
  const defaults = defaultsOf(definition);
  const ofBoot = rulesOf(defaults);
  const bootUs = sharedBootOf(engine.plan)?.untilUs ?? -1;
  let ofPlan: DiskRules | undefined;
  // A snapshot of a shared boot goes on with many plans, so the plan is read only after the boot.
  const planned = (settings: Settings): DiskRules => ({
    ...rulesOf(settings),
    ...sparedBy(settings, definition, world),
  });
  const rules = (): DiskRules =>
    world.nowUs <= bootUs ? ofBoot : (ofPlan ??= planned({ ...defaults, ...engine.plan.settings }));
  for (const { disk } of world.machines) disk.format(rules);
}
