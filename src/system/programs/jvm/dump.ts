/**
 * Lets a JVM write its class archive on a simulated host of its own. A real JVM writes other bytes each time, and a run
 * depends on them. A simulated one writes the same on every machine, and sees the paths and times that the run will see.
 */
import { reportPreparation } from '../../../campaign/workers/run-progress.ts';
import { LINK_DEFAULT } from '../../../engine/blank-plan.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { Inodes } from '../../../programs/kernel/inodes.ts';
import { LimitReached } from '../../../programs/linux/abi.ts';
import type { Tree } from '../../../programs/linux/files/tree.ts';
import { start } from '../../../programs/linux/start.ts';
import type { Launch } from '../../../programs/linux/surroundings.ts';
import type { Addon } from '../../../programs/linux/tracing/addon.ts';
import type { Conditions } from '../../../programs/supervisor/facilities.ts';
import { Kernel } from '../../../programs/supervisor/kernel.ts';
import type { RunContext } from '../../../programs/supervisor/unit.ts';
import { PERFECT_CLOCK } from '../../../sim/clock.ts';
import { DISK_DEFAULT } from '../../../sim/disk/options.ts';
import { MINUTE } from '../../../sim/time.ts';
import { World } from '../../../sim/world.ts';
import { usualDiskRules } from '../file-system.ts';
import { watchdog } from '../runaway.ts';

const [FOLDER, LIST, ARCHIVE] = ['/firedrill-jvm/', '/firedrill-jvm/list', '/firedrill-jvm/archive'];
const OPTIONS = ['-Xshare:dump', '-XX:+UseSerialGC', '-XX:-UsePerfData'];
const PROGRESS = 'java -Xshare:dump, to make a class archive that later commands use again';
/** A step is about 200 system calls. */
const STEPS_PER_REPORT = 10;
const SIMULATED_US_MAX = 10 * MINUTE;
/** The JVM sorts and copies all classes without a system call. */
const TURN_FACTOR = 30;

export interface Dump {
  readonly java: string;
  readonly folder: string;
  /** The class path, and the options that must be the same when the archive is used. */
  readonly options: readonly string[];
  readonly lines: readonly string[];
}

function quietConditions(): Conditions {
  const nothing = (): undefined => undefined;
  return {
    writesBack: false,
    calls: { passes: nothing, visit: nothing, begins: nothing },
    lookupFailsUs: () => -1,
    threadDelayUs: () => 0,
    askForRepetition: nothing,
    // A limit depends on this machine, so a run must not simply go on without the archive.
    giveUp(reason) {
      throw new LimitReached(`could not get its class archive, because ${reason}`);
    },
  };
}

function hostWith(list: string): Kernel {
  const inodes = new Inodes();
  const installation = { units: [], inodes, accepted: new Set<number>(), conditions: quietConditions() };
  // A host without units asks its run for nothing else.
  const around = { startUnixMs: Date.UTC(2026, 0) } as RunContext;
  const world: World = new World({
    seed: 0,
    recording: false,
    logging: false,
    rarities: false,
    link: LINK_DEFAULT,
    machines: [{ name: 'archiver', disk: DISK_DEFAULT, clock: PERFECT_CLOCK, factory: () => kernel }],
  });
  const machine = world.machines[0]!;
  const rules = usualDiskRules();
  machine.disk.format(() => rules);
  for (const path of [FOLDER, LIST]) machine.disk.createFile(path, 0);
  machine.disk.poke(LIST, 0, Buffer.from(list), false);
  const kernel = new Kernel(world, machine, { ...installation, pulse: watchdog().pulse }, around);
  machine.start();
  return kernel;
}

/** Returns the archive, or the reason for which this JVM makes none. */
export function dumpArchive(addon: Addon, tree: Tree, { java, folder, options, lines }: Dump): Uint8Array | string {
  const kernel = hostWith(`${lines.join('\n')}\n`);
  const { world, machine } = kernel;
  let code: number | undefined;
  const launch: Launch = {
    argv: [java, ...OPTIONS, ...options, `-XX:SharedClassListFile=${LIST}`, `-XX:SharedArchiveFile=${ARCHIVE}`],
    env: {},
    folder,
    localhost: undefined,
    hasInput: false,
    onOutput() {},
    note() {},
    onUnsupported() {},
    onEnd: (ending) => void (code = ending.code),
  };
  const { turnMsMax } = addon;
  let started: ReturnType<typeof start> | undefined;
  try {
    addon.turnMsMax *= TURN_FACTOR;
    started = start(kernel, { addon, tree, path: java, cores: 1, onHost() {} }, launch);
    kernel.act(() => {});
    for (let steps = 1; code === undefined && world.nowUs < SIMULATED_US_MAX && world.step(); steps++)
      if (steps % STEPS_PER_REPORT === 0) reportPreparation(PROGRESS);
  } catch (error) {
    ignoreUserError(error);
  } finally {
    addon.turnMsMax = turnMsMax;
    started?.vanish();
  }
  const archive = code === 0 && machine.disk.fileExists(ARCHIVE) && machine.disk.peekCached(ARCHIVE, 0, Infinity);
  return archive || `\`java -Xshare:dump\` ${code === undefined ? 'did not finish' : `exits with ${code}`}`;
}
