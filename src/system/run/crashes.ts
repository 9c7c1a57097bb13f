import type { Engine } from '../../engine/engine.ts';
import { ACCIDENT, type Exit } from '../../linux/last-words.ts';
import { readableLine, withoutColours } from '../../plan/log-line.ts';
import type { Finding } from '../../plan/result.ts';
import { workMark } from '../../plan/work-marks.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { FROM_FAULTS, LACKS_PEER } from '../../supervisor/boot.ts';
import type { Kernel } from '../../supervisor/kernel.ts';
import type { CrashJudge, Unit } from '../../supervisor/unit.ts';
import type { SystemDefinition } from '../definition/programs.ts';

/** A service that still fails at boot so long after the last fault does not come back, and its error is the finding. */
const COMES_BACK_US = 60 * SECOND;
/** How SQLite words ENOSPC and EIO. Its drivers, and the libraries above them, give these errors many different codes. */
const FROM_DISK = /database or disk is full|disk I\/O error/;
/** A node may give up so long after a fault, when one of its timeouts is over. */
const AFTERMATH_US = 30 * SECOND;
/** For so long after its start, a program may find that its peers do not listen yet. */
const STARTING_US = 10 * SECOND;
/** A service that has failed counts as back when it has stayed up for so long. */
const STEADY_US = 500 * MS;
/** A life that is longer has not failed in its recovery. */
const RECOVERY_US_MAX = 15 * SECOND;

export const ON_EXCUSED_NODE = 'on a damaged or removed node';
export const IN_RUNBOOK = 'in the incident of a runbook';

const firstMatch = (patterns: readonly RegExp[] | undefined, line: string): RegExp | undefined =>
  patterns?.find((pattern) => line.search(pattern) >= 0);

/** Decides which crashes, exits and log lines of programs fail the run, and counts those that are excused. */
export class Crashes implements CrashJudge {
  private readonly logLines: SystemDefinition['logLines'];
  private readonly unexplained: (Pick<Finding, 'site' | 'args'> & { readonly host: number })[] = [];
  /** How long the latest recovery of each service ran before it failed. */
  private readonly recoveryUs = new Map<Unit, Us>();
  private disturbedUs = -Infinity;
  private readonly engine: Engine;
  private readonly failOnCrash: NonNullable<SystemDefinition['failOnCrash']>;
  private readonly faults: { label: string; isDelay: boolean; hosts: readonly number[]; fromUs: Us; untilUs: Us }[] =
    [];

  constructor(engine: Engine, { failOnCrash = 'unexpected', logLines }: SystemDefinition) {
    this.logLines = logLines;
    this.engine = engine;
    this.failOnCrash = failOnCrash;
  }

  /** To be called once the engine has its nemesis. */
  watch(): void {
    const { nemesis, world } = this.engine;
    nemesis.fireListeners.push((fault, hosts) => {
      const { label, durationUs } = fault;
      const isDelay = /^(net\.|dns\.|process\.(pause|stall|slow-cpu)|disk\.stall)/.test(fault.kind);
      this.faults.push({ label, isDelay, hosts, fromUs: world.nowUs, untilUs: world.nowUs + durationUs });
    });
    nemesis.endListeners.push((fault) => {
      // The duration of a fault that waits for a mark is only its limit.
      const noted = fault.endsOn && this.faults.find(({ label }) => label === fault.label);
      if (noted !== undefined) noted.untilUs = world.nowUs;
    });
  }

  /** Whether a fault that delays a boot, or one of a host other than this one, was in effect at some moment between two times. */
  hadFault(host: number, fromUs: Us, untilUs: Us): boolean {
    return this.faults.some(
      (each) =>
        each.fromUs <= untilUs && each.untilUs >= fromUs && (each.isDelay || each.hosts.some((hit) => hit !== host)),
    );
  }

  disturb(atUs: Us = this.engine.world.nowUs): void {
    this.disturbedUs = atUs;
  }

  isHarmless(line: string): boolean {
    return firstMatch(this.logLines?.harmless, line) !== undefined;
  }

  credible(code: string, startedUs: Us): string {
    return code !== 'ECONNRESET' || this.calmFromUs >= 0 || this.isStarting(startedUs) ? code : '';
  }

  /** Why an uncaught error is no failure, in the words of the summary. '' if it is one. */
  excuseOf(code: string, error: string, unit: Unit): string {
    if (this.isHarmless(error)) return 'by logLines.harmless';
    if (this.failOnCrash !== 'unexpected') return this.failOnCrash === 'none' ? 'by failOnCrash' : '';
    if (code === ACCIDENT) return '';
    // The code of a Linux service already says whether one of its calls has failed, so its words alone do not count.
    const isWatched = unit.isService && unit.image.commands?.argv !== undefined;
    if (code === 'EIO' || code === 'ENOSPC' || (!isWatched && FROM_DISK.test(error))) return 'after a disk error';
    if (FROM_FAULTS.test(code)) return 'after a network error';
    const { disturbedUs, world } = this.engine;
    const calmFromUs = Math.max(disturbedUs, ...this.faults.map(({ untilUs }) => untilUs));
    return code === LACKS_PEER && world.nowUs < calmFromUs + COMES_BACK_US ? 'at a start without a peer' : '';
  }

  count(excuse: string): void {
    const { marks } = this.engine.world;
    const mark = workMark('excused', excuse);
    marks.set(mark, (marks.get(mark) ?? 0) + 1);
  }

  /** Checks a line that a service has printed. */
  printed(host: number, line: string, kernel: Kernel | undefined): void {
    if (this.logLines === undefined) return;
    const [plain, error] = [withoutColours(line), readableLine(line)];
    if (firstMatch(this.logLines.restart, plain) ?? firstMatch(this.logLines.restart, error))
      kernel?.restartSoon(() => this.count('by logLines.restart'));
    const pattern = firstMatch(this.logLines.fatal, plain) ?? firstMatch(this.logLines.fatal, error);
    if (pattern === undefined || this.isHarmless(plain) || this.isHarmless(error)) return;
    const on = this.engine.world.machines[host]!.name;
    this.engine.report('INV-NO-EXCEPTION', `fatal-line: ${pattern.source}`, { on, line: error });
  }

  exited(host: number, unit: Unit, exit: Exit, startedUs: Us): void {
    const { world } = this.engine;
    const livedUs = world.nowUs - startedUs;
    this.recoveryUs.set(unit, unit.lives > 1 && livedUs < RECOVERY_US_MAX ? livedUs : 0);
    const excuse =
      this.excuseOf(this.credible(exit.excuse, startedUs), exit.printed, unit) || this.hardshipOf(exit, startedUs);
    const args = { on: world.machines[host]!.name, code: exit.code, error: exit.printed, exitedUs: world.nowUs };
    if (excuse === '') this.unexplained.push({ host, site: `fatal-exit: ${unit.image.name}`, args });
    else this.count(excuse);
  }

  /** How long a service that has failed must stay up. */
  steadyUs(unit: Unit): Us {
    return STEADY_US + this.recoveryBoundUs(unit);
  }

  /** A time well past that at which its last recovery failed, or 0 if none has. */
  recoveryBoundUs(unit: Unit): Us {
    return Math.min(2 * (this.recoveryUs.get(unit) ?? 0), Math.floor(this.engine.subject.restUsMax / 2));
  }

  /** Exits are reported when the services are back, because a service that stays down is the graver finding. */
  reportExits(isExcused: (host: number) => boolean): boolean {
    for (const { host, site, args } of this.unexplained.splice(0)) {
      if (isExcused(host)) this.count(ON_EXCUSED_NODE);
      else if (this.engine.running) this.engine.report('INV-NO-EXCEPTION', site, args);
    }
    return this.engine.running;
  }

  private get calmFromUs(): Us {
    return Math.max(this.disturbedUs, ...this.faults.map(({ untilUs }) => untilUs));
  }

  private isStarting(startedUs: Us): boolean {
    return this.engine.world.nowUs - startedUs < STARTING_US;
  }

  /** A fault explains an exit, unless the program has logged a fatal error about something that faults do not cause. */
  private hardshipOf({ isFatal, namesHardship }: Exit, startedUs: Us): string {
    const { world, plan } = this.engine;
    if (plan.operator !== null) return IN_RUNBOOK;
    if (this.failOnCrash === 'any' || (isFatal && !namesHardship)) return '';
    if (world.nowUs <= this.calmFromUs + AFTERMATH_US) return 'as an exit soon after a fault';
    const mayLackPeer = namesHardship && plan.cluster.replicaCount > 1 && this.isStarting(startedUs);
    return mayLackPeer ? 'at a start without a peer' : '';
  }
}
