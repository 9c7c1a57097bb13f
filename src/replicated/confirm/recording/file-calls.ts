/** The file calls of a simulated node, and how the one that a fault has hit can be recognised on a real node. */
import type { CallInProgress, CallMoment } from '../../../programs/kernel/call-watcher.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { type Aim, callName, isFault, type Step } from '../schedule.ts';

/** Those that src/replicated/confirm/machine/native/calls.c reports. */
const REPORTED = ['open', 'write', 'fsync', 'rename', 'unlink', 'mkdir', 'ftruncate', 'fallocate'];
const SCANNED_BYTES = 1 << 18;
/** A write with more new values is a snapshot or a copy, whose contents differ from run to run. */
const NEW_VALUES_MAX = 8;
/** A call that has come more often since the latest fault is counted only within this time. */
const [RARE_MAX, FREQUENT_US] = [3, 400 * MS];
/** A node that is stopped so soon after a call is taken to be in the middle of an update. */
const BUSY_US = 20 * MS;

export interface FileCall {
  readonly call: string;
  readonly path: string;
  readonly name: string;
  readonly previous: string;
  readonly values: readonly string[];
  /** The values that this life of the node had not yet written to this kind of file. */
  readonly newValues: readonly string[];
  readonly atUs: Us;
  /** The steps before it. */
  readonly stepCount: number;
  hasEffect: boolean;
  hasFailed: boolean;
}

/** The calls of one life of a node. */
export class FileCalls {
  readonly all: FileCall[] = [];
  private readonly written = new Set<string>();

  /** Returns what hears the later moments of the call. */
  add(
    { name: call, path, bytes, owner }: CallInProgress,
    kind: string,
    place: Pick<FileCall, 'atUs' | 'stepCount'>,
  ): ((moment: CallMoment) => void) | undefined {
    if (!REPORTED.includes(call)) return undefined;
    const text = bytes === undefined ? '' : Buffer.from(bytes.subarray(0, SCANNED_BYTES)).toString('latin1');
    const values = text.match(/v\d{3,7}/g) ?? [];
    const fresh = values.filter((value) => !this.written.has(`${value} ${kind}`));
    for (const value of fresh) this.written.add(`${value} ${kind}`);
    const added: FileCall = {
      ...place,
      call,
      path,
      values,
      name: callName(call, kind),
      previous: this.all.at(-1)?.name ?? '',
      newValues: fresh.length > NEW_VALUES_MAX ? [] : fresh,
      hasEffect: false,
      hasFailed: false,
    };
    this.all.push(added);
    return (moment) => {
      // A write is in the page cache before it returns, while a sync that is under way has made nothing durable.
      added.hasEffect ||= owner.isAlive && (moment === 'after' || (moment === 'inside' && call === 'write'));
    };
  }

  /** A stop is aimed if the node was in a call, or had just made one that was no sync. */
  aimOfStop(steps: readonly Step[], atUs: Us, isInCall: boolean): Aim | undefined {
    const last = this.all.at(-1);
    if (last === undefined) return undefined;
    if (!last.hasEffect) return this.aimAt(last, 'before', steps);
    if (isInCall) return this.aimAt(last, 'after', steps);
    return last.call !== 'fsync' && atUs - last.atUs < BUSY_US ? this.aimAt(last, 'soon after', steps) : undefined;
  }

  aimAt(target: FileCall, moment: Aim['moment'], steps: readonly Step[]): Aim {
    const own = this.all.slice(0, this.all.indexOf(target) + 1);
    const faultBefore = ({ stepCount }: FileCall): number => steps.slice(0, stepCount).findLastIndex(isFault);
    const write = own.slice(-2).findLast(({ newValues }) => newValues.length > 0);
    if (write === target || (target.call === 'fsync' && write?.path === target.path)) {
      const by = { value: write.newValues.at(-1)!, write: write.name };
      return { call: target.name, moment, fromStep: faultBefore(write), by };
    }
    const alike = own.filter(({ name, previous }) => name === target.name && previous === target.previous);
    const countFrom = (step: number): number => alike.filter(({ stepCount }) => stepCount > step).length;
    const fault = faultBefore(target);
    const recent = steps.findLastIndex(({ atUs }) => atUs < target.atUs - FREQUENT_US);
    const fromStep = countFrom(fault) <= RARE_MAX ? fault : Math.max(fault, recent);
    return { call: target.name, moment, fromStep, by: { previous: target.previous, nth: countFrom(fromStep) } };
  }

  hasWritten(value: string): boolean {
    return this.all.some(({ values }) => values.includes(value));
  }

  /** Whether a write of this value has been followed by a sync of its file. */
  hasSynced(value: string): boolean {
    const syncedFiles = new Set<string>();
    for (const { call, path, values, hasEffect } of this.all.toReversed()) {
      if (call === 'fsync' && hasEffect) syncedFiles.add(path);
      if (syncedFiles.has(path) && values.includes(value)) return true;
    }
    return false;
  }
}
