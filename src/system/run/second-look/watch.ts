/** Keeps in one order what the nodes of a run enter, report, send and read. */
import { hash } from 'node:crypto';
import type { Engine } from '../../../engine/engine.ts';
import type { Sending } from '../../../plan/acts.ts';
import type { Transfer } from '../../../programs/linux/surroundings.ts';
import type { Us } from '../../../sim/time.ts';
import { EntryLog } from '../../code/entries/entry-log.ts';
import type { ProgramFaults } from '../../faults/program-faults.ts';

interface Marked {
  readonly host: number;
  readonly atUs: Us;
  /** How many entries of functions came before it. */
  readonly entries: number;
}

/** `broken` has the rules that the report has broken. `origin` is the send of the last byte that was read. */
export type Mark = Marked &
  (
    | { readonly type: 'report'; readonly isFirst: boolean; readonly broken: readonly string[] }
    | { readonly type: 'send'; readonly sending: Sending }
    | { readonly type: 'read'; readonly origin: Send }
  );
export type Send = Extract<Mark, { type: 'send' }>;

interface Stream {
  /** Each with the number of bytes before it. */
  readonly sends: (readonly [offset: number, send: Send])[];
  sentBytes: number;
  readBytes: number;
}

export class NodeWatch {
  readonly log: EntryLog;
  readonly marks: Mark[] = [];
  private readonly engine: Engine;
  private readonly streams = new Map<string, Stream>();
  /** The processes that have reported, and the findings that came before the last report. */
  private readonly known = new WeakSet<object>();

  constructor(engine: Engine, faults: ProgramFaults) {
    this.engine = engine;
    this.log = new EntryLog(engine.world, faults.code.entries);
    faults.onTransfer = (transfer) => this.onTransfer(transfer);
    faults.afterStateLine = (host, writer) => this.afterReport(host, writer);
  }

  private afterReport(host: number, writer: object): void {
    const fresh = [...this.engine.findings, ...this.engine.putOff].filter((each) => !this.known.has(each));
    const broken = fresh.map(({ site }) => site);
    this.marks.push({ ...this.marked(host), type: 'report', isFirst: !this.known.has(writer), broken });
    for (const each of [writer, ...fresh]) this.known.add(each);
  }

  private marked(host: number): Marked {
    return { host, atUs: this.engine.world.nowUs, entries: this.log.all.length };
  }

  private onTransfer({ host, peer, isSent, stream: name, bytes }: Transfer): void {
    const { plan, world } = this.engine;
    const isBetweenNodes = host !== peer && [host, peer].every((each) => each >= 0 && each < plan.cluster.replicaCount);
    if (!isBetweenNodes || bytes.length === 0) return;
    // Datagrams may be lost or overtaken, so one is known by its bytes.
    const key = [...(isSent ? [host, peer] : [peer, host]), name ?? hash('sha1', bytes)].join();
    const stream = this.streams.get(key) ?? { sends: [], sentBytes: 0, readBytes: 0 };
    this.streams.set(key, stream);
    if (isSent) {
      const place = name === undefined ? undefined : world.trace.records.length - 1;
      const send: Send = {
        ...this.marked(host),
        type: 'send',
        sending: { from: host, to: peer, atUs: world.nowUs, place },
      };
      this.marks.push(send);
      stream.sends.push([stream.sentBytes, send]);
      stream.sentBytes += bytes.length;
      return;
    }
    stream.readBytes += bytes.length;
    const [, origin] = stream.sends.findLast(([offset]) => name === undefined || offset < stream.readBytes) ?? [];
    if (origin !== undefined) this.marks.push({ ...this.marked(host), type: 'read', origin });
  }
}
