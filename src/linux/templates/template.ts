import type { ThreadControl } from '../tracing/real-thread.ts';

/** Memory that a fork would share with its parent, or would not get. */
const NOT_COPIED = /^\w+-\w+ ...s .* \/dev\/zero\b|^VmFlags:.* (dc|wf)\b/m;

/** The real threads of one process, by their numbers. */
export type Threads = Map<number, ThreadControl>;

/** A stopped copy of a process that never runs, and from which further copies are forked. */
export class Template {
  /** Its own real memory, at most. */
  readonly bytes: number;
  private readonly process: ThreadControl;
  /** By thread. The other registers are not kept in real threads. */
  private readonly vectors: ReadonlyMap<number, Buffer>;

  /** Returns undefined if the process has ended, or if a fork would not be a full copy. */
  static of(threads: Threads): Template | undefined {
    const [first] = threads.values();
    const mappings = first?.procFile('smaps');
    return mappings === undefined || NOT_COPIED.test(mappings) ? undefined : new Template(threads, first!, mappings);
  }

  private constructor(threads: Threads, first: ThreadControl, mappings: string) {
    const kilobytes = [...mappings.matchAll(/^Anonymous: +(\d+)/gm)].map(([, size]) => Number(size));
    this.bytes = 1_024 * kilobytes.reduce((sum, size) => sum + size, 0);
    this.vectors = new Map([...threads].map(([number, thread]) => [number, thread.vectors()]));
    this.process = first.duplicate(false);
  }

  /** Adds the threads of a new copy. */
  forkInto(threads: Threads): void {
    let first: ThreadControl | undefined;
    for (const [number, vectors] of this.vectors) {
      const thread = first?.duplicate(true) ?? this.process.duplicate(false);
      first ??= thread;
      threads.set(number, thread);
      thread.setVectors(vectors);
    }
  }

  end(): void {
    this.process.end();
  }
}
