import type { Host } from '../../sim/api.ts';
import { mix2 } from '../../sim/mix.ts';

/**
 * A number above 0 that tells the answer to a question from answers to earlier ones. It is made of the host's clocks:
 * they are all that a process has which may have lost its disk.
 */
export function freshNonce(host: Host): number {
  return (mix2(host.id, 0, host.monotonicUs() | 0, host.wallUs() | 0) >>> 2) + 1;
}
