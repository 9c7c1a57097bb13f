import type { Engine } from '../../engine/engine.ts';
import { NAP_US, THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Us } from '../../sim/time.ts';

/**
 * Knows when a thread of a node has slept. What the node says about itself meanwhile proves nothing: the thread may be in
 * the middle of an update, or may have read one half of the answer before its sleep and the other half after it.
 */
export class SleepingNodes {
  /** By the label of the fault. */
  private readonly sleeps = new Map<string, { readonly hosts: readonly number[]; untilUs: Us }>();

  constructor({ nemesis, world }: Engine) {
    nemesis.fireListeners.push(({ kind, label }, hosts) => {
      if (kind === THREAD_SLEEP) this.sleeps.set(label, { hosts, untilUs: Infinity });
    });
    nemesis.endListeners.push(({ label }) => {
      const sleep = this.sleeps.get(label);
      // The last nap may outlast the fault, and timers are a little late.
      if (sleep !== undefined) sleep.untilUs = world.nowUs + 2 * NAP_US;
    });
  }

  hasSleptSince(host: number, fromUs: Us): boolean {
    if (this.sleeps.size === 0) return false;
    for (const { hosts, untilUs } of this.sleeps.values()) if (untilUs >= fromUs && hosts.includes(host)) return true;
    return false;
  }
}
