import type { Address, StreamEnd, StreamEvents } from '../../../../kernel/calls.ts';
import { life, NOWHERE, type Origin } from '../../runtime/life.ts';
import { loop, step } from '../../runtime/loop.ts';
import { note, originHere } from '../../runtime/sites.ts';
import { noteClose, noteRead, noteWrite } from '../../trace/streams.ts';
import { errno } from '../constants.ts';
import { complete, ownerOf, Resource } from '../resources.ts';
import { EOF, Stream, WAITS } from './stream.ts';

interface Write {
  /** Null stands for the end of the writing side. */
  bytes: Uint8Array | null;
  readonly site: string;
  readonly done: (status: number) => void;
}

/** libuv's stream on a socket of the simulated host. */
export class Connection extends Stream {
  /** False once TLS reports the bytes that it is given. */
  isTraced = true;
  protected end: StreamEnd | null = null;
  #connecting: Resource | null = null;
  /** What the host's send buffer has not taken yet. It is lost when the socket is destroyed. */
  #writes: Write[] = [];
  /** What arrived while the program did not read. */
  #unread: (Uint8Array | number)[] = [];
  #hasDialed = false;
  #isReading = false;
  #isShared = false;
  #hasEnded = false;
  #hasPeerEnded = false;
  #failure = 0;
  #idleUs = 0;
  /** Another line than the one that opened the connection has sent a statement on it. */
  #isReused = false;

  get writeQueueSize(): number {
    return this.#writes.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
  }

  get isConnected(): boolean {
    return this.end !== null && this.#connecting === null && this.#failure === 0;
  }

  send(bytes: Uint8Array, done: (status: number) => void): number {
    if (this.end === null || this.isClosed) return errno('EBADF');
    if (this.#failure !== 0 || this.#hasEnded) return errno('EPIPE');
    const origin = life.host.isRecording ? originHere() : NOWHERE;
    const site = origin !== NOWHERE && life.host.isServer(this.end.remote) ? this.#lineOf(origin) : origin.site;
    if (life.host.isRecording && this.isTraced) this.trace(bytes, site);
    const count = this.#writes.length > 0 || this.#connecting !== null ? 0 : this.end.write(bytes, site);
    if (count === bytes.length && this.#writes.length === 0) return 0;
    this.#writes.push({ bytes: bytes.subarray(count), site, done });
    return WAITS;
  }

  /**
   * A driver sends a statement that has waited in its queue when the last answer comes. All that is known then is the line
   * that opened the connection. Once other lines use it too, no line is better than that one.
   */
  #lineOf(origin: Origin): string {
    const { site, statement } = origin;
    if (Resource.hasOrigin(this, origin)) return this.#isReused ? '' : statement;
    this.#isReused ||= site.split(' via ')[0] !== Resource.siteOf(this).split(' via ')[0];
    return statement;
  }

  trace(bytes: Uint8Array, site: string): void {
    if (bytes.length === 0 || this.end === null) return;
    // Only the end that has opened a connection is taken to wait for answers.
    noteWrite(this, bytes, site, this.#hasDialed ? this.peer : '', !life.host.isServer(this.end.remote));
  }

  /** For traces. The port of a client says nothing. */
  get peer(): string {
    const { address = '', port, path } = this.end?.remote ?? {};
    return path ?? (this.#hasDialed ? `${address}:${port}` : address);
  }

  finish(done: (status: number) => void): number {
    if (this.end === null || this.isClosed || this.#hasEnded) return errno('ENOTCONN');
    this.#hasEnded = true;
    this.#writes.push({ bytes: null, site: '', done });
    if (this.#writes.length === 1) this.#flush();
    return 0;
  }

  readStart(): number {
    if (this.end === null) return errno('ENOTCONN');
    if (!this.#isReading && this.#unread.length > 0) loop.finished.push(() => this.#catchUp());
    this.#isReading = true;
    this.setActive(!this.#hasPeerEnded);
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.setActive(false);
    return 0;
  }

  hasPendingRead(): boolean {
    return this.#unread.length > 0;
  }

  setBlocking(): number {
    return 0;
  }

  protected keepAlive(idleUs: number): void {
    this.#idleUs = idleUs;
    if (this.isConnected) this.end?.keepAlive(idleUs);
  }

  protected get hasEnded(): boolean {
    return this.#hasEnded;
  }

  protected dial(request: Resource, to: Address, localPort?: number): number {
    if (this.end !== null) return errno(this.#connecting === null ? 'EISCONN' : 'EALREADY');
    life.holds++;
    this.#connecting = request;
    this.#hasDialed = true;
    this.end = life.host.connect(to, this.#events(), localPort);
    return 0;
  }

  /** Takes a connection that a listener has accepted. */
  attach(end: StreamEnd): StreamEvents {
    this.end = end;
    return this.#events();
  }

  /** Prepares the connection to be sent to another process, together with what the program has not read. */
  share(): StreamEnd {
    const unread = this.#unread
      .splice(0)
      .map((read) => (typeof read !== 'number' ? read : read === EOF ? 'end' : 'reset'));
    this.#isShared = true;
    return (this.end = life.host.processes.share(this.end as StreamEnd, unread));
  }

  protected override release(): void {
    if (life.host.isRecording && this.isConnected && !this.#hasPeerEnded && !this.#isShared)
      noteClose(this.peer, ownerOf(this));
    // As on Linux, to close a socket with unread bytes resets the connection.
    if (this.#unread.some((each) => typeof each !== 'number')) this.end?.reset();
    else this.end?.close();
    this.#isReading = false;
    const request = this.#connecting;
    this.#connecting = null;
    if (request !== null) loop.closing.push(() => this.#connected(request, errno('ECANCELED')));
    for (const { done } of this.#writes.splice(0)) loop.closing.push(() => done(errno('ECANCELED')));
  }

  #events(): StreamEvents {
    return {
      onOpen: () => this.#opened(0),
      onData: (bytes) => this.#arrived(bytes),
      onEnd: () => this.#arrived(EOF),
      onDrain: () => this.#flush(),
      onError: (code) => this.#failed(code),
    };
  }

  #connected(request: Resource, status: number): void {
    complete(request, status, this, request, status === 0, status === 0);
  }

  #opened(status: number): void {
    const request = this.#connecting;
    this.#connecting = null;
    if (status === 0 && this.#idleUs > 0) this.end?.keepAlive(this.#idleUs);
    this.#flush();
    if (request !== null) this.#connected(request, status);
  }

  #failed(code: string): void {
    const isHeard = this.#writes.length > 0 || (this.#isReading && !this.#hasPeerEnded);
    // Whether the error of a socket gets as far as the program's own code is up to its libraries, so only the fact is noted.
    const lost = () =>
      `loses its connection to ${this.peer}: ${code === 'ETIMEDOUT' ? 'no packet gets through' : 'it is reset'}`;
    const event = { type: 'network-error', errno: code, peer: this.peer } as const;
    if (this.#connecting !== null) note(() => `connect ${code} ${this.peer}`, Resource.siteOf(this), event);
    else if (isHeard) note(lost, Resource.siteOf(this), event);
    this.#failure = errno(code);
    if (this.#connecting !== null) this.#opened(this.#failure);
    else {
      const isTold = this.#writes.length > 0 && code === 'EPIPE';
      this.#flush();
      if (!this.#hasPeerEnded && !isTold) this.#arrived(this.#failure);
    }
  }

  #arrived(read: Uint8Array | number): void {
    const rest = this.#isReading && this.#unread.length === 0 ? this.#deliver(read) : read;
    if (rest === null || this.isClosed) return;
    this.#unread.push(rest);
    this.end?.setReading(false);
    if (this.#isReading) loop.finished.push(() => this.#catchUp());
  }

  #deliver(read: Uint8Array | number): Uint8Array | null {
    if (life.host.isRecording && typeof read !== 'number') noteRead(this);
    if (read === EOF && !this.#hasEnded)
      note(() => `sees that ${this.peer} has closed the connection`, Resource.siteOf(this), { type: 'peer-close' });
    if (typeof read === 'number') {
      this.#hasPeerEnded = true;
      this.setActive(false);
    }
    return this.emitRead(read);
  }

  #catchUp(): void {
    while (this.#isReading && this.#unread.length > 0 && !life.isOver) {
      const read = this.#unread.shift() as Uint8Array | number;
      step(() => {
        const rest = this.#deliver(read);
        if (rest !== null) this.#unread.unshift(rest);
      });
    }
    if (this.#unread.length === 0 && !this.isClosed) this.end?.setReading(true);
  }

  #flush(): void {
    const { end } = this;
    if (end === null || this.#connecting !== null) return;
    for (let next = this.#writes[0]; next !== undefined; next = this.#writes[0]) {
      const { bytes, site, done } = next;
      let status = this.#failure;
      if (bytes === null && status !== 0) status = errno('ENOTCONN');
      else if (bytes === null) end.end();
      else if (status === 0) {
        next.bytes = bytes.subarray(end.write(bytes, site));
        if (next.bytes.length > 0) return;
      }
      this.#writes.shift();
      loop.finished.push(() => done(status));
    }
  }
}
