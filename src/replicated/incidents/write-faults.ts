import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { killInCall } from '../../system/faults/kill-in-call.ts';
import { NO_SPACE, WRITE_INJECTORS } from '../faults/of-incidents.ts';
import { MARK } from './terms.ts';

/** When the first host has lost power, the others do so at their next write, or else after this time, before it is back. */
const FOLLOWS_US = 600 * MS;

/** A file can end inside a write only where that crosses a page. A power loss waits so many further writes for one. */
const PATIENCE_WRITES = 400;
/** A node that writes more seldom than this, such as an idle controller, would take minutes for those. */
const [SLOW_WRITE_US, SLOW_PATIENCE_US] = [500 * MS, 10 * SECOND];

/** A power loss that waits for its write. */
interface Armed {
  readonly sinceUs: Us;
  writes: number;
}

/** Faults that take effect only when they hit a write of a node. */
export class WriteFaults {
  private readonly engine: Engine;
  private readonly kernels: readonly Kernel[];
  private readonly armed = new Map<Strike, Armed>();
  /** The hosts that lose power at their next write, each with the label of its fault. */
  private readonly doomed = new Map<number, string>();

  constructor(engine: Engine, kernels: readonly Kernel[]) {
    this.engine = engine;
    this.kernels = kernels;
    WRITE_INJECTORS.set(engine.world, (strike) =>
      strike.fault.kind === NO_SPACE.kind ? this.fill(strike) : this.armPowerLoss(strike),
    );
  }

  /** A program is inside a write, whose bytes have reached the page cache. */
  onWrite(host: number): void {
    const { engine } = this;
    if (this.kernels[host]!.machine.disk.queue.slowFactorPermille > 1_000) engine.world.mark(MARK.slowWrite, host);
    for (const [strike, armed] of this.armed) {
      if (!strike.hosts.includes(host)) continue;
      const [beyond, waitedUs] = [++armed.writes - strike.number('nth'), engine.world.nowUs - armed.sinceUs];
      const isSlow = waitedUs > Math.max(SLOW_PATIENCE_US, armed.writes * SLOW_WRITE_US);
      if (beyond < 0 || (beyond <= PATIENCE_WRITES && !isSlow && !this.kernels[host]!.files.wasLongWrite)) continue;
      const { label } = strike.fault;
      engine.nemesis.onFired(label);
      engine.mend(label);
      for (const each of strike.hosts) {
        this.doomed.set(each, label);
        engine.appoint(engine.world.nowUs + FOLLOWS_US, () => this.cutPower(each));
      }
    }
    this.cutPower(host);
  }

  /** A synchronous call of a Node program takes no time, so without this it would not notice a slow disk. */
  afterSync(host: number): void {
    const { machine, clock, units } = this.kernels[host]!;
    const { queue, options } = machine.disk;
    if (queue.slowFactorPermille > 1_000 && units.every(({ image }) => image.commands === undefined))
      clock.pass(Math.floor((options.fsyncLatencyUsMean * queue.slowFactorPermille) / 1_000));
  }

  private cutPower(host: number): void {
    const label = this.doomed.get(host);
    if (label === undefined) return;
    this.doomed.delete(host);
    killInCall(this.engine, this.kernels[host]!, label);
  }

  private armPowerLoss(strike: Strike): InjectionResult {
    this.armed.set(strike, { sinceUs: this.engine.world.nowUs, writes: 0 });
    return { kind: 'armed', end: () => void this.armed.delete(strike) };
  }

  private fill(strike: Strike): InjectionResult {
    const disks = strike.hosts.map((host) => strike.disk(host));
    for (const disk of disks) disk.exhaust(strike.fault.label);
    return {
      kind: 'armed',
      end() {
        for (const disk of disks) disk.exhaust('');
      },
    };
  }
}
