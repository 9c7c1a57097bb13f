import type { Engine } from '../../engine/engine.ts';
import type { Column, Look } from '../../engine/look.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Link } from '../../sim/network/link.ts';
import type { StateLayout } from '../tui/recording/layout.ts';
import { FLAG, LINK_WORDS, NO_STATE, PROCESS_WORDS } from '../tui/recording/words.ts';
import type { RecordingWriter } from '../tui/recording/writer.ts';
import { columnsOf } from './parts.ts';

/** Reads the observable state of a run into the cells of a recording. It only ever reads. */
export class StateSampler {
  /** Links may have changed since the last look. */
  linksDirty: boolean;
  private readonly engine: Engine;
  private readonly layout: StateLayout;
  private readonly writer: RecordingWriter;
  private readonly ordinary: Map<number, Pick<Link, 'latencyUsMean' | 'lossPer65536' | 'corruptPer65536'>>;
  /** When the first of the held links opens again. */
  private heldUntilUs: number;
  private readonly looks: number[];
  private readonly columns: readonly Column[];
  /** By client: the life that was seen last, and what those before it were answered. */
  private readonly lives: number[];
  private readonly answered: number[];
  private committed: number;

  constructor(engine: Engine, layout: StateLayout, writer: RecordingWriter) {
    this.linksDirty = true;
    this.engine = engine;
    this.layout = layout;
    this.writer = writer;
    this.ordinary = new Map();
    this.heldUntilUs = Number.POSITIVE_INFINITY;
    this.looks = engine.world.machines.map(() => 0);
    this.columns = columnsOf(engine);
    this.lives = [];
    this.answered = [];
    this.committed = 0;
  }

  /** Everything, as after something whose reach is not known. */
  all(): void {
    const { serverCount, clientCount } = this.layout.parts;
    this.looks.fill(0);
    for (let host = 0; host < serverCount; host++) this.server(host);
    for (let index = 0; index < clientCount; index++) this.client(serverCount + index);
    this.links();
  }

  /** After an event on a host. */
  host(host: number): void {
    const { serverCount } = this.layout.parts;
    if (host < 0) return;
    if (host < serverCount) this.server(host);
    else if (host < serverCount + this.layout.parts.clientCount) this.client(host);
    this.links();
  }

  /** The state of a user's node is often read in an event of another host, such as that of its adapter. */
  hostAndServers(host: number): void {
    this.host(host);
    for (let server = 0; server < this.layout.parts.serverCount; server++) if (server !== host) this.standing(server);
  }

  /** One more request of a client is of unknown outcome. */
  unknown(host: number): void {
    const cell = this.layout.client(host - this.layout.parts.serverCount, 'unknown');
    this.writer.set(cell, this.writer.get(cell) + 1);
  }

  private standing(host: number): void {
    const { layout, writer, engine } = this;
    const machine = engine.world.machines[host] as Machine;
    if (machine.incarnation > 0) layout.parts.unused?.delete(host);
    const look = machine.isUp ? engine.subject.look(host) : null;
    const base = layout.server(host, 'process');
    writer.set(base, PROCESS_WORDS.indexOf(processWord(machine)));
    writer.set(base + 1, this.word(look === null ? '-' : (look.role ?? (look.leads ? 'primary' : 'backup'))));
    writer.set(base + 2, this.word(this.statusOf(machine, look)));
    writer.set(base + 3, this.word(look?.phase ?? '-'));
    if (look !== null) {
      const { term, opNumber, commitNumber } = look;
      writer.set(base + 4, term);
      writer.set(base + 5, opNumber);
      writer.set(base + 6, commitNumber);
      if (commitNumber > this.committed) {
        this.committed = commitNumber;
        writer.flag(FLAG.commit);
      }
    }
  }

  private server(host: number): void {
    const { layout, writer } = this;
    this.standing(host);
    const looks = this.looks[host] as number;
    this.looks[host] = looks + 1;
    for (const [index, column] of this.columns.entries()) {
      const value = looks % (column.everyEvents ?? 1) === 0 ? column.read(host) : null;
      if (value !== null) writer.set(layout.column(host, index), value);
    }
  }

  /** A user's node reports no status, so the views say only whether it has reported its state. */
  private statusOf({ isUp }: Machine, look: Look | null): string {
    if (!this.layout.parts.isReported) return look?.status ?? look?.phase ?? (isUp ? 'starting' : '-');
    return isUp && look === null ? NO_STATE : '-';
  }

  private word(word: string): number {
    const { words } = this.layout.parts;
    const known = words.indexOf(word);
    return known >= 0 ? known : words.push(word) - 1;
  }

  private client(host: number): void {
    const { layout, writer, engine } = this;
    const index = host - layout.parts.serverCount;
    const machine = engine.world.machines[host] as Machine;
    const client = engine.subject.lookAtClient(host);
    const base = layout.client(index, 'process');
    writer.set(base, PROCESS_WORDS.indexOf(processWord(machine)));
    const running = machine.process === null ? null : client;
    writer.set(base + 1, running?.request ?? 0);
    if (client === null) return;
    // A client that was started again counts from 0: what its earlier lives were answered stays counted.
    if (this.lives[index] !== machine.incarnation) {
      this.lives[index] = machine.incarnation;
      this.answered[index] = writer.get(base + 2);
    }
    writer.set(base + 2, (this.answered[index] as number) + client.acknowledged);
  }

  private links(): void {
    const { nowUs } = this.engine.world;
    if (!this.linksDirty && nowUs < this.heldUntilUs) return;
    this.linksDirty = false;
    this.heldUntilUs = Number.POSITIVE_INFINITY;
    const { hosts } = this.layout.parts;
    for (let from = 0; from < hosts.length; from++) {
      for (let to = 0; to < hosts.length; to++) if (from !== to) this.link(from, to, nowUs);
    }
  }

  private link(from: number, to: number, nowUs: number): void {
    const link = this.engine.world.network.link(from, to);
    const index = from * this.layout.parts.hosts.length + to;
    const ordinary = this.ordinary.get(index);
    if (ordinary === undefined) {
      const { latencyUsMean, lossPer65536, corruptPer65536 } = link;
      this.ordinary.set(index, { latencyUsMean, lossPer65536, corruptPer65536 });
    }
    if (link.clogUntilUs > nowUs) this.heldUntilUs = Math.min(this.heldUntilUs, link.clogUntilUs);
    const word = linkWord(link, ordinary ?? link, nowUs);
    this.writer.set(this.layout.link(from, to), LINK_WORDS.indexOf(word));
  }
}

function processWord({ powered, paused, process }: Machine): (typeof PROCESS_WORDS)[number] {
  if (!powered) return 'no power';
  if (process === null) return 'down';
  return paused ? 'paused' : 'up';
}

function linkWord(
  link: Link,
  ordinary: Pick<Link, 'latencyUsMean' | 'lossPer65536' | 'corruptPer65536'>,
  nowUs: number,
): (typeof LINK_WORDS)[number] {
  if (link.cutCount > 0) return 'cut';
  if (link.clogUntilUs > nowUs) return 'held';
  if (link.lossPer65536 > ordinary.lossPer65536 || link.corruptPer65536 > ordinary.corruptPer65536) return 'lossy';
  return link.latencyUsMean > ordinary.latencyUsMean * 2 ? 'slow' : 'open';
}
