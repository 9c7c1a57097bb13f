/**
 * Faults inside synchronous file calls. All other faults come between two turns of a program, so they can never part
 * two `writeSync` calls, or the steps of a commit in SQLite.
 */
import type { Engine } from '../../engine/engine.ts';
import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import type { Outcome, Strike } from '../../faults/strike.ts';
import { type CallWatcher, CHANGING_CALLS } from '../../kernel/file-requests.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { ChosenState } from '../../sim/disk/disk.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Kernel } from '../../supervisor/kernel.ts';
import { CRASH_POINT_FAULTS, CrashPoints } from './crash-points.ts';
import { sightingsOf } from './sightings.ts';

export const CRASH = 'process.crash-in-call';
export const POWER_LOSS = 'host.power-loss-in-call';
/** The outage and the boot, as `host.power-loss` has them by default. */
const DOWN_US = 700 * MS;
const TIMES_MAX = 10_000;
/** The setting of plans whose errors of the disk also hit synchronous calls. Earlier releases made plans without it. */
export const ERRORS_IN_CALLS = 'diskErrorsInCalls';

interface Armed {
  readonly fault: FaultPlan;
  readonly host: number;
  readonly call: string;
  readonly when: string;
  /** Only calls count before which the host has left its files alone for so long. */
  readonly pauseUs: Us;
  lastCallUs?: Us;
  left: number;
}

/** Ends the programs of a host in the middle of a turn. The host itself can be stopped only between two events. */
export function killInCall(engine: Engine, kernel: Kernel, powerLoss?: string, state?: ChosenState): void {
  const { machine } = kernel;
  kernel.cutOff(powerLoss === undefined);
  engine.appoint(engine.world.nowUs, () => {
    if (powerLoss === undefined) {
      if (machine.process === kernel) machine.stop('oom-kill');
    } else if (machine.powered) {
      machine.powerLoss(powerLoss, 'mix', state);
      machine.powerOn(DOWN_US);
    }
  });
}

export class CallFaults implements CallWatcher {
  /** In a run without faults: by `host call`, when such calls were made. */
  readonly times = new Map<string, Us[]>();
  readonly points: CrashPoints;
  afterSync: ((host: number) => void) | undefined;
  private readonly engine: Engine;
  private readonly kernelOf: (host: number) => Kernel;
  private readonly armed = new Set<Armed>();

  constructor(engine: Engine, kernelOf: (host: number) => Kernel) {
    this.engine = engine;
    this.kernelOf = kernelOf;
    this.points = new CrashPoints(engine, (host, line, powerLoss, state) => {
      const kernel = kernelOf(host);
      kernel.machine.traceLine(kernel.units[0]!.image.name, line);
      killInCall(engine, kernel, powerLoss, state);
    });
  }

  get meetsDiskErrors(): boolean {
    return this.engine.plan.settings?.[ERRORS_IN_CALLS] === 1;
  }

  passes(host: number, when: 'before' | 'after', call: string, path: string): void {
    const { engine } = this;
    if (when === 'before' && engine.plan.faults.length === 0 && !engine.nemesis.hasStopped) {
      const times = this.times.get(`${host} ${call}`) ?? [];
      if (times.length < TIMES_MAX && !engine.subject.isBooting)
        times.push(engine.world.nowUs - engine.nemesis.originUs);
      this.times.set(`${host} ${call}`, times);
    }
    if (when === 'before') sightingsOf(engine)?.file(host, call, path);
    if (when === 'after' && call === 'fsync') this.afterSync?.(host);
    for (const each of this.armed) {
      if (each.host !== host) continue;
      const { nowUs } = engine.world;
      const hasPaused = nowUs - (each.lastCallUs ?? nowUs) >= each.pauseUs;
      each.lastCallUs = nowUs;
      if (!hasPaused || each.call !== call || each.when !== when || --each.left > 0) continue;
      const { label, kind } = each.fault;
      const kernel = this.kernelOf(host);
      this.armed.delete(each);
      engine.nemesis.onFired(label);
      kernel.machine.traceLine(kernel.units[0]!.image.name, `is lost ${when} a synchronous ${call} of ${path}`);
      killInCall(engine, kernel, kind === POWER_LOSS ? label : undefined);
      return;
    }
  }

  arm(strike: Strike): Outcome {
    const { fault, hosts } = strike;
    const [call, when, left] = [strike.choice('call'), strike.choice('when'), strike.number('nth')];
    const armed = { fault, host: hosts[0]!, call, when, left, pauseUs: strike.number('pauseUs') };
    this.armed.add(armed);
    return { kind: 'armed', end: () => void this.armed.delete(armed) };
  }
}

const ENDING: readonly FaultKind[] = [
  [CRASH, 'the process is killed at a synchronous file call'],
  [POWER_LOSS, 'the host loses power at a synchronous file call, and with it all unsynced data'],
].map(([kind, words]) =>
  ownKind<{ readonly calls: CallFaults }>({
    kind: kind!,
    words: words!,
    stops: kind === CRASH ? 'process' : 'host',
    lasts: 'instant',
    params: [
      choice('call', CHANGING_CALLS, 'write'),
      choice('when', ['before', 'after'], 'before'),
      number('nth', 1, 1e9, 1),
      number('pauseUs', 0, HOUR_US, 0),
    ],
    strike: (strike, own) => own.calls.arm(strike),
  }),
);

/** The engine's own lying fsync needs the zones of a replicated log, so plans for services have this one in its place. */
export const LIE = ownKind({
  kind: 'disk.fsync-lie',
  words: 'an fsync of any file reports success without syncing',
  lasts: 'instant',
  params: [number('count', 1, 1_000, 1)],
  strike(strike) {
    const { faults } = strike.disk(strike.hosts[0]!);
    faults.lieFsync(strike.fault.label, strike.number('count'));
    return { kind: 'armed', end: () => faults.disarm(strike.fault.label) };
  },
});

export const CALL_FAULTS: readonly FaultKind[] = [...ENDING, LIE, ...CRASH_POINT_FAULTS];

/** Whether faults of this kind wait for one call, and are over when they have ended a host there. */
export const killsInCall = (name: string): boolean =>
  [...ENDING, ...CRASH_POINT_FAULTS].some(({ kind }) => kind === name);

export const CALL_SETTINGS = { [ERRORS_IN_CALLS]: 0 };
