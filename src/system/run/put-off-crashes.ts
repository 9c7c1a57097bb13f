/** The crashes that a run goes on through, to see what an accepted one hides. They are reported at its end. */
import type { Engine } from '../../engine/engine.ts';
import { type FindingFacts, readFacts } from '../../plan/finding-facts.ts';
import type { Finding } from '../../plan/result.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import type { Us } from '../../sim/time.ts';
import type { Cover, Excuses, Suspicion } from './excuses.ts';
import type { Exposure } from './exposure.ts';

/** A node that has crashed so often may never get further. */
const NODE_CRASHES_MAX = 8;
const ABOUT_PROGRESS = ['INV-RECOVERS', 'INV-QUORUM-SERVES'];
const ENDLESS_LOOP = 'endless-loop: ';

export interface Reported {
  readonly site: string;
  readonly args: FindingFacts;
}

export interface Crash extends Reported {
  readonly host: number;
  /** The pause before the program starts again. */
  readonly restartUs?: Us;
  /** Whether the program has ended, and has not been started since. */
  isDown?(): boolean;
}

interface PutOff extends Crash {
  readonly atUs: Us;
  readonly kind: string;
  /** The checks that have failed because of it. */
  readonly explained: string[];
}

/** For a program that has just crashed. */
export function downtimeOf(unit: Unit, kernel: Kernel | undefined): Pick<Crash, 'restartUs' | 'isDown'> {
  const { lives } = unit;
  return { restartUs: kernel?.restartUs(unit) ?? 0, isDown: () => unit.lives === lives && unit.exitCode !== null };
}

export class PutOffCrashes {
  /** The hosts of the cluster's nodes. */
  nodes: readonly number[] = [];
  private readonly engine: Engine;
  private readonly excuses: Excuses;
  private readonly exposure: Exposure;
  private readonly crashes: PutOff[] = [];

  constructor(engine: Engine, excuses: Excuses, exposure: Exposure) {
    this.exposure = exposure;
    this.engine = engine;
    this.excuses = excuses;
  }

  /** When the last node that has crashed is started again. Each demand for progress gets its whole time from then on. */
  get restartedUs(): Us {
    return Math.max(0, ...this.ofNodes.map(({ atUs, restartUs = 0 }) => atUs + restartUs));
  }

  /** Crashes of one `kind` are the same failure. Returns whether the run can go on. */
  add(crash: Crash, kind: string): boolean {
    this.exposure.noteCrash(crash.host, this.engine.world.nowUs, crash.restartUs ?? 0);
    const isRepeated = this.crashes.some((each) => each.host === crash.host && each.kind === kind);
    if (!isRepeated || this.nodes.includes(crash.host))
      this.crashes.push({ ...crash, kind, atUs: this.engine.world.nowUs, explained: [] });
    return this.ofNodes.length < NODE_CRASHES_MAX;
  }

  /** A program beside the cluster may stay down after its crash, so that the run comes to the checks of the cluster. */
  mayStayDown(host: number): boolean {
    return !this.nodes.includes(host) && this.crashes.some((each) => each.host === host);
  }

  /** Reports the crashes. A stall that one of them covers is named in that finding, and every other one stays. */
  report(): void {
    const { engine } = this;
    const covers = this.ofNodes.map((crash) => ({ ...this.coverOf(crash), crash }));
    const open = engine.findings.filter((finding) => {
      const stall = this.stallOf(finding);
      const cover = stall && this.excuses.coverOf(stall, covers);
      cover?.crash.explained.push(finding.site);
      return cover === undefined;
    });
    engine.findings.splice(0, Infinity, ...open);
    for (const { site, args, explained } of this.crashes.splice(0))
      engine.report('INV-NO-EXCEPTION', site, { ...args, ...(explained[0] && { thenFailed: explained.join(', ') }) });
  }

  private get ofNodes(): PutOff[] {
    return this.crashes.filter(({ host }) => this.nodes.includes(host));
  }

  /** Any node may be needed for progress, but only until it runs again. */
  private coverOf({ host, site, atUs, restartUs = 0, isDown }: PutOff): Cover {
    const evidence = `${site} on ${this.engine.world.machines[host]!.name}`;
    return { evidence, hosts: this.nodes, fromUs: atUs, untilUs: isDown?.() ? Infinity : atUs + restartUs };
  }

  private stallOf({ property, site, atUs, args }: Finding): Suspicion | undefined {
    if (!ABOUT_PROGRESS.includes(property) || site.startsWith(ENDLESS_LOOP)) return undefined;
    const { world, subject } = this.engine;
    const { on, waitedUs = subject.restUsMax } = readFacts(args);
    const own = world.machine(String(on));
    const fromUs = atUs - waitedUs;
    return { finding: `${property} ${site}`, hosts: own === null ? this.nodes : [own.id], fromUs, untilUs: atUs };
  }
}
