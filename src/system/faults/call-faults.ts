/**
 * Faults inside file calls. All other faults come between two turns of a program, so they can never part
 * two `writeSync` calls, or the steps of a commit in SQLite.
 */

import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { HELD_CALL, isAtSite, LATE_ERROR, SWEEP } from '../../plan/crash-points.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { CallInProgress, CallVisit, CallWatcher } from '../../programs/kernel/call-watcher.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { mixString } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import { POWER_LOSS } from './call-kinds.ts';
import type { CrashPoints } from './crash-points/crash-points.ts';
import { killInCall } from './kill-in-call.ts';
import { sightingsOf } from './sightings.ts';

/** A fault of a scenario or of a stored plan, which names a kind of call and no site. */
interface Armed {
  readonly fault: FaultPlan;
  readonly host: number;
  readonly call: string;
  readonly when: string;
  /** The number of a kind of file. With -1 any file counts, but only in synchronous calls. */
  readonly file: number;
  /** Only calls count before which the host has left its files alone for so long. */
  readonly pauseUs: Us;
  lastCallUs?: Us;
  left: number;
}

/** Paths that differ only in numbers, ids and the suffixes of temporary files are of one kind. */
const numberOfFile = (path: string): number =>
  mixString(0, path.replace(/[\da-f-]{8,}|\d+|(?<=tmp\W?)\w{6,}$/gi, '0')) >>> 1;

export class CallFaults implements CallWatcher {
  private readonly points: CrashPoints;
  afterSync: ((host: number) => void) | undefined;
  private readonly engine: Engine;
  private readonly kernelOf: (host: number) => Kernel;
  private readonly armed = new Set<Armed>();

  constructor(engine: Engine, kernelOf: (host: number) => Kernel, points: CrashPoints) {
    this.engine = engine;
    this.kernelOf = kernelOf;
    this.points = points;
  }

  passes(host: number, when: 'before' | 'after', call: string, path: string): void {
    const { engine } = this;
    if (when === 'before') sightingsOf(engine)?.file(host, call, path);
    if (when === 'after' && call === 'fsync') this.afterSync?.(host);
    for (const each of this.armed) {
      if (each.host !== host || each.file >= 0) continue;
      const { nowUs } = engine.world;
      const hasPaused = nowUs - (each.lastCallUs ?? nowUs) >= each.pauseUs;
      each.lastCallUs = nowUs;
      if (!hasPaused || each.call !== call || each.when !== when || --each.left > 0) continue;
      this.hit(each, `is lost ${when} a synchronous ${call} of ${path}`);
      return;
    }
  }

  begins(host: number, call: 'fsync' | 'write', path: string, writePart?: (draw: number) => void): void {
    for (const each of this.armed) {
      if (each.file < 0 || each.host !== host || each.call !== call) continue;
      if (each.file !== numberOfFile(path) || --each.left > 0) continue;
      this.hit(each, `is lost ${writePart ? 'in the middle of a write to' : 'before a sync of'} ${path}`, writePart);
      return;
    }
  }

  private hit(armed: Armed, line: string, writePart?: (draw: number) => void): void {
    const { engine } = this;
    const { label, kind } = armed.fault;
    const kernel = this.kernelOf(armed.host);
    this.armed.delete(armed);
    engine.nemesis.onFired(label);
    writePart?.(mixString(engine.plan.seed, label));
    kernel.machine.traceLine(kernel.units[0]!.image.name, line, { type: 'killed-in-call' });
    killInCall(engine, kernel, kind === POWER_LOSS ? label : undefined);
  }

  visit(call: CallInProgress): CallVisit | undefined {
    return this.points.visit(call);
  }

  arm(strike: Strike): InjectionResult {
    const { fault } = strike;
    if (fault.kind === HELD_CALL || fault.kind === LATE_ERROR) return this.points.held.arm(strike);
    if (fault.kind === SWEEP || isAtSite(fault)) return this.points.arm(strike);
    const [call, when, left] = [strike.choice('call'), strike.choice('when'), strike.number('nth')];
    const [file, pauseUs] = [strike.number('file'), strike.number('pauseUs')];
    const armed = { fault, host: strike.firstTarget.id, call, when, file, left, pauseUs };
    this.armed.add(armed);
    return { kind: 'armed', end: () => void this.armed.delete(armed) };
  }
}
