import { DOMAIN, mix2 } from '../sim/mix.ts';
import type { Engine } from './engine.ts';
import { CALM_AGAIN_PERCENT, converge } from './liveness.ts';
import { leaveNote } from './narrator.ts';

/**
 * The end of every run (R10): all servers lose power at one instant, restart from their disks and converge; then the
 * system says whether everything that it had is still there. Returns what did not converge; differences are findings.
 */
export function coldRestart(engine: Engine): string {
  const { world, subject } = engine;
  const remembered = subject.remember?.() ?? { missing: '', audit: () => '' };
  if (remembered.missing !== '') return `${remembered.missing} before the cold restart`;
  const mode = mix2(world.seed, DOMAIN.powerLossTear, 77, 0) % 2 === 0 ? 'mix' : 'unreadable';
  leaveNote(world, 'phase', 'cuts the power of all servers and starts them again, to see what is durable');
  for (const host of subject.servers) world.machines[host]?.powerLoss('epilogue', mode);
  for (const host of subject.servers) world.machines[host]?.powerOn(300_000);
  const pending = converge(engine, subject.members, CALM_AGAIN_PERCENT);
  if (pending !== '' || engine.failed) return pending;
  return remembered.audit();
}
