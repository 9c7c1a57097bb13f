/** Finds the process of each node that holds its state, and the place of that state in its memory. */
import { type Lack, type Layout, NO_DEBUG_INFO, type VariableQuery } from '../../programs/linux/symbols/variables.ts';
import type { CodeMapping, Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import { REGISTER } from '../../programs/linux/tracing/tracee.ts';
import { type OwnBinary, ownBinaryIn } from '../../system/code/own-binary.ts';

export interface Location {
  readonly process: Process;
  readonly code: CodeMapping;
  readonly layout: Layout;
  /** The address of the object, or what the loader has added to the addresses of globals. */
  readonly base: number;
}

/** A helper in a start script may talk to the other nodes too. A process that does it so often is the server. */
const MESSAGES_OF_SERVER = 50;

const exists = ({ process, code }: Location): boolean =>
  process.threads.size > 0 && process.job.isAlive && process.code.includes(code);

export class Locator {
  private readonly query: VariableQuery;
  private readonly reject: (host: number, lack: Lack) => void;
  private readonly locations = new Map<number, Location>();
  /** The processes that have called `until`. */
  private readonly closed = new WeakSet<Process>();
  private readonly unreadMessages = new WeakMap<Process, number>();

  constructor(query: VariableQuery, reject: Locator['reject']) {
    this.query = query;
    this.reject = reject;
  }

  /** It is another object after each restart. */
  on(host: number): Location | undefined {
    const location = this.locations.get(host);
    return location !== undefined && exists(location) ? location : undefined;
  }

  /** Sets the breakpoints that show when an object begins and ends. They hold no thread, so they do not change the run. */
  onCode(host: number, thread: Thread, code: CodeMapping, own: OwnBinary): Lack | undefined {
    const layout = own.layout(this.query);
    if ('problem' in layout) return layout;
    own.watch(thread, code, layout.of, ({ process, tracee }) => {
      const base = tracee.get(own.binary.isGo ? REGISTER.rax : REGISTER.rdi);
      const known = this.on(host);
      if (known === undefined) this.locations.set(host, { process, code, layout, base });
      else if (known.process === process && known.base !== base)
        this.reject(host, {
          problem: `${this.query.of} was called on a second object`,
          remedy:
            "if it replaces the first, name the function that ends an object under `until`; for several groups in a process, use state: 'adapter'",
        });
      return 'pass';
    });
    own.watch(thread, code, layout.until, ({ process }) => {
      if (this.on(host)?.process === process) this.locations.delete(host);
      this.closed.add(process);
      return 'pass';
    });
    return undefined;
  }

  /** For a message of a node without a location. The first process that has the globals and uses the network is the server. */
  search(host: number, process: Process, isWithPeer: boolean): Lack | undefined {
    const [thread] = process.threads;
    const { of, until } = this.query;
    let lack: Lack | undefined;
    for (const code of thread === undefined ? [] : process.code) {
      const own = ownBinaryIn(thread!, code);
      if (own === undefined) continue;
      const layout = own.layout(this.query);
      if ('problem' in layout) lack ??= { ...layout, problem: `${code.path}: ${layout.problem}` };
      else if (this.closed.has(process)) return { problem: `it has called ${until}`, remedy: 'correct `until`' };
      else if (of !== undefined) return { problem: `it has not called ${of}`, remedy: 'correct `of`' };
      else return void this.locations.set(host, { process, code, layout, base: own.binary.elf.biasOf(code) });
    }
    lack ??= { ...NO_DEBUG_INFO, problem: `${process.executable}: ${NO_DEBUG_INFO.problem}` };
    const count = (this.unreadMessages.get(process) ?? 0) + Number(isWithPeer);
    this.unreadMessages.set(process, count);
    if (count === MESSAGES_OF_SERVER) this.reject(host, lack);
    return lack;
  }
}
