import type { Journal } from '../../sim/disk/journal/journal.ts';
import type { RequestHold } from '../../sim/disk/request-hold.ts';
import type { Owner } from './owner.ts';

/** A write is `inside` when its bytes are in the page cache, and its program has no answer yet. */
export type CallMoment = 'before' | 'inside' | 'after';

/** Hears of each moment of one call. The program may be killed at any of them. */
export type CallVisit = (moment: CallMoment) => void;

/** A call of a program that changes the disk. */
export interface CallInProgress {
  readonly host: number;
  readonly owner: Owner;
  readonly name: string;
  readonly path: string;
  readonly journal: Journal;
  /** Of a write. */
  readonly bytes: Uint8Array | undefined;
  /** To how many pages it writes, and whether to several sectors of 512 bytes. */
  readonly pages: number;
  readonly spansSectors: boolean;
  /** It is an fsync, or a write that syncs itself. */
  readonly isSync: boolean;
  /** Lets that sync report success and do nothing. */
  skipSync(): void;
  /** Keeps it pending. Undefined for a call that takes no time, such as a synchronous one of a Node program. */
  readonly hold: (() => RequestHold) | undefined;
  /** False for a folder. */
  isOnFile(): boolean;
  /** Whether it needs blocks, and the disk still has some. */
  needsRoom(): boolean;
  /** Does the part of a write that comes before a kill. `draw` chooses how much that is. */
  writeSomePages(draw: number): void;
}

/** What the run decides about the file calls of programs. */
export interface CallWatcher {
  /** A synchronous call that changes the disk is about to be made, or has been. The program may be killed here. */
  passes(host: number, when: 'before' | 'after', call: string, path: string): void;
  /** Any such call, also an asynchronous one, is about to be made. */
  visit(call: CallInProgress): CallVisit | undefined;
  /**
   * Any sync, or a write over several pages, is about to begin. The program may be killed here. If that is inside the
   * write, `writePart` is called first.
   */
  begins(host: number, call: 'fsync' | 'write', path: string, writePart?: (draw: number) => void): void;
}
