import type { Engine } from '../../engine/engine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { FROM_FAULTS, LACKS_PEER } from '../../supervisor/boot.ts';
import type { SystemDefinition } from './definition.ts';

/** A service that still fails at boot so long after the last fault does not come back, and its error is the finding. */
const COMES_BACK_US = 60 * SECOND;
/** How SQLite words ENOSPC and EIO. Its drivers, and the libraries above them, give these errors many different codes. */
const FROM_DISK = /database or disk is full|disk I\/O error/;

/** Decides which uncaught errors of a program that is restarted are no failure. */
export class Crashes {
  private readonly engine: Engine;
  private readonly failOnCrash: NonNullable<SystemDefinition['failOnCrash']>;
  private readonly faults: { isDelay: boolean; hosts: readonly number[]; fromUs: Us; untilUs: Us }[] = [];

  constructor(engine: Engine, { failOnCrash = 'unexpected' }: SystemDefinition) {
    this.engine = engine;
    this.failOnCrash = failOnCrash;
  }

  /** To be called once the engine has its nemesis. */
  watch(): void {
    const { nemesis, world } = this.engine;
    const { onFire } = nemesis;
    nemesis.onFire = (fault, hosts) => {
      const isDelay = /^(net\.|dns\.|process\.(pause|stall|slow-cpu)|disk\.stall)/.test(fault.kind);
      this.faults.push({ isDelay, hosts, fromUs: world.nowUs, untilUs: world.nowUs + fault.durationUs });
      onFire?.(fault, hosts);
    };
  }

  /** Whether a fault that delays a boot, or one of a host other than this one, was in effect at some moment between two times. */
  hadFault(host: number, fromUs: Us, untilUs: Us): boolean {
    return this.faults.some(
      (each) =>
        each.fromUs <= untilUs && each.untilUs >= fromUs && (each.isDelay || each.hosts.some((hit) => hit !== host)),
    );
  }

  isBorne(code: string, error: string): boolean {
    if (this.failOnCrash !== 'unexpected') return this.failOnCrash === 'none';
    if (FROM_DISK.test(error)) return true;
    const { disturbedUs, world } = this.engine;
    const calmFromUs = Math.max(disturbedUs, ...this.faults.map(({ untilUs }) => untilUs));
    return FROM_FAULTS.test(code) || (code === LACKS_PEER && world.nowUs < calmFromUs + COMES_BACK_US);
  }
}
