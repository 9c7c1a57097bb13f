/**
 * Keeps single file calls pending. A stall of the whole disk also stops the write of a new term, so the node could never
 * get to the election that the pending call is to meet.
 */
import type { Engine } from '../../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../../faults/strike.ts';
import { LATE_ERROR } from '../../../plan/crash-points.ts';
import type { CallInProgress } from '../../../programs/kernel/call-watcher.ts';
import type { Site } from './sites.ts';

interface Armed {
  readonly strike: Strike;
  left: number;
  release?: () => void;
}

export class HeldCalls {
  private readonly engine: Engine;
  private readonly waiting = new Set<Armed>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  get isWaiting(): boolean {
    return this.waiting.size > 0;
  }

  arm(strike: Strike): InjectionResult {
    const armed: Armed = { strike, left: strike.number('nth') };
    this.waiting.add(armed);
    const end = (): void => {
      this.waiting.delete(armed);
      armed.release?.();
    };
    return { kind: 'armed', end };
  }

  /** To be called before a call begins. */
  offer(call: CallInProgress, site: Site): void {
    for (const armed of this.waiting) {
      if (!fits(armed.strike, call) || --armed.left > 0) continue;
      this.waiting.delete(armed);
      this.hold(armed, call, site);
      return;
    }
  }

  private hold(armed: Armed, call: CallInProgress, site: Site): void {
    const { fault } = armed.strike;
    const { label } = fault;
    const { faults } = armed.strike.disk(call.host);
    const hold = call.hold!();
    const failing = fault.kind === LATE_ERROR ? call.name : '';
    const params = { ...fault.params, call: call.name, words: site.words };
    this.engine.nemesis.noteFired({ ...fault, params }, [call.host]);
    // A write stores its bytes as it begins, and a sync as it ends.
    if (failing === 'write') faults.failNext('write', label, call.path);
    const failSync = (): void => faults.failNextFsync(label, '', 'ext4');
    armed.release = () => {
      faults.disarm(label);
      hold.release(failing === 'fsync' && call.owner.isAlive ? failSync : undefined);
    };
  }
}

function fits(strike: Strike, call: CallInProgress): boolean {
  const wanted = strike.choice('call');
  if (call.hold === undefined || !strike.hosts.includes(call.host)) return false;
  if (wanted !== 'any' && wanted !== call.name) return false;
  return strike.fault.kind !== LATE_ERROR || ((call.name === 'write' || call.name === 'fsync') && call.isOnFile());
}
