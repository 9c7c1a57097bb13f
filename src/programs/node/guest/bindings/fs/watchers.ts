import type { Closable, FileStatus } from '../../../../kernel/calls.ts';
import { life } from '../../runtime/life.ts';
import { errno } from '../constants.ts';
import { Handle, Resource } from '../resources.ts';
import { absolute, type Path } from './calls.ts';
import { encoded, fieldsOf, STAT_FIELDS } from './names.ts';

/** Below `fs.watch`. */
export class FSEvent extends Handle {
  #watch: Closable | null = null;

  constructor() {
    super('FSEVENTWRAP');
  }

  get initialized(): boolean {
    return this.#watch !== null && !this.isClosed;
  }

  start(path: Path, isPersistent: boolean, _: boolean, encoding: unknown): number {
    if (path.length === 0) return errno('ENOENT');
    const watch = life.host.watch(absolute(path), (change, name) => {
      if (!this.isClosed) Resource.call(this, 'onchange', 0, change, encoded(name, encoding));
    });
    if (typeof watch === 'string') return errno(watch);
    this.#watch = watch;
    if (!isPersistent) this.unref();
    this.setActive(true);
    return 0;
  }

  protected override release(): void {
    this.#watch?.close();
  }
}

const ABSENT: number[] = Array(STAT_FIELDS).fill(0);
/** The time of the last access is no change. */
const compared = (fields: number[]): string => fields.toSpliced(10, 2).join();

/** Below `fs.watchFile`: it looks at a file again and again, as libuv does. */
export class StatWatcher extends Handle {
  readonly #isBig: boolean;
  #timer: Closable | null = null;
  #last: number[] = ABSENT;
  #status: number | undefined;

  constructor(isBig: boolean) {
    super('STATWATCHER');
    this.#isBig = isBig;
  }

  start(path: string, intervalMs: number): number {
    this.setActive(true);
    this.#lookLater(absolute(path), 0, Math.max(1, intervalMs));
    return 0;
  }

  protected override release(): void {
    this.#timer?.close();
  }

  #lookLater(path: string, delayMs: number, intervalMs: number): void {
    this.#timer = life.host.after(delayMs * 1_000, () => {
      const found = life.host.fileNow(['stat', path]) as FileStatus | string;
      const [status, fields] = typeof found === 'string' ? [errno(found), ABSENT] : [0, fieldsOf(found)];
      const [before, last] = [this.#status, this.#last];
      const hasChanged = status === 0 ? before !== undefined && compared(fields) !== compared(last) : false;
      this.#status = status;
      if (status === 0) this.#last = fields;
      this.#lookLater(path, intervalMs, intervalMs);
      if (!hasChanged && status === (before ?? 0)) return;
      const both = [...fields, ...last];
      Resource.call(this, 'onchange', status, this.#isBig ? BigInt64Array.from(both, BigInt) : Float64Array.from(both));
    });
  }
}
