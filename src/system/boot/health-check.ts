import type { Channel, Report } from '../../node/processes.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { Kernel } from '../../supervisor/kernel.ts';
import type { Unit } from '../../supervisor/unit.ts';

/** Docker waits 30 s by default. That would only add idle time to every run, so the pause starts short and doubles. */
const PAUSE_US_MIN = 500 * MS;
const PAUSE_US_MAX = 2 * SECOND;
/** Docker's default. */
const TIMEOUT_US = 30 * SECOND;
const SHOWN_LENGTH_MAX = 200;

interface Attempt {
  readonly kernel: Kernel;
  readonly pid: number;
  readonly reports: Channel;
  readonly output: Channel;
}

function lastLineOf({ inbox }: Channel): string {
  const chunks = (inbox as ({ bytes: Uint8Array } | null)[]).flatMap((chunk) => (chunk ? [chunk.bytes] : []));
  return masked(Buffer.concat(chunks).toString()).trim().split('\n').at(-1)!.slice(0, SHOWN_LENGTH_MAX);
}

/** Runs a command in a service's container until it succeeds. Its output stays out of the service's log. */
export class HealthCheck {
  hasPassed = false;
  failure = 'has not ended';
  private readonly unit: Unit;
  private readonly argv: readonly string[];
  private attempt: Attempt | undefined;
  private dueUs: Us | undefined;
  private pauseUs: Us = PAUSE_US_MIN;

  constructor(unit: Unit, argv: readonly string[]) {
    this.unit = unit;
    this.argv = argv;
  }

  poll(kernel: Kernel): void {
    const { nowUs } = kernel.world;
    this.dueUs ??= nowUs + this.pauseUs;
    if (this.attempt?.kernel !== kernel) this.attempt = undefined;
    const reports = (this.attempt?.reports.inbox ?? []) as (Report | null)[];
    const end = reports.find((report) => report?.exitCode !== undefined);
    if (end) {
      const printed = lastLineOf(this.attempt!.output);
      this.hasPassed = end.exitCode === 0 && end.signal === undefined;
      this.failure = `has exited with ${end.signal ?? end.exitCode}${printed && `, after printing: ${printed}`}`;
      this.attempt = undefined;
      this.dueUs = nowUs + this.pauseUs;
      this.pauseUs = Math.min(PAUSE_US_MAX, 2 * this.pauseUs);
    } else if (!this.hasPassed && nowUs >= this.dueUs && this.unit.exitCode === null) {
      this.dueUs = nowUs + TIMEOUT_US;
      kernel.act(() => {
        if (this.attempt === undefined) this.attempt = this.begin(kernel);
        else kernel.kill(this.attempt.pid, 'SIGKILL');
      });
    }
  }

  /** As a child of the service, it ends with the service. */
  private begin(kernel: Kernel): Attempt {
    const { env, image } = this.unit;
    const calls = kernel.children.callsOf({ isAlive: true, opened: new Set(), enter() {} }, this.unit);
    const [reports, reporter] = calls.channel();
    const [output, writer] = calls.channel();
    const pid = calls.spawn({
      parentPid: 0,
      argv: kernel.around.withSettings(this.argv),
      isTool: true,
      execArgv: [],
      env,
      folder: image.folder,
      stdio: [null, writer, writer],
      reports: reporter,
      ends: [writer],
    });
    return { kernel, pid, reports, output };
  }
}
