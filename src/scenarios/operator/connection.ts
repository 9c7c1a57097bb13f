import type { Reach } from '../../engine/reach.ts';
import type { HostFleet } from '../../platform/host/host-fleet.ts';
import { FileHandle } from '../../platform/shell/kernel/file-handle.ts';
import { Device, OpenFile, Pipe, PipeEnd } from '../../platform/shell/kernel/open-file.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { type Process, Watched } from '../../platform/shell/kernel/process.ts';
import { Failure } from '../../platform/shell/language/leave.ts';
import { mayDiffer } from '../../platform/shell/language/notices.ts';
import type { Shell } from '../../platform/shell/language/shell.ts';
import { SECOND } from '../../sim/time.ts';

/** When Linux gives a silent connection up: two hours, then nine probes 75 s apart (tcp(7)). */
const KEEPALIVE_SECONDS = 7_875;

/** What ssh sends in one piece (RFC 4253, 6.1). */
const PACKET_BYTES = 32_768;

/** Whether the network is cut between two hosts, in either direction. */
export function isCut<Fleet>(reach: Reach<Fleet>, one: string, other: string): boolean {
  const fleet = reach.fleet as Partial<HostFleet>;
  const [here, there] = [one, other].map((name) => fleet.machineOf?.(name, one)?.id);
  if (fleet.world === undefined || here === undefined || there === undefined || here === there) return false;
  return fleet.world.network.isCut(here, there) || fleet.world.network.isCut(there, here);
}

/** Output of the far shell on its way to a file of the near one. */
class Relay extends OpenFile {
  override readonly changed: Watched;
  private file: OpenFile;
  private readonly holdsBack: (bytes: string) => boolean;

  constructor(file: OpenFile, holdsBack: (bytes: string) => boolean) {
    super();
    this.changed = file.changed;
    this.file = file;
    this.holdsBack = holdsBack;
  }

  override get destination(): OpenFile {
    return this.file.destination;
  }

  peek(): string {
    return '';
  }

  skip(): void {}

  write(bytes: string): number {
    return this.holdsBack(bytes) ? bytes.length : this.file.write(bytes);
  }

  /** Lets go of the near file; what is written from now on is lost. */
  sever(): void {
    this.file.release();
    this.file = new Device();
  }

  protected override close(): void {
    this.sever();
  }
}

/** Input from a near pipe, which reaches the far shell only when it is sent. A file counts as sent at once. */
class Feed extends Device {
  readonly reader: OpenFile;
  private readonly source: OpenFile;
  private readonly pipe: Pipe;
  private readonly writer: OpenFile;

  constructor(source: OpenFile, pipe: Pipe) {
    super();
    this.source = source;
    this.pipe = pipe;
    this.reader = pipe.openReader();
    this.writer = pipe.openWriter();
  }

  /** Sends what there is room for, and answers what to wait on for more. */
  send(): Watched[] {
    const { source, pipe } = this;
    if (pipe.readers === 0 || pipe.writers === 0) return [];
    const sent = this.writer.write(source.peek() ?? '');
    if (sent > 0) source.skip(sent);
    if (source.peek() === '') this.close();
    return [source.changed, pipe.changed];
  }

  protected override close(): void {
    if (this.pipe.writers > 0) this.writer.release();
  }
}

/** A session of ssh. While the network is cut the far command goes on, and its input, output and end wait. */
export class Connection {
  private readonly near: Shell;
  private readonly isCut: () => boolean;
  private readonly held: [descriptor: number, bytes: string][] = [];
  private readonly stalled = new Watched();
  private readonly relays: Relay[] = [];
  private readonly feed: Feed | null;
  private readonly sendsMuch: boolean;

  constructor(near: Shell, input: OpenFile | undefined, isCut: () => boolean) {
    this.feed = input instanceof PipeEnd ? new Feed(input, new Pipe(near.kernel)) : null;
    this.near = near;
    this.sendsMuch = input instanceof FileHandle && input.node.sizeBytes > PACKET_BYTES;
    this.isCut = isCut;
  }

  carry(far: Shell): void {
    if (this.feed !== null) far.replaceFile(0, this.feed.reader);
    for (const descriptor of [1, 2]) {
      const file = far.files[descriptor];
      if (file === undefined) continue;
      const relay = new Relay(file, (bytes) => {
        if (this.held.length === 0 && !this.isCut()) return false;
        if (this.held.push([descriptor, bytes]) === 1) this.near.kernel.wake(this.stalled);
        return true;
      });
      far.files[descriptor] = relay;
      this.relays.push(relay);
    }
  }

  /** Waits out a partition. `aliveSeconds` is how long ssh bears silence, 0 for no limit of its own. */
  *healed(host: string, aliveSeconds: number): Steps<void> {
    for (let silent = 0; this.isCut(); silent++) {
      if (silent === 0 && this.sendsMuch) mayDiffer(this.near, 'how much of a file ssh has sent before a partition');
      if (silent >= (aliveSeconds || KEEPALIVE_SECONDS)) {
        for (const relay of this.relays) relay.sever();
        throw new Failure(`Timeout, server ${host} not responding.`, 255);
      }
      yield* this.near.sleep(SECOND);
    }
  }

  /** Answers the exit code of the far command. */
  *ended(process: Process, aliveSeconds: number): Steps<number> {
    const { near, held, feed } = this;
    // Among the shell's files it closes even when ssh is killed outright.
    const slot = feed === null ? null : near.files.push(feed) - 1;
    try {
      for (;;) {
        yield* this.healed(process.host, aliveSeconds);
        for (const [descriptor, bytes] of held) yield* near.write(descriptor, bytes);
        held.length = 0;
        if (process.done) return process.status;
        yield {
          on: [process, this.stalled, ...(feed?.send() ?? [])],
          untilUs: aliveSeconds > 0 ? near.kernel.nowUs + SECOND : Number.POSITIVE_INFINITY,
        };
      }
    } finally {
      if (slot !== null) near.files[slot] = undefined;
      feed?.release();
    }
  }
}
