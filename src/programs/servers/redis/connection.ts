import { SECOND } from '../../../sim/time.ts';
import type { StreamEnd } from '../../kernel/calls.ts';
import { sendMessages } from '../mid-message.ts';
import type { ServerHost } from '../server.ts';
import { setProbing, writeMessages } from '../sockets.ts';
import type { Command } from './commands.ts';
import { Conversation } from './conversation.ts';
import type { Steering } from './steering.ts';

/** The simulated TLS is one line in each direction. Plain bytes follow. */
const TLS_HELLO = 'FIREDRILL-TLS hello ';
const TLS_ACCEPT = 'FIREDRILL-TLS accept {}\n';

const buffersOf = (replies: readonly string[]): Buffer[] =>
  replies.filter((bytes) => bytes !== '').map((bytes) => Buffer.from(bytes, 'latin1'));

/** A simulated TCP connection of the real server. */
export class Connection {
  /** The real server's library knows it by this number. It is negative when the server has opened it. */
  readonly id: number;
  readonly end: StreamEnd;
  readonly conversation: Conversation;
  /** A replica reads this connection. */
  isReplica = false;
  /** What the replica is not sent while it lags. */
  withheld = '';
  /** The server has been told that the client does not read. */
  isFull = false;
  last: Command | null = null;
  /** Set for a client's connection in a trial of the search for races. */
  steering: Steering | undefined;
  /** The command that the trace has shown as waiting. */
  shownWaiting: Command | null = null;
  /** The MULTI that is open. */
  transaction: { readonly sinceUs: number; readonly site: string } | null = null;
  /** The first bytes, for as long as they may be the beginning of TLS. */
  private opening: string | null;

  constructor(id: number, end: StreamEnd) {
    this.id = id;
    this.end = end;
    this.conversation = new Conversation(id < 0);
    this.opening = id < 0 ? null : '';
  }

  /** What is left for the server of bytes that have arrived. */
  withoutTls(bytes: string): string {
    if (this.opening === null) return bytes;
    const text = this.opening + bytes;
    const mayBeTls = text.startsWith(TLS_HELLO) || TLS_HELLO.startsWith(text);
    const lineEnd = text.indexOf('\n');
    this.opening = mayBeTls && lineEnd < 0 ? text : null;
    if (!mayBeTls) return text;
    if (lineEnd < 0) return '';
    this.send([TLS_ACCEPT]);
    return text.slice(lineEnd + 1);
  }

  /** The kernel takes all bytes of a server, however full its buffer is. */
  send(replies: readonly string[]): void {
    writeMessages(this.end, buffersOf(replies));
  }

  /** As `send`, for what a fault may hit midway. False means that the connection must be reset. */
  answer(host: ServerHost, replies: readonly string[]): boolean {
    return sendMessages(host, 'redis', this.end, buffersOf(replies));
  }

  /** `text` is that of the record KEEP_ALIVE. */
  keepAlive(text: string): void {
    const [idle = 0, interval = 0, count = 0] = text.split(' ').map(Number);
    setProbing(this.end, { idleUs: idle * SECOND, intervalUs: interval * SECOND, count, userTimeoutUs: 0 });
  }
}
