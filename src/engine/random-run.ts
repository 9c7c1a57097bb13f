/**
 * One run of a built-in model with random faults. `runRandom` has the order.
 *
 *   1. Faults        All processes start, and the clients work while the nemesis injects the faults of the plan.
 *   2. Healing       The faults end. A core of the voters must converge, even if the others stay dead or cut off.
 *                    Then the others return, and all must converge.
 *   3. Cold restart  All servers lose power at once. They must converge again, and still have all that they had.
 *   4. Last checks   Each property checks what it could not decide earlier.
 *
 * The properties hear every event, so any phase can end the run with a finding. A model that does not converge fails,
 * unless the injected damage has made that impossible. A user's system has its own phases, in src/system/run/phases.ts.
 */

import { withoutSettings } from '../faults/script.ts';
import { STRUCK_MARK } from '../faults/triggers.ts';
import type { Certificate, Course, RunResult } from '../plan/result.ts';
import { DOMAIN, mix2 } from '../sim/mix.ts';
import type { Engine } from './engine.ts';
import {
  awaitVoters,
  bearableDeaths,
  CALM_AGAIN_PERCENT,
  chooseCore,
  converge,
  freezeOthers,
  heal,
  thaw,
} from './liveness.ts';
import { leaveNote } from './narrator.ts';

/** How a run ended, before it is put into words. */
export interface Ending {
  readonly pending: string;
  readonly excused: readonly Certificate[];
  readonly vacuous: string;
  readonly alertToRecoveryUs: number;
  readonly alerts: RunResult['alerts'];
  readonly commands: RunResult['commands'];
  readonly restsOn?: readonly string[];
  readonly course?: Course;
}

/** A random plan: faults, then a healed core that must converge, then everybody, then the cold restart (R12, R10). */
export function runRandom(engine: Engine): Ending {
  const { plan, subject } = engine;
  subject.start();
  if (!subject.isBooting) engine.nemesis.start();
  const ended = (pending: string, excused: readonly Certificate[] = []): Ending => ({
    pending,
    excused,
    vacuous: vacuity(engine),
    alertToRecoveryUs: -1,
    alerts: [],
    commands: [],
  });
  if (subject.drive !== undefined) return { ...ended(''), vacuous: subject.drive() };
  if (!engine.advance(plan.faultPhaseUs)) return ended('');
  const dead = bearableDeaths(engine);
  const living = (): number[] => subject.members.filter((host) => !dead.includes(host));
  heal(engine, dead);
  const isKnown = awaitVoters(engine);
  if (!engine.running) return ended('');
  if (!isKnown) return ended(...judgeStuck(engine, living(), 'a change of the voters does not end'));
  const all = subject.members;
  const core = dead.length > 0 ? living() : chooseCore(engine);
  freezeOthers(engine, core);
  const pending = converge(engine, core);
  if (!engine.running) return ended('');
  if (pending !== '') return ended(...judgeStuck(engine, core, pending));
  thaw(engine);
  // The others have done without the dead. These come back now, so that the epilogue reads every disk.
  if (dead.length > 0) heal(engine);
  const rest = core.length === all.length && dead.length === 0 ? '' : converge(engine, all, CALM_AGAIN_PERCENT);
  if (!engine.running) return ended('');
  if (rest !== '') return ended(...judgeStuck(engine, all, rest));
  const cold = coldRestart(engine);
  if (!engine.running) return ended('');
  if (cold !== '') return ended(...judgeStuck(engine, all, `after the cold restart: ${cold}`));
  engine.end();
  return ended('');
}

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

/** A core that did not converge: excused only with a certificate for what it lacks (R11), otherwise a failure. */
export function judgeStuck(engine: Engine, core: readonly number[], pending: string): [string, readonly Certificate[]] {
  const certificates = engine.subject.certificates?.(core) ?? [];
  if (certificates.length > 0) return [pending, certificates];
  const step = engine.subject.stuckAt?.(core);
  engine.report('INV-RECOVERS', step === undefined ? 'not-converged' : `not-converged:${step}`, { pending });
  return [pending, []];
}

function markWords(mark: string): string {
  if (mark.startsWith(STRUCK_MARK)) return `the fault ${mark.slice(STRUCK_MARK.length)}`;
  if (mark.startsWith('fault:')) return `a fault of the kind ${mark.slice('fault:'.length)}`;
  // What follows a colon is a name, such as that of a kind of fault.
  return mark.includes(':') ? mark : mark.replaceAll('-', ' ');
}

/** What a plan must have shown to prove anything (R17); empty when it did. */
export function vacuity({ plan, world, nemesis, acknowledged, acknowledgedBy }: Engine): string {
  const struck = nemesis.fired.map((label) => `${STRUCK_MARK}${label}`);
  const missing = plan.mustReach.filter((mark) => !world.marks.has(mark) && !struck.includes(mark));
  if (missing.length > 0) return `required events that did not take place: ${missing.map(markWords).join(', ')}`;
  if (plan.variant !== 'swarm') return '';
  if (acknowledged < 50 || acknowledgedBy.size < Math.min(2, plan.cluster.clientCount)) {
    return `${acknowledged} operations of ${acknowledgedBy.size} clients acknowledged`;
  }
  const countOf = (labels: readonly string[]): number => withoutSettings(plan, labels).length;
  const [fired, due] = [countOf(nemesis.fired), countOf(nemesis.due)];
  if (fired * 2 < due) return `${fired} of ${due} faults fired`;
  return '';
}
