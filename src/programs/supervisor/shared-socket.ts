import type { Us } from '../../sim/time.ts';
import type { Address, Closable, StreamEnd, StreamEvents } from '../kernel/calls.ts';
import type { Connection } from '../kernel/connection.ts';
import type { Owner } from '../kernel/owner.ts';
import type { Later } from './channels.ts';

type Arrival = (events: StreamEvents) => void;

/**
 * A connection that has been sent to another process, as the primary of a cluster sends each one to a worker. It stays open
 * until its last holder closes it. What arrives goes to the holder that got it last.
 */
export class SharedSocket implements Owner {
  readonly isAlive = true;
  readonly opened = new Set<Closable>();
  readonly connection: Connection;
  private readonly holders: Holder[] = [];
  private readonly waiting: Arrival[] = [];
  private isOnItsWay = false;

  /** Returns the sender's end. `unread` is what the sender has been given and has not read. */
  static share(sender: Owner, end: StreamEnd, unread: readonly (Uint8Array | 'end' | 'reset')[]): StreamEnd {
    const holder = end instanceof Holder ? end : SharedSocket.firstHolder(sender, end as Connection);
    const arrivalOf =
      (read: (typeof unread)[number]): Arrival =>
      (events) => {
        if (read === 'end') events.onEnd();
        else if (read === 'reset') events.onError('ECONNRESET');
        else events.onData(read, '', []);
      };
    holder.socket.isOnItsWay = true;
    holder.socket.waiting.unshift(...unread.map(arrivalOf));
    return holder;
  }

  static adopt(receiver: Owner, sent: StreamEnd, accept: (end: StreamEnd) => StreamEvents, later: Later): void {
    const { socket } = sent as Holder;
    const holder = socket.add(receiver);
    holder.events = accept(holder);
    // A receiver that rejects the socket closes it at once, and must not take its bytes along.
    later(() => {
      socket.isOnItsWay = false;
      socket.connection.setReading(true);
      socket.deliver();
    });
  }

  private static firstHolder(sender: Owner, connection: Connection): Holder {
    const { events } = connection;
    return Object.assign(new SharedSocket(connection).add(sender), { events });
  }

  private constructor(connection: Connection) {
    const arrives = (arrival: Arrival): void => {
      this.waiting.push(arrival);
      this.deliver();
    };
    this.connection = connection;
    connection.passTo(this);
    connection.events = {
      onOpen: () => {},
      onData: (...data) => arrives((events) => events.onData(...data)),
      onEnd: () => arrives((events) => events.onEnd()),
      onError: (code) => arrives((events) => events.onError(code)),
      onDrain: () => {
        for (const { owner, events } of [...this.holders]) owner.enter(() => events?.onDrain());
      },
    };
  }

  enter(action: () => void): void {
    action();
  }

  remove(holder: Holder): void {
    if (!holder.owner.opened.delete(holder)) return;
    this.holders.splice(this.holders.indexOf(holder), 1);
    if (this.holders.length === 0) this.connection.close();
  }

  private add(owner: Owner): Holder {
    const holder = new Holder(this, owner);
    this.holders.push(holder);
    owner.opened.add(holder);
    return holder;
  }

  private deliver(): void {
    while (!this.isOnItsWay && this.waiting.length > 0 && this.holders.length > 0) {
      const [{ owner, events }, arrival] = [this.holders.at(-1)!, this.waiting.shift()!];
      owner.enter(() => arrival(events!));
    }
  }
}

/** One process's descriptor of a shared socket. */
class Holder implements StreamEnd {
  readonly socket: SharedSocket;
  readonly owner: Owner;
  readonly local: Address;
  readonly remote: Address;
  events: StreamEvents | null = null;

  constructor(socket: SharedSocket, owner: Owner) {
    this.socket = socket;
    this.owner = owner;
    this.local = socket.connection.local;
    this.remote = socket.connection.remote;
  }

  get isFull(): boolean {
    return this.socket.connection.isFull;
  }

  write(bytes: Uint8Array, site?: string): number {
    return this.owner.isAlive ? this.socket.connection.write(bytes, site) : bytes.length;
  }

  end(): void {
    if (this.owner.isAlive) this.socket.connection.end();
  }

  reset(): void {
    if (this.owner.isAlive) this.socket.connection.reset();
    this.close();
  }

  close(): void {
    this.socket.remove(this);
  }

  setReading(isReading: boolean): void {
    this.socket.connection.setReading(isReading);
  }

  keepAlive(idleUs: Us): void {
    this.socket.connection.keepAlive(idleUs);
  }
}
