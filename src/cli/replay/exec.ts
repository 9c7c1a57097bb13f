/** `replay --exec` runs a command of the user on one host, in the middle of a repeated run. */

import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { Engine } from '../../engine/engine.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Started } from '../../programs/linux/surroundings.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { durationText, instantText } from '../../report/duration.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { shellFor } from '../../system/programs/shell.ts';
import { programsOf, visitAt } from './moment.ts';

const USUAL_LIMIT_US = 10 * SECOND;
const OUTPUT_MIB_MAX = 16;
/** The exit code of a shell that has not found a command. */
const NOT_FOUND = 127;
const SEE_LOGS =
  'choose another --node or --until; `replay --logs` shows when nodes are up, and --export writes the files of any host';

interface Request {
  readonly command: string;
  readonly node: number;
  readonly untilUs: Us | null;
  readonly limitUs: Us | undefined;
}

export interface Executed {
  readonly command: string;
  readonly node: string;
  readonly atUs: Us;
  readonly endedUs: Us;
  /** Null if it has not ended by itself. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The calls that it was denied because they are not simulated. */
  readonly unsupported: readonly string[];
  /** Why it could not do its work, if so. */
  readonly problem?: string;
  readonly remedy?: string;
}

type Obstacle = Pick<Executed, 'problem' | 'remedy'>;

class Command {
  exitCode: number | null = null;
  readonly unsupported = new Set<string>();
  private readonly output: Record<1 | 2, Buffer[]> = { 1: [], 2: [] };
  private outputBytes = 0;
  private started: Started | undefined;

  get printsTooMuch(): boolean {
    return this.outputBytes > OUTPUT_MIB_MAX << 20;
  }

  start(line: string, kernel: Kernel, { image, env, localhost }: Unit): void {
    const { commands, argv } = shellFor(line, image);
    kernel.act(() => {
      this.started = commands.start(kernel, {
        argv,
        env: kernel.around.withSettings(env),
        folder: image.folder,
        localhost,
        hasInput: false,
        onOutput: (fd, bytes) => {
          this.output[fd].push(Buffer.from(bytes));
          this.outputBytes += bytes.length;
          if (this.printsTooMuch) this.started?.cutOff();
        },
        note() {},
        onUnsupported: (what, isProbe) => {
          if (!isProbe) this.unsupported.add(what);
        },
        onEnd: ({ code }) => {
          this.exitCode = code;
        },
      });
    });
  }

  textOf(fd: 1 | 2): string {
    return masked(Buffer.concat(this.output[fd]).toString()).replace(/.+/g, quoted);
  }

  kill(): void {
    if (this.exitCode === null) this.started?.vanish();
  }
}

function runningOn(engine: Engine, node: number): { kernel: Kernel; unit: Unit } {
  const { name, isUp, paused } = engine.world.machines[node]!;
  const { kernel, units = [] } = programsOf(engine)?.installations[node] ?? {};
  const [unit] = units;
  const when = `at ${instantText(engine.world.nowUs)} s`;
  if (unit === undefined)
    throw new UserError(`--exec: ${name} runs none of your programs`, 'name a service or a client of your own system');
  const hasNoContainer = unit.image.commands?.container !== undefined && unit.exitCode !== null;
  if (!isUp || kernel === undefined || hasNoContainer) throw new UserError(`--exec: ${name} is down ${when}`, SEE_LOGS);
  if (paused) throw new UserError(`--exec: ${name} is paused ${when}`, SEE_LOGS);
  return { kernel, unit };
}

/** The next fault of the plan would often kill the command, because the interesting moments lie just before one. */
function holdFaults(engine: Engine): void {
  engine.world.onControl = () => {};
  engine.world.onMark = () => {};
  programsOf(engine)!.points.close();
}

function lackOfTool({ image }: Unit): Obstacle {
  return image.commands?.container === undefined
    ? { problem: 'a program was not found', remedy: "install it, or give its path from the project's root" }
    : {
        problem: 'a program was not found in the image',
        remedy: 'mount it under `volumes`, or choose a host that has it',
      };
}

export function executeNow(engine: Engine, { command: line, node, limitUs = USUAL_LIMIT_US }: Request): Executed {
  const { world } = engine;
  const { kernel, unit } = runningOn(engine, node);
  const { machine } = kernel;
  const atUs = world.nowUs;
  const command = new Command();
  const obstacle = (): Obstacle | null => {
    if (command.exitCode !== null) return command.exitCode === NOT_FOUND ? lackOfTool(unit) : null;
    if (command.printsTooMuch)
      return { problem: `the command printed more than ${OUTPUT_MIB_MAX} MiB`, remedy: 'filter its output' };
    if (!machine.isUp)
      return { problem: `${machine.name} went down at ${instantText(world.nowUs)} s`, remedy: SEE_LOGS };
    if (engine.limitReached !== '')
      return { problem: `the simulation has stopped: ${engine.limitReached}`, remedy: 'try another command' };
    const nextUs = world.queue.peekUs();
    if (nextUs >= 0 && nextUs <= atUs + limitUs) return null;
    return {
      problem: `the command did not end within ${durationText(limitUs)} of simulated time`,
      remedy: 'allow more with --exec-for',
    };
  };
  holdFaults(engine);
  try {
    command.start(line, kernel, unit);
    while (command.exitCode === null && obstacle() === null) world.step();
  } finally {
    command.kill();
  }
  return {
    command: masked(line),
    node: machine.name,
    atUs,
    endedUs: world.nowUs,
    exitCode: command.exitCode,
    stdout: command.textOf(1),
    stderr: command.textOf(2),
    unsupported: [...command.unsupported],
    ...obstacle(),
  };
}

/** `replayed` is the whole run without the command. */
export function execute(replayed: RunResult, runPlan: RunPlanFunction, request: Request): Promise<Executed> {
  const { plan, virtualUs, traceCheckpoints } = replayed;
  if ((request.untilUs ?? 0) > virtualUs)
    throw new UserError(
      `--until is after the end of the run at ${instantText(virtualUs)} s`,
      'leave it out to run the command at the end',
    );
  return visitAt(plan, runPlan, request.untilUs, (engine) => {
    if (engine.world.trace.checkpoints.some((each, at) => each !== traceCheckpoints[at]))
      throw new UserError(
        '--exec: the run has gone another way before the command',
        'check with `replay` alone that the bundle reproduces',
      );
    return executeNow(engine, request);
  });
}

export function execLines({ command, node, atUs, endedUs, exitCode, stdout, stderr, unsupported }: Executed): string[] {
  return [
    `${instantText(atUs)} s  ${node}$ ${command}`,
    ...[stdout, stderr].filter((text) => text !== '').map((text) => text.replace(/\n$/, '')),
    ...unsupported.map((what) => `The command got an error for ${what}, which is not simulated.`),
    ...(exitCode === null ? [] : [`The command exited with ${exitCode} at ${instantText(endedUs)} s.`]),
  ];
}
