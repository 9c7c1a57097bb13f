/** Lets seeds start from the disks of a cluster that was set up once. The processes are not copied: they start as after a crash. */
import { runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { MS } from '../../sim/time.ts';
import { type DiskImage, restoreDisk, saveDisk } from '../boot/disk-image.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { isServerPart } from '../definition/servers.ts';
import { CHOSEN } from '../definition/settings.ts';
import { SETUP_HOST } from '../definition/startup.ts';
import type { ProgramsSubject } from '../run/programs-subject.ts';

const SETTING = 'savedDisks';
/** The seeds 1, 9, 17 and so on make the first boot themselves. */
const FIRST_BOOT_EVERY = 8;
/** Each combination of the definition's `settings` needs a setup of its own, which with many of them would not pay. */
const COMBINATIONS_MAX = 4;

interface Saved {
  readonly disks: ReadonlyMap<number, DiskImage>;
  /** The clocks go on from here, so that nothing on the disks is from the future. */
  readonly unixMs: number;
}

function savesDisks({ saveDisks, setup, finalRestart, services, outside, settings = {} }: SystemDefinition): boolean {
  // The data of real servers and outside APIs is not on the simulated disks.
  if (outside !== undefined || Object.values(services).some(isServerPart)) return false;
  const combinations = Object.values(settings).reduce((count, values) => count * values.length, 1);
  return saveDisks ?? (setup !== undefined && finalRestart !== false && combinations <= COMBINATIONS_MAX);
}

export function fromSavedDisks(plan: RunPlan, definition: SystemDefinition): RunPlan {
  if (plan.seed % FIRST_BOOT_EVERY === 1 || !savesDisks(definition)) return plan;
  return { ...plan, settings: { ...plan.settings, [SETTING]: 1 } };
}

/** Runs a plan without faults until the clients would start. Returns nothing if it fails before that. */
function setUp(system: System, plan: RunPlan): Saved | undefined {
  let isSetUp = false;
  const build: System['build'] = (engine, options) => {
    const subject = system.build(engine, options) as ProgramsSubject;
    subject.startup!.onSetUp = () => {
      isSetUp = true;
      engine.giveUp('the cluster is set up');
    };
    return subject;
  };
  const { subject } = runSystem({ ...system, build }, plan, { recording: false });
  if (!isSetUp) return undefined;
  const { world, installations, servers, startUnixMs } = subject as ProgramsSubject;
  const hosts = world.machines.filter(({ id, name }) => servers.includes(id) || name === SETUP_HOST);
  return {
    disks: new Map(hosts.map(({ id, disk }) => [id, saveDisk(disk, installations[id]!.inodes)])),
    unixMs: startUnixMs + Math.ceil(world.nowUs / MS),
  };
}

function restore(subject: ProgramsSubject, { disks, unixMs }: Saved): void {
  const { world, installations, startup } = subject;
  for (const [host, image] of disks) {
    const { disk } = world.machines[host]!;
    subject.evidence.givenFiles.set(host, [...disk.files()]);
    restoreDisk(disk, installations[host]!.inodes, image);
  }
  subject.startUnixMs = unixMs;
  startup!.isRestored = true;
  subject.crashes.disturbances.wasInterrupted = true;
}

/** Each process makes the disks when it first needs them. They follow from the plan, so a bundle does not hold them. */
export function withSavedDisks(system: System, blank: RunPlan, definition: SystemDefinition): System {
  const made = new Map<string, Saved | undefined>();
  const savedFor = ({ settings = {}, startWallMs }: RunPlan): Saved | undefined => {
    // Another release must not begin with what this one has written.
    if (settings[SETTING] !== 1 || settings['release'] || !savesDisks(definition)) return undefined;
    const chosen = Object.fromEntries(Object.entries(settings).filter(([name]) => name.startsWith(CHOSEN)));
    const key = JSON.stringify([chosen, startWallMs]);
    if (!made.has(key)) made.set(key, setUp(system, { ...blank, isBaseline: true, startWallMs, settings: chosen }));
    return made.get(key);
  };
  return {
    ...system,
    settings: { ...system.settings, [SETTING]: 0 },
    build(engine, options) {
      const saved = savedFor(engine.plan);
      const subject = system.build(engine, options);
      if (saved !== undefined) restore(subject as ProgramsSubject, saved);
      return subject;
    },
  };
}
