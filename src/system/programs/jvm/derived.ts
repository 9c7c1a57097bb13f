/** Values that are made from the real files that programs see. A kept one serves only while all those files are unchanged. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { preparing } from '../../../campaign/workers/run-clock.ts';
import { attempt } from '../../../plan/attempt.ts';
import { resolveLinks } from '../../../programs/containers/images/layers.ts';
import type { Entry } from '../../../programs/linux/files/open-file.ts';
import { LOADER_CACHE } from '../../../programs/linux/files/real-tree.ts';
import type { Tree } from '../../../programs/linux/files/tree.ts';
import { readCached, writeCached } from '../../../programs/node/cache-file.ts';
import { installation } from '../cached-result.ts';
import { digestOf } from '../digests.ts';

/** A process keeps so many values of each kind, those that it used last. */
const HELD_MAX = 8;

/** The files of the machine or of an image, without those of a host's disk. */
export type RealFiles = Pick<Tree, 'entry' | 'opened'>;

/** Shows real files, and remembers what was asked. */
export class WatchedFiles implements Tree {
  readonly loaded = new Map<string, string>();
  readonly opened = new Map<string, string>();
  readonly looked = new Set<string>();
  private readonly files: RealFiles;

  constructor(files: RealFiles) {
    this.files = files;
  }

  entry(path: string): Entry | null {
    this.looked.add(path);
    return this.files.entry(path);
  }

  /** Follows symbolic links. */
  resolve(path: string): string {
    return attempt(() => resolveLinks(posix.resolve('/', path), (each) => this.entry(each)?.target), path);
  }

  /** The real path of a file, which from now on counts as read. */
  open(path: string): string | undefined {
    const resolved = this.resolve(path);
    const real = this.entry(resolved)?.real;
    if (real !== undefined) this.opened.set(resolved, real);
    return real;
  }

  bytes(path: string): Buffer | null {
    const real = this.open(path);
    return real === undefined ? null : attempt(() => readFileSync(real), null);
  }

  /** Nothing that is made here lists a real folder or changes a real file. */
  names(): readonly string[] {
    return [];
  }

  at(): null {
    return null;
  }
}

type Reading = readonly [path: string, isRead: boolean, found: string];

interface Kept<Value> {
  readonly readings: readonly Reading[];
  readonly value: Value;
}

function describe(files: RealFiles, path: string, isRead: boolean): string {
  const { status, target, real } = files.entry(path) ?? {};
  // The loader's cache changes with each installed library, and those that are loaded have digests of their own.
  if (path === LOADER_CACHE) return '';
  return [status?.kind, status?.size, status?.mtimeMs, target, isRead && digestOf(real ?? '')].join();
}

/** `Stored` is what other processes get through the cache, and `Held` what this one keeps of it. */
export class Derived<Stored, Held> {
  private readonly held = new Map<string, Kept<Held>>();
  private readonly kind: string;
  private readonly hold: (stored: Stored) => Held;
  private readonly release: (held: Held) => void;

  constructor(kind: string, hold: (stored: Stored) => Held, release: (held: Held) => void = () => {}) {
    this.kind = kind;
    this.hold = hold;
    this.release = release;
  }

  /** `make` may depend only on `inputs` and on what it asks of its files. An error that it throws is not kept. */
  get(files: RealFiles, inputs: unknown, make: (files: WatchedFiles) => Stored): Held {
    const { held } = this;
    const key = JSON.stringify([inputs, installation()]);
    const isCurrent = ({ readings }: Kept<unknown>): boolean =>
      readings.every(([path, isRead, found]) => describe(files, path, isRead) === found);
    let kept = held.get(key);
    if (kept === undefined || !isCurrent(kept)) {
      const cached = readCached<Kept<Stored>>(this.kind, key);
      const { readings, value } = cached && isCurrent(cached) ? cached : this.made(files, key, make);
      this.forget(key);
      kept = { readings, value: this.hold(value) };
    }
    held.delete(key);
    held.set(key, kept);
    if (held.size > HELD_MAX) this.forget(held.keys().next().value!);
    // A bundle lists these files and its pack holds them, so that another machine makes the same value.
    for (const [path, isRead] of kept.readings) if (isRead) files.opened.set(path, files.entry(path)?.real ?? '');
    return kept.value;
  }

  private made(files: RealFiles, key: string, make: (files: WatchedFiles) => Stored): Kept<Stored> {
    const watched = new WatchedFiles(files);
    const value = preparing(() => make(watched));
    const readings = [...watched.looked].map((path): Reading => {
      const isRead = watched.opened.has(path) || watched.loaded.has(path);
      return [path, isRead, describe(files, path, isRead)];
    });
    writeCached(this.kind, key, { readings, value } satisfies Kept<Stored>);
    return { readings, value };
  }

  private forget(key: string): void {
    if (this.held.has(key)) this.release(this.held.get(key)!.value);
    this.held.delete(key);
  }
}
