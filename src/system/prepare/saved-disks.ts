/**
 * Lets runs start from the disks of a cluster that was set up once. The processes are not copied: they start as after a
 * crash. The disks are those of the run without faults, just before its clients start.
 */

import type { DisksKey } from '../../campaign/workers/known-systems.ts';
import { runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { CHOSEN } from '../../plan/chosen-values.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { makesFirstBoot, makesFirstBootInIncident } from '../../plan/first-boot.ts';
import { INCIDENTS } from '../../plan/incident-names.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { MS } from '../../sim/time.ts';
import { restoreDisk, type Saved, saveDisk } from '../boot/disk-image.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { isServerPart } from '../definition/servers.ts';
import { firstSettings } from '../definition/settings.ts';
import { SETUP_HOST } from '../definition/startup.ts';
import type { ProgramsSubject } from '../run/programs-subject.ts';
import type { Build } from './inputs.ts';
import { keptDisks } from './kept-disks.ts';
import { type BaselineRun, baselinePlanOf, blankSystem, type Runnable, runBaseline } from './system.ts';

const SETTING = 'savedDisks';
/** Each combination of the definition's `settings` needs a setup of its own, which with many of them would not pay. */
const COMBINATIONS_MAX = 4;
/** So many events and system calls take several CPU seconds. */
const COSTLY = 100_000;
/** Saved disks pay if a start from them costs at most this share of the first boot. */
const SHARE_MAX = 0.5;

type Programs = Runnable<ProgramsSubject>;

/** Whether the system has a moment at which it is set up and has no data of the workload yet. */
export function canSaveDisks(definition: SystemDefinition): boolean {
  const { saveDisks, setup, ready = 'first-write', services, outside } = definition;
  // The data of real servers and outside APIs is not on the simulated disks.
  if (outside !== undefined || Object.values(services).some(isServerPart)) return false;
  return saveDisks !== false && (setup !== undefined || ready !== 'first-write');
}

const savesAnyway = ({ saveDisks, setup, finalRestart }: SystemDefinition): boolean =>
  saveDisks ?? (setup !== undefined && finalRestart !== false);

/** For a generated plan. `disksPay` comes from the run without faults. */
export function fromSavedDisks(plan: RunPlan, definition: SystemDefinition, disksPay = false): RunPlan {
  const combinations = Object.values(definition.settings ?? {}).reduce((count, values) => count * values.length, 1);
  const isWanted = definition.saveDisks ?? ((disksPay || savesAnyway(definition)) && combinations <= COMBINATIONS_MAX);
  if (makesFirstBoot(plan.seed) || !isWanted || !canSaveDisks(definition)) return plan;
  return { ...plan, settings: { ...plan.settings, [SETTING]: 1 } };
}

/** The settings of a standard incident. */
function incidentDisks(seed: number, definition: SystemDefinition, disksPay = false): RunPlan['settings'] {
  const isWanted = (definition.saveDisks ?? disksPay) && canSaveDisks(definition) && keepsItsHosts(definition);
  return isWanted && !makesFirstBootInIncident(seed) ? { [SETTING]: 1 } : {};
}

/** A platform may give a scenario's nodes other names and further hosts than they had when the disks were saved. */
function keepsItsHosts({
  operations: { platform = 'systemd', oneHost, services = {} } = {},
}: SystemDefinition): boolean {
  return platform === 'systemd' && !oneHost && Object.values(services).every(({ name }) => name === undefined);
}

const costSoFar = ({ world }: ProgramsSubject): number => world.events + factsIn(world).totals.systemCalls;

function save({ world, installations, servers, startUnixMs }: ProgramsSubject): Saved {
  const hosts = world.machines.filter(({ id, name }) => servers.includes(id) || name === SETUP_HOST);
  return {
    disks: new Map(hosts.map(({ id, name, disk }) => [name, saveDisk(disk, installations[id]!.inodes)])),
    unixMs: startUnixMs + Math.ceil(world.nowUs / MS),
  };
}

function restore(
  subject: ProgramsSubject,
  { disks, unixMs }: Saved,
  { saveDisks, finalRestart }: SystemDefinition,
): void {
  const { world, installations, startup } = subject;
  for (const [name, image] of disks) {
    const { id, disk } = world.machine(name)!;
    subject.evidence.givenFiles.set(id, [...disk.files()]);
    restoreDisk(disk, installations[id]!.inodes, image);
  }
  subject.startUnixMs = unixMs;
  startup!.isRestored = true;
  startup!.mayStayDown = !saveDisks && finalRestart === false;
  subject.crashes.disturbances.wasInterrupted = true;
}

function beforeEachRun(runnable: Programs, prepare: (subject: ProgramsSubject) => void): Programs {
  const build: Programs['build'] = (...given) => {
    const subject = runnable.build(...given);
    prepare(subject);
    return subject;
  };
  return { ...runnable, build };
}

/** Repeats the run without faults until the clients would start. Returns nothing if it fails before that. */
function setUp(runnable: Programs, changes: Pick<RunPlan, 'settings' | 'startWallMs'>): Saved | undefined {
  let saved: Saved | undefined;
  const saving = beforeEachRun(runnable, (subject) => {
    subject.startup!.onSetUp = () => {
      saved = save(subject);
      subject.engine.giveUp('the cluster is set up');
    };
  });
  runSystem(blankSystem(saving, null), { ...baselinePlanOf(saving), ...changes }, { recording: false });
  return saved;
}

/** The saved disks that one process has for a system. They follow from the plan, so a bundle does not hold them. */
export class SavedDisks {
  /** Those with the first values of all settings. */
  usual: Saved | undefined;
  /** Under this key, the cache has them for other processes. */
  key: DisksKey | undefined;
  private build: Build | undefined;
  private firstBootCost = 0;
  private readonly made = new Map<string, Saved | undefined>();

  constructor(key?: DisksKey) {
    this.key = key;
  }

  /** The disks are read only when a run needs them. */
  openWith(key: DisksKey, build: Build): void {
    this.key = key;
    this.build = build;
  }

  /** Has the run without faults save its disks on its way. */
  saving(runnable: Programs, definition: SystemDefinition): Programs {
    if (!canSaveDisks(definition)) return runnable;
    return beforeEachRun(runnable, (subject) => {
      subject.startup!.onSetUp = () => {
        if (savesAnyway(definition) || costSoFar(subject) >= COSTLY) this.usual = save(subject);
      };
      subject.startup!.onReady = () => {
        this.firstBootCost = costSoFar(subject);
      };
    });
  }

  /**
   * Tries one start from the disks of a costly first boot. If the run without faults has failed, the first boot may be the
   * cause, and saved disks would hide that.
   */
  async pay(runnable: Programs, definition: SystemDefinition, { result }: BaselineRun): Promise<boolean> {
    const { usual, firstBootCost } = this;
    if (definition.saveDisks || usual === undefined || firstBootCost < COSTLY || result.verdict !== 'passed')
      return false;
    let isReady = false;
    let isTooCostly = (): boolean => false;
    const trial = beforeEachRun(runnable, (subject) => {
      restore(subject, usual, definition);
      isTooCostly = () => costSoFar(subject) > SHARE_MAX * firstBootCost;
      subject.startup!.onReady = () => {
        isReady = !isTooCostly();
        subject.engine.giveUp('the cluster is ready');
      };
    });
    await runBaseline(trial, () => isTooCostly()).catch(ignoreUserError);
    return isReady;
  }

  of(plan: RunPlan, runnable: Programs, definition: SystemDefinition): Saved | undefined {
    const { settings = {}, startWallMs } = plan;
    // Another release must not begin with what this one has written.
    if (settings[SETTING] !== 1 || settings['release'] || !canSaveDisks(definition)) return undefined;
    if (plan.cluster.operated && !keepsItsHosts(definition)) return undefined;
    const first = firstSettings(definition);
    const chosen = {
      ...first,
      ...Object.fromEntries(Object.entries(settings).filter(([name]) => name.startsWith(CHOSEN))),
    };
    const key = JSON.stringify([chosen, startWallMs]);
    if (!this.made.has(key)) {
      const isUsual = key === JSON.stringify([first, baselinePlanOf(runnable).startWallMs]);
      const known = isUsual ? (this.usual ?? (this.build && keptDisks(this.key!, this.build))) : undefined;
      this.made.set(key, known ?? setUp(runnable, { startWallMs, settings: chosen }));
    }
    return this.made.get(key);
  }
}

/** To be applied last, so that it serves scenarios too. */
export function withSavedDisks(
  system: System,
  runnable: Programs,
  definition: SystemDefinition,
  disks: SavedDisks,
): System {
  const { own } = system;
  const settings: NonNullable<typeof own>['settings'] = (seed, scenario) => ({
    ...own!.settings(seed, scenario),
    ...(INCIDENTS.has(scenario) && incidentDisks(seed, definition, system.firstRun?.disksPay)),
  });
  return {
    ...system,
    ...(own?.replicated && { own: { ...own, settings } }),
    settings: { ...system.settings, [SETTING]: 0 },
    build(engine, options) {
      const saved = disks.of(engine.plan, runnable, definition);
      const subject = system.build(engine, options);
      if (saved !== undefined) restore(subject as ProgramsSubject, saved, definition);
      return subject;
    },
  };
}
